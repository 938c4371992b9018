using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Raft.Host.Course.Classic;

/// <summary>
/// Listens for the course's clients on a TCP port. The number of connections, the length of a request and the time
/// between two requests are bounded.
/// </summary>
internal sealed class ClassicServer : IAsyncDisposable
{
    private readonly Socket _socket;
    private readonly ClassicSettings _settings;
    private readonly ClassicService _service;
    private readonly CancellationTokenSource _ending = new();
    private readonly SemaphoreSlim _places;
    private readonly Task _listening;

    private ClassicServer(Socket socket, ClassicSettings settings, ClassicService service)
    {
        (_socket, _settings, _service) = (socket, settings, service);
        _places = new SemaphoreSlim(settings.MaxConnections);
        _listening = Task.Run(Listen);
    }

    /// <summary>Where it listens.</summary>
    public IPEndPoint EndPoint => (IPEndPoint)_socket.LocalEndPoint!;

    /// <summary>Begins to listen.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public static ClassicServer Start(ClassicSettings settings, ClassicService service)
    {
        var socket = new Socket(settings.Host.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            // On Unix this allows a port with old connections in TIME_WAIT. On Windows two processes would share the
            // port.
            if (!OperatingSystem.IsWindows())
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(settings.Host, settings.Port));
            socket.Listen();
            return new ClassicServer(socket, settings, service);
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _listening;
        _socket.Dispose();
    }

    private async Task Listen()
    {
        while (!_ending.IsCancellationRequested)
        {
            try
            {
                var client = await _socket.AcceptAsync(_ending.Token);
                if (_places.Wait(0))
                    _ = Serve(client);
                else
                    client.Dispose();
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (SocketException)
            {
                // The client closed the connection, or the process has too many open files for now.
                await Task.Delay(TimeSpan.FromMilliseconds(10));
            }
        }
    }

    private async Task Serve(Socket client)
    {
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token);
        try
        {
            client.NoDelay = true;
            var from = ((IPEndPoint)client.RemoteEndPoint!).Address;
            var requests = new ClassicRequests();
            for (var isOpen = true; isOpen;)
            {
                idle.CancelAfter(_settings.IdleTimeout);
                var received = await client.ReceiveAsync(requests.Room, SocketFlags.None, idle.Token);
                await Task.Yield();             // see NodeRuntime
                idle.CancelAfter(Timeout.InfiniteTimeSpan);
                isOpen = received > 0;
                foreach (var request in requests.Take(received))
                {
                    if (await _service.Answer(from, request, _ending.Token) is not { } answer)
                        return;
                    idle.CancelAfter(_settings.IdleTimeout);
                    var end = requests.HasLines ? "\n" : "";
                    await client.SendAsync(Encoding.UTF8.GetBytes(answer + end), SocketFlags.None, idle.Token);
                    await Task.Yield();         // a send that waited ends on the socket's thread too
                }
                if (requests.Room.IsEmpty)
                    return;
            }
        }
        catch (Exception gone) when (gone is SocketException or OperationCanceledException)
        {
            // The client closed the connection, it was idle for too long, or the node stops.
        }
        finally
        {
            client.Dispose();
            _places.Release();
        }
    }
}
