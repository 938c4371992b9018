using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Raft.Specs.Tools.Chaos.Fuzz;

/// <summary>Sends data on one connection and returns the result.</summary>
internal static class FuzzConnection
{
    // The limit for an answer. If there is none, the server waits without a limit.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    // How long to wait for an answer before the client closes the connection.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(250);

    // Long enough for hundreds of open connections.
    private static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(3);

    /// <summary>Sends the data and reads until the end.</summary>
    /// <returns>The answer, or null if the connection was still open after a minute.</returns>
    public static async Task<string?> Say(int port, byte[] bytes, bool leaveAtOnce, CancellationToken stop)
    {
        using var socket = await Connect(port, stop);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(MaxWait);
        try
        {
            await Send(socket, bytes, patience.Token);
            if (leaveAtOnce)
                return "";
            return await Listen(socket, patience.Token);
        }
        catch (SocketException)
        {
            return "";
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Sends the data in small parts with pauses until the server closes the connection.</summary>
    public static async Task<string?> SendSlowly(int port, byte[] bytes, TimeSpan pause, CancellationToken stop)
    {
        using var socket = await Connect(port, stop);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(MaxWait);
        try
        {
            foreach (var piece in bytes.Chunk(3))
            {
                await Send(socket, piece, patience.Token);
                await Task.Delay(pause, patience.Token);
            }
            return await Listen(socket, patience.Token);
        }
        catch (SocketException)
        {
            return "";
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Sends the data, waits a few seconds and closes the connection.</summary>
    /// <returns>The answer.</returns>
    public static async Task<string?> Hold(int port, byte[] bytes, CancellationToken stop)
    {
        using var socket = await Connect(port, stop);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(HoldTime);
        var received = new StringBuilder();
        try
        {
            await Send(socket, bytes, patience.Token);
            var buffer = new byte[8192];
            while (await socket.ReceiveAsync(buffer, patience.Token) is > 0 and var count)
                received.Append(Encoding.Latin1.GetString(buffer, 0, count));
        }
        catch (Exception over) when (over is SocketException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
        }
        return received.ToString();
    }

    private static async Task<Socket> Connect(int port, CancellationToken stop)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        // Without linger, so that a hundred thousand connections do not use all ports.
        socket.LingerState = new LingerOption(true, 0);
        try
        {
            await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), stop);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task Send(Socket socket, byte[] bytes, CancellationToken cancel)
    {
        for (var sent = 0; sent < bytes.Length;)
            sent += await socket.SendAsync(bytes.AsMemory(sent), cancel);
    }

    private static async Task<string> Listen(Socket socket, CancellationToken cancel)
    {
        var received = new StringBuilder();
        var buffer = new byte[8192];
        var left = false;
        while (true)
        {
            var receive = socket.ReceiveAsync(buffer, cancel).AsTask();
            if (!left && await Task.WhenAny(receive, Task.Delay(AnswerTimeout, cancel)) != receive)
            {
                left = true;
                socket.Shutdown(SocketShutdown.Send);
            }
            if (await receive is not (> 0 and var count))
                return received.ToString();
            if (received.Length < 1 << 20)
                received.Append(Encoding.Latin1.GetString(buffer, 0, count));
        }
    }
}
