using System.Net.Sockets;

namespace Raft.Actors.Remoting;

/// <summary>
/// The socket of a connection. On Unix, a socket that has once waited for an asynchronous operation stays with .NET's
/// event loop. Each arriving packet then wakes that loop and a thread of the pool, even if the reader has a thread of
/// its own. So a connection that will get a <see cref="ReadingThread"/> avoids such waits.
/// </summary>
/// <param name="socket">The socket, which the stream owns.</param>
/// <param name="expectsThread">Whether the connection is an incoming one that will probably get that thread.</param>
internal sealed class PeerStream(Socket socket, bool expectsThread) : NetworkStream(socket, ownsSocket: true)
{
    // The time for which the handshake and the greeting are awaited with timers. A slower connection uses the loop.
    private int _patienceMs = expectsThread && !OperatingSystem.IsWindows() ? 500 : 0;

    /// <summary>Whether a read leaves the event loop's thread, as one of a slow TLS handshake must.</summary>
    public bool Yields { get; set; }

    public override int Read(Span<byte> buffer)
    {
        if (!OperatingSystem.IsWindows())
            Socket.Poll(Timeout.Infinite, SelectMode.SelectRead);
        return base.Read(buffer);
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        Yields || _patienceMs > 0 ? ReadAtStart(buffer, cancellationToken) : base.ReadAsync(buffer, cancellationToken);

    private async ValueTask<int> ReadAtStart(Memory<byte> buffer, CancellationToken cancel)
    {
        for (var pauseMs = 1; _patienceMs > 0 && !Socket.Poll(0, SelectMode.SelectRead); pauseMs += 1 + (pauseMs / 4))
        {
            _patienceMs -= pauseMs;
            await Task.Delay(pauseMs, cancel).ConfigureAwait(false);
        }

        return await base.ReadAsync(buffer, cancel).AsTask()
            .ConfigureAwait(Yields ? ConfigureAwaitOptions.ForceYielding : ConfigureAwaitOptions.None);
    }
}
