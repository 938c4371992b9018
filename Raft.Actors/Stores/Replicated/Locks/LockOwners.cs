namespace Raft.Actors.Replicated;

/// <summary>
/// The owners of one client, so that all callers with the same names share a <see cref="LockOwner"/>. An owner stays
/// for as long as a lock object, a grant or an unanswered release refers to it.
/// </summary>
internal sealed class LockOwners
{
    private const int LeastSweepCount = 64;

    private readonly Dictionary<(string Name, string Owner), WeakReference<LockOwner>> _all = [];
    private int _sweepCount = LeastSweepCount;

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
