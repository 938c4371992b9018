using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// Puts processes of one machine at a distance, on slower disks. Relays delay the bytes between them, and
/// <c>slow-fsync.c</c> delays each fsync. Neither needs root.
/// </summary>
internal sealed class Placement(int roundTripMs, int fsyncMs) : IDisposable
{
    private readonly ConcurrentBag<Socket> _sockets = [];
    private readonly TempFolder _folder = TempFolder.Create("slow-fsync");

    /// <summary>What comes before the command of a process.</summary>
    public string[] Command => field ??= [CompileSlowFsync(), $"{fsyncMs}"];

    /// <summary>Listens at the port that peers know. Returns the port at which the process must listen.</summary>
    public int Relay(int port)
    {
        var (listener, hidden) = (NewSocket(), FreePort.Next());
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        listener.Listen();
        OnThread(listener.Dispose, () =>
        {
            while (true)
                Connect(listener.Accept(), hidden);
        });
        return hidden;
    }

    public void Dispose()
    {
        foreach (var socket in _sockets)
            socket.Dispose();
        _folder.Dispose();
    }

    public override string ToString() => $"round trip {roundTripMs} ms, fsync {fsyncMs} ms";

    private string CompileSlowFsync()
    {
        var program = Path.Combine(_folder, "slow-fsync");
        var source = Path.Combine(Repository.Root, "Raft.Specs/Tools/Measure/slow-fsync.c");
        Tool.Run(_folder, "cc", "-O", "-o", program, source).GetAwaiter().GetResult();
        return program;
    }

    private void Connect(Socket near, int port) => OnThread(near.Dispose, () =>
    {
        var far = NewSocket();
        near.NoDelay = true;
        far.Connect(IPAddress.Loopback, port);
        OnThread(far.Dispose, () => Carry(near, far));
        Carry(far, near);
    });

    private void Carry(Socket from, Socket to)
    {
        var (underWay, buffer) = (new BlockingCollection<(long At, byte[] Bytes)>(4096), new byte[80_000]);
        OnThread(underWay.CompleteAdding, () =>
        {
            while (from.Receive(buffer) is > 0 and var length)
                underWay.Add((Stopwatch.GetTimestamp(), buffer[..length]));
        });
        foreach (var (at, bytes) in underWay.GetConsumingEnumerable())
        {
            if ((int)Math.Round((roundTripMs / 2.0) - Stopwatch.GetElapsedTime(at).TotalMilliseconds) is > 0 and var ms)
                Thread.Sleep(ms);
            to.Send(bytes);
        }
    }

    private Socket NewSocket()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        _sockets.Add(socket);
        return socket;
    }

    // Timers of the thread pool are several milliseconds late.
    private static void OnThread(Action end, Action work) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // A process has ended, or does not listen yet.
        }

        end();
    })
    { IsBackground = true }.Start();
}
