namespace Raft.Actors.Store;

/// <summary>What the changes of a transaction would do to the leases, and whether they may.</summary>
internal sealed class PlannedLeases(VersionedStore store, Moment at, StoreLimits limits)
{
    private readonly Dictionary<long, bool> _own = [];          // leases of single keys: whether they would exist
    private readonly Dictionary<long, long> _growth = [];       // by how many bytes each shared lease would grow
    private long _nextId = LeaseTable.FirstIdOf(at);
    private int _more;

    /// <summary>Returns the id of a new lease for one key.</summary>
    public long NewId()
    {
        while (_own.TryGetValue(_nextId, out var exists) ? exists : store.Leases.Find(_nextId) is not null)
            _nextId++;
        _own[_nextId] = true;
        _more++;
        return _nextId;
    }

    /// <summary>Records a change. Returns why it is impossible, or null.</summary>
    public StoreProblem? Add(ChangeSet.Planned change)
    {
        var (before, after, timeToLiveMs) = change;
        if (before is { Lease: not 0 })
            Leave(before, isKept: after?.Lease == before.Lease);
        if (!limits.HasBudget || after is not { Lease: not 0 })
            return null;
        if (timeToLiveMs > 0)
            return _more > 0 && store.Leases.Count + _more > limits.Leases ? StoreProblem.TooManyLeases : null;
        if (store.Leases.Find(after.Lease) is not { } lease)
            return null;                        // the key has kept a lease that is gone
        if (lease.IsOwn)
            return before?.Lease == lease.Id ? null : StoreProblem.LeaseOfAnotherKey;
        var growth = _growth[lease.Id] = _growth.GetValueOrDefault(lease.Id) + after.MemoryBytes;
        return growth > 0 && store.MemoryOf(lease) + growth > limits.ChangedBytes
            ? StoreProblem.LeaseTooLarge
            : null;
    }

    private void Leave(StoredItem item, bool isKept)
    {
        var id = item.Lease;
        if (!(_own.TryGetValue(id, out var exists) ? exists : store.Leases.Find(id) is { IsOwn: true }))
            _growth[id] = _growth.GetValueOrDefault(id) - item.MemoryBytes;
        else if (!isKept && limits.HasBudget)
            _more--;
        else if (!isKept)
        {
            // Below level 4 the next key with a time to live can get the same id.
            _own[id] = false;
            _nextId = id >= LeaseTable.FirstIdOf(at) ? Math.Min(_nextId, id) : _nextId;
        }
    }
}
