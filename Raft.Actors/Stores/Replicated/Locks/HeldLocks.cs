namespace Raft.Actors.Replicated;

/// <summary>
/// Decides when to renew the locks of a process, and which of them may be lost. It is pure code:
/// <see cref="LockRenewer"/> has the clock and sends the commands.
/// </summary>
internal sealed class HeldLocks
{
    /// <summary>The most locks that one command renews. The next command renews the others.</summary>
    public const int MaxBatch = 256;

    // A command that renews several locks must fit into a small raft.max-command-size too.
    private const int MaxBatchBytes = 8 * 1024;

    private readonly List<HeldLock> _all = [];
    private bool _isRenewing;

    /// <summary>The time of the next check, or null if there are no locks.</summary>
    public TimeSpan? WakeAt => _all.Count == 0
        ? null
        : _all.Min(one => _isRenewing || one.Until < one.RenewAt ? one.Until : one.RenewAt);

    /// <summary>Adds an acquired lock.</summary>
    public void Add(HeldLock one, TimeSpan now)
    {
        one.RenewAt = now + one.RenewEvery;
        _all.Add(one);
    }

    /// <summary>Removes a released lock. Returns the other objects of its owner for it, which end too.</summary>
    public List<HeldLock> Remove(HeldLock one)
    {
        _all.Remove(one);
        return Take(other => (other.Name, other.Token) == (one.Name, one.Token));
    }

    /// <summary>Removes and returns all objects of an owner for a lock.</summary>
    public List<HeldLock> Remove(string name, string owner) => Take(one => (one.Name, one.Owner) == (name, owner));

    /// <summary>Removes and returns the locks that may be lost, because they were not renewed in time.</summary>
    public List<HeldLock> TakeLost(TimeSpan now) => Take(one => one.Until <= now);

    /// <summary>
    /// Returns the locks to renew now with one command, or none if another renewal is in progress. This includes locks
    /// after half of their interval, so that soon one command renews all locks of the process.
    /// </summary>
    public IReadOnlyList<HeldLock> TakeDue(TimeSpan now)
    {
        if (_isRenewing || !_all.Exists(one => one.RenewAt <= now))
            return [];
        _isRenewing = true;
        var bytes = 0;
        return
        [
            .. _all.Where(one => one.RenewAt - (one.RenewEvery / 2) <= now)
                .OrderBy(one => one.RenewAt)
                .Take(MaxBatch)
                .TakeWhile((one, i) => (bytes += one.Renewal.Length) <= MaxBatchBytes || i == 0),
        ];
    }

    /// <summary>Handles the answer to a renewal.</summary>
    /// <param name="batch">The locks of the renewal.</param>
    /// <param name="held">For each lock 1 if its owner still has it; null if the outcome is unknown.</param>
    /// <param name="askedAt">The time at which the renewal was sent.</param>
    /// <param name="now">The time.</param>
    /// <returns>The locks that their owners have lost.</returns>
    public List<HeldLock> Answered(
        IReadOnlyList<HeldLock> batch, IReadOnlyList<long>? held, TimeSpan askedAt, TimeSpan now)
    {
        _isRenewing = false;
        var lost = new List<HeldLock>();
        for (var i = 0; i < batch.Count; i++)
        {
            var one = batch[i];
            if (held is null)
                one.RenewAt = now + (one.RenewEvery / 4);     // soon, but not too often without a leader
            else if (held[i] != 1 && _all.Remove(one))
                lost.Add(one);
            else if (one.Until > now)       // a lock that may have been lost stays lost
                Renew(one, askedAt);
        }

        return lost;
    }

    private List<HeldLock> Take(Predicate<HeldLock> which)
    {
        var taken = _all.FindAll(which);
        _all.RemoveAll(taken.Contains);
        return taken;
    }

    private static void Renew(HeldLock one, TimeSpan askedAt)
    {
        one.Renewed(askedAt);
        one.RenewAt = askedAt + one.RenewEvery;
    }
}
