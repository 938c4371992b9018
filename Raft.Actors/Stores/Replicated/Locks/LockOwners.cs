namespace Raft.Actors.Replicated;

/// <summary>
/// The owners of one client, so that all callers with the same names share a <see cref="LockOwner"/>. An owner stays
/// for as long as a lock object, a grant or an unanswered release refers to it.
/// </summary>
internal sealed class LockOwners
{
    /// <summary>
    /// The most cancelled waits that are leaving their queues at a time. Their requests have no time limit, and would
    /// pile up during an outage. The place of any further wait expires by itself.
    /// </summary>
    public const int MaxLeaving = 256;

    private const int LeastSweepCount = 64;

    private readonly Dictionary<(string Name, string Owner), WeakReference<LockOwner>> _all = [];
    private int _sweepCount = LeastSweepCount;
    private int _leaving;

    public LockOwner Of(string name, string owner)
    {
        lock (_all)
        {
            if (_all.TryGetValue((name, owner), out var weak) && weak.TryGetTarget(out var known))
                return known;
            if (_all.Count >= _sweepCount)
                Sweep();
            var added = new LockOwner();
            _all[(name, owner)] = new(added);
            return added;
        }
    }

    /// <summary>Runs the clean-up of a cancelled wait, unless there are <see cref="MaxLeaving"/> already.</summary>
    public async Task Leave(Func<Task> leave)
    {
        try
        {
            if (Interlocked.Increment(ref _leaving) <= MaxLeaving)
                await leave().ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _leaving);
        }
    }

    private void Sweep()
    {
        foreach (var (key, weak) in _all)
        {
            if (!weak.TryGetTarget(out _))
                _all.Remove(key);
        }

        _sweepCount = Math.Max(LeastSweepCount, 2 * _all.Count);
    }
}
