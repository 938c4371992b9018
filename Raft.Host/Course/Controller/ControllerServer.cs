using System.Net;
using System.Net.Sockets;

namespace Raft.Host.Course.Controller;

/// <summary>
/// Receives a controller's datagrams and sends each answer to the sender of its request, or to the address in the
/// settings. No datagram can stop it.
/// </summary>
internal sealed class ControllerServer : IAsyncDisposable
{
    // No datagram is larger, so the buffer always has the whole one.
    private const int LargestDatagram = 65_536;

    private readonly Socket _socket;
    private readonly ControllerService _service;
    private readonly DnsEndPoint? _answerTo;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _listening;

    private ControllerServer(Socket socket, DnsEndPoint? answerTo, ControllerService service)
    {
        (_socket, _answerTo, _service) = (socket, answerTo, service);
        _listening = Task.Run(Listen);
    }

    /// <summary>Where it listens.</summary>
    public IPEndPoint EndPoint => (IPEndPoint)_socket.LocalEndPoint!;

    /// <summary>Begins to listen.</summary>
    /// <exception cref="SocketException">The port is not available.</exception>
    public static ControllerServer Start(ControllerSettings settings, ControllerService service)
    {
        var socket = new Socket(settings.Host.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.Bind(new IPEndPoint(settings.Host, settings.Port));
            return new ControllerServer(socket, settings.AnswerTo, service);
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Why a port is not available, as the end of a sentence; null if it is.</summary>
    public static string? Problem(ControllerSettings settings)
    {
        try
        {
            using var socket = new Socket(settings.Host.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(settings.Host, settings.Port));
            return null;
        }
        catch (SocketException taken)
        {
            return taken.SocketErrorCode == SocketError.AddressAlreadyInUse
                ? $"UDP port {settings.Port} on {settings.Host} is in use by another process"
                : $"cannot listen on UDP {settings.Host}:{settings.Port}: {taken.Message}";
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _listening;
        _socket.Dispose();
        _service.Dispose();
    }

    private async Task Listen()
    {
        var buffer = new byte[LargestDatagram];
        var anyone = new IPEndPoint(
            _socket.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0);
        while (!_ending.IsCancellationRequested)
        {
            try
            {
                var datagram = await _socket.ReceiveFromAsync(buffer, SocketFlags.None, anyone, _ending.Token);
                await Task.Yield();             // see NodeRuntime
                var from = ((IPEndPoint)datagram.RemoteEndPoint).Address;
                if (!_service.Admits(from))
                    continue;
                // The service sends a value to the group before the call returns, so values keep the order of
                // datagrams.
                var answer = _service.Take(from, buffer.AsMemory(0, datagram.ReceivedBytes));
                _ = Send(answer, datagram.RemoteEndPoint);
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (SocketException)
            {
                // Some systems report here that a client has closed its port.
            }
        }
    }

    private async Task Send(Task<byte[]?> answer, EndPoint to)
    {
        try
        {
            if (await answer is not { } bytes)
                return;
            // Each answer resolves the name: a controller in a container may start later, with another address.
            var target = _answerTo is { } named
                ? new IPEndPoint(
                    (await Dns.GetHostAddressesAsync(named.Host, _socket.AddressFamily, _ending.Token))[0], named.Port)
                : to;
            await _socket.SendToAsync(bytes, SocketFlags.None, target, _ending.Token);
        }
        catch (Exception gone) when (gone is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // A datagram may be lost.
        }
    }
}
