using Raft.Actors.Consensus;

namespace Raft.Actors.Storage;

/// <summary>
/// Keeps a short interval between the transactions of a journal that many busy groups share. A fast disk commits every
/// few writes at once, and these commits take the processor from the groups that are waiting for it. On a slow disk the
/// interval has already passed when a commit ends, and a single writer never waits.
/// </summary>
/// <param name="clock">The monotonic clock.</param>
internal sealed class TransactionPace(Func<TimeSpan> clock)
{
    private TimeSpan _nextAt;

    /// <summary>A transaction with this number of writes begins.</summary>
    public void Begins(int writes, LoadScaling scaling) =>
        _nextAt = writes > 1 ? clock() + scaling.TransactionInterval : TimeSpan.Zero;

    /// <summary>The milliseconds to wait before the next transaction. A second call returns 0.</summary>
    public int TakePause()
    {
        (var left, _nextAt) = (_nextAt - clock(), TimeSpan.Zero);
        return (int)Math.Max(0, Math.Round(left.TotalMilliseconds));
    }
}
