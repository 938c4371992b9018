using System.Net;
using System.Net.Sockets;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Fixtures;

/// <summary>Forwards the connections to a port.</summary>
internal sealed class Relay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, FreePort.Next());
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;
    private volatile CancellationTokenSource _silence = new();

    public Relay(int target)
    {
        Target = target;
        _listener.Start();
        _accepting = Accept();
    }

    /// <summary>The port to which connections are forwarded.</summary>
    public int Target { get; }

    /// <summary>The port at which connections are accepted.</summary>
    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>
    /// Loses all later data of the present connections, and keeps them open. So they are as silent as after a network
    /// failure, when TCP waits long before it sends again. New connections work.
    /// </summary>
    public void Silence() => Interlocked.Exchange(ref _silence, new CancellationTokenSource()).Cancel();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
        await _accepting;
    }

    private async Task Accept()
    {
        var serving = new List<Task>();
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                serving.Add(Serve(await _listener.AcceptSocketAsync(_stop.Token), _silence.Token));
            }
            catch (Exception ended) when (IsEnd(ended))
            {
            }
        }

        await Task.WhenAll(serving);
    }

    private async Task Serve(Socket caller, CancellationToken silence)
    {
        using var target = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using (caller)
        {
            try
            {
                caller.NoDelay = target.NoDelay = true;
                await target.ConnectAsync(IPAddress.Loopback, Target, _stop.Token);
                await await Task.WhenAny(Pump(caller, target, silence), Pump(target, caller, silence));
            }
            catch (Exception ended) when (IsEnd(ended))
            {
            }
        }
    }

    private async Task Pump(Socket source, Socket sink, CancellationToken silence)
    {
        var buffer = new byte[64 * 1024];
        while (await source.ReceiveAsync(buffer, _stop.Token) is > 0 and var count)
        {
            for (var sent = 0; sent < count && !silence.IsCancellationRequested;)
                sent += await sink.SendAsync(buffer.AsMemory(sent, count - sent), _stop.Token);
        }
    }

    private static bool IsEnd(Exception exception) =>
        exception is OperationCanceledException or SocketException or ObjectDisposedException;
}
