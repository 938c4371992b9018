namespace Raft.Actors.Remoting;

/// <summary>
/// The accepted connections that have sent no message yet. A node or a client of Akka.Remote sends one at once. So
/// above the limit the oldest connection is closed: a new one may be a node.
/// </summary>
/// <param name="timeout">How long a connection may be silent, with its TLS handshake.</param>
/// <param name="isFull">Called when a connection is closed for a new one.</param>
internal sealed class SilentConnections(TimeSpan timeout, Action isFull)
{
    public const int Most = 1024;

    private readonly LinkedList<CancellationTokenSource> _limits = [];

    /// <summary>Counts a connection until its first bytes arrive.</summary>
    /// <param name="wait">Waits for them. Its token is cancelled if the connection must be closed.</param>
    public async Task Count(Func<CancellationToken, Task> wait)
    {
        using var limit = new CancellationTokenSource(timeout);
        var place = Add(limit);
        try
        {
            await wait(limit.Token);
        }
        finally
        {
            lock (_limits)
                place.List?.Remove(place);
        }
    }

    private LinkedListNode<CancellationTokenSource> Add(CancellationTokenSource limit)
    {
        lock (_limits)
        {
            if (_limits.Count == Most)
            {
                // Cancel would close the connection inside this lock.
                _limits.First!.Value.CancelAfter(TimeSpan.Zero);
                _limits.RemoveFirst();
                isFull();
            }

            return _limits.AddLast(limit);
        }
    }
}
