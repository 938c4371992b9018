using Raft.Actors.Consensus;

namespace Raft.Actors.Store;

/// <summary>
/// The state of the key-value store: the present items, the changes that led to them, and the leases. The present items
/// have no old versions between them, so reads and writes cost the same with any history. A read in the past takes back
/// the changes after its revision.
/// </summary>
/// <remarks>
/// The history is part of the replicated state from the first command that needs it. Until then all nodes have the same
/// items as members of an earlier version, and each node has the history that it keeps for itself.
/// </remarks>
internal sealed partial class VersionedStore
{
    /// <summary>The longest time in the replicated history below <see cref="StoreLimits.LevelOfMarks"/>.</summary>
    public const long MaxHistoryMs = 10 * 60_000;

    private const int TrimInterval = 4096;

    private readonly PresentItems _items;
    private readonly ChangeLog _changes = new();
    private readonly HistoryLimits _local;
    private LeaseTable _leases = new();
    private int _replicated;                // the last changes of _changes are part of the replicated state
    private (long Old, long New) _replicatedBytes;
    private long _revision;
    private long _completeAfter;            // _changes has all changes after this position, also before Oldest
    private bool _isOrderKnown;
    private HistoryMarks? _marks;
    private StoreLimits _limits = StoreLimits.Of(0);
    private long _committed;                // the position of the last commit, or 0

    /// <param name="local">The history that this node keeps for itself, also if the replicated one is shorter.</param>
    public VersionedStore(HistoryLimits local)
        : this(local, new PresentItems(new ItemPages()), 0, null)
    {
    }

    /// <summary>Restores a state.</summary>
    /// <param name="local">The history that this node keeps for itself.</param>
    /// <param name="items">The present items.</param>
    /// <param name="index">The position of the last change, or of the snapshot if there is no history.</param>
    /// <param name="history">The replicated history, or null.</param>
    public VersionedStore(HistoryLimits local, PresentItems items, long index, StoreHistory? history)
    {
        (_local, _items, _revision, Oldest) = (local, items, index, index + 1);
        _completeAfter = history is null ? index : history.Compacted - 1;
        if (history is null)
            return;
        (HasHistory, Compacted, Oldest, _marks) = (true, history.Compacted, history.Compacted, history.Marks);
        Ordered = _marks?.Ordered ?? Compacted;
        _leases = LeaseTable.Of(history.Leases);
        foreach (var change in history.Changes)
            Record(change);
    }

    /// <summary>The number of keys.</summary>
    public long Count => _items.Count;

    /// <summary>The approximate memory of the present items, in bytes.</summary>
    public long Bytes => _items.Bytes;

    /// <summary>The memory of the changes that wait for the next commit, in bytes.</summary>
    public long UncommittedBytes => _items.UncommittedBytes;

    /// <summary>The memory of the items that are in memory, in bytes.</summary>
    public long HeldBytes => _items.HeldBytes;

    /// <summary>Whether the disk has a commit, so that the items in memory are only changes.</summary>
    public bool HasCommitted => _committed > 0;

    /// <summary>The memory of the replicated history, in bytes.</summary>
    public long HistoryBytes => _replicatedBytes.Old + _replicatedBytes.New;

    /// <summary>Whether the history is part of the replicated state.</summary>
    public bool HasHistory { get; private set; }

    /// <summary>Whether the store has <see cref="HistoryMarks"/>.</summary>
    public bool HasMarks => _marks is not null;

    /// <summary>The position of the last change, at least 1.</summary>
    public long Revision => Math.Max(1, Volatile.Read(ref _revision));

    /// <summary>The first revision whose changes all nodes have.</summary>
    public long Compacted { get; private set; }

    /// <summary>
    /// The highest revision up to which a client has ordered a compaction. After a restore from an image without
    /// <see cref="HistoryMarks"/> it is <see cref="Compacted"/>. No command depends on it.
    /// </summary>
    public long Ordered { get; private set; }

    /// <summary>
    /// Up to this revision a second compaction is an error for a client. After a restore it may have been the store
    /// that has compacted. So the present revision, which operators use to free space, is not among them.
    /// </summary>
    public long OrderedBefore => _isOrderKnown ? Ordered : Math.Min(Ordered, Revision - 1);

    /// <summary>The first revision whose changes this node has.</summary>
    public long Oldest { get; private set; }

    /// <summary>The leases.</summary>
    public LeaseTable Leases => _leases;

    /// <summary>What the reads in progress on this node need beyond the history.</summary>
    public ReadPins Pins { get; } = new();

    /// <summary>Returns the present item of a key, or null.</summary>
    public StoredItem? Find(ReadOnlySpan<byte> key) => _items.Find(key);

    /// <summary>
    /// Prepares the state for a transaction or a command for leases. The first one begins the replicated history, and
    /// so does the first one after a recovery: its position is much higher, and clients may have seen changes that are
    /// lost.
    /// </summary>
    public void Begin(Moment at, StoreLimits limits)
    {
        _limits = limits;
        _leases.Enter(at, limits);
        // A revision that is larger than the history makes room before the next command needs as much.
        if (limits.HasBudget && BytesFor(limits) > limits.HistoryBytes && _changes[^_replicated].At.Index == _revision)
            DropHistory();
        var isOtherEpoch = at.Index >> EpochShift != _revision >> EpochShift;
        var isFirst = !HasHistory;
        HasHistory = true;
        if (isOtherEpoch)
            BeginEpoch(at.Index);
        else if (isFirst)
            (_replicated, _replicatedBytes, _revision, Compacted) = (0, default, at.Index, at.Index);
        if (limits.HasMarks)
            _marks ??= new HistoryMarks(Compacted, _revision);
    }

    /// <summary>Continues at a much higher revision, and counts all before it as compacted.</summary>
    public void BeginEpoch(long position)
    {
        (_replicated, _replicatedBytes, _revision) = (0, default, position);
        Compacted = HasHistory ? position : Compacted;
        _marks = _marks is null ? null : new HistoryMarks(position, position);
        Pins.Clear();
        _changes.Clear();
        (Oldest, _completeAfter) = (position, position - 1);
    }

    /// <summary>Stores an item in the place of another one, or deletes that.</summary>
    /// <param name="change">The change. Its old item is the present one.</param>
    /// <param name="quotas">Counts the change, or null.</param>
    public void Write(ItemChange change, IStoreQuotas? quotas)
    {
        WriteItem(change, quotas);
        Record(change);
    }

    /// <summary>Writes all changes of a command, with one revision.</summary>
    public void Write(ChangeSet changes, Moment at, IStoreQuotas? quotas)
    {
        var written = 0;
        foreach (var (before, after, timeToLiveMs) in changes.All)
        {
            // The end of the command drops the same changes. A large revision needs their memory before.
            if (++written % TrimInterval == 0)
                Trim(at.ClockMs, _limits);
            if (timeToLiveMs > 0)
                _leases.Add(after!.Lease, timeToLiveMs, at, isOwn: true);
            if (changes.IsTooLargeForHistory)
                WriteItem(new ItemChange(before is null ? null : Find(before.Key), after, at), quotas);
            else
                Write(new ItemChange(before, after, at), quotas);
        }

        foreach (var (first, last) in changes.Emptied)
            _items.Emptied(first.Key, last.Key);
        if (!changes.IsTooLargeForHistory)
            return;
        // The next change would drop all this anyway.
        Pins.Clear();
        DropHistory();
    }

    /// <summary>Drops the changes before a revision. Returns the problem, or null.</summary>
    /// <param name="revision">The revision.</param>
    /// <param name="isOrdered">Whether a client wants it. If not, the leader frees memory.</param>
    public StoreProblem? Compact(long revision, bool isOrdered)
    {
        if (revision > Revision)
            return StoreProblem.FutureRevision;
        if (isOrdered)
        {
            _isOrderKnown |= revision >= Ordered;
            Ordered = Math.Max(Ordered, revision);
            _marks = _marks?.Ordered < revision ? _marks with { Ordered = revision } : _marks;
        }

        // This node may have older changes than the replicated history.
        Oldest = Math.Max(Oldest, revision);
        if (revision <= Compacted)
            return StoreProblem.Compacted;
        Compacted = revision;
        return null;
    }

    /// <summary>Drops the changes that are over the limits. It never drops those of the last revision.</summary>
    /// <param name="clockMs">The cluster's time.</param>
    /// <param name="limits">The limits.</param>
    public void Trim(long clockMs, StoreLimits limits)
    {
        Pins.Expire(clockMs);
        while (_replicated > 0 && _changes[^_replicated] is var first && first.At.Index != _revision
            && (first.At.Index < Compacted || BytesFor(limits) > limits.HistoryBytes
                || (!limits.HasMarks && first.At.ClockMs < clockMs - MaxHistoryMs)))
        {
            _replicated--;
            _replicatedBytes = (_replicatedBytes.Old - first.OldBytes, _replicatedBytes.New - first.NewBytes);
            Compacted = Math.Max(Compacted, first.At.Index + 1);
        }

        while (_changes.Count > _replicated && _changes[0].At.Index is var index && index != _revision
            && (index < Oldest || _changes.Count > _local.Changes || _changes.Bytes > _local.Bytes))
        {
            Pins.TakeOver(_changes[0]);
            _completeAfter = Math.Max(_completeAfter, _changes.RemoveOldest().At.Index);
            Oldest = Math.Max(Oldest, _completeAfter + 1);
        }
    }

    /// <summary>The first revision of a history that fits into some memory, or the last revision.</summary>
    public long RevisionWithin(long bytes)
    {
        var (kept, held) = (_replicated, HistoryBytes);
        for (; kept > 0 && held > bytes && _changes[^kept].At.Index != _revision; kept--)
            held -= _changes[^kept].OldBytes + _changes[^kept].NewBytes;
        return kept == _replicated ? Compacted : _changes[^(kept + 1)].At.Index + 1;
    }

    /// <summary>Captures the state. The copy does not change, and must be disposed.</summary>
    public StoreCapture Capture() => new(_items.Capture(), Count, _revision, HasHistory
        ? new StoreHistory(Compacted, _leases.Capture(), _replicated, _changes.CaptureLast(_replicated), _marks)
        : null);

    private void DropHistory()
    {
        for (var number = 0; number < _changes.Count; number++)
            Pins.TakeOver(_changes[number]);
        _changes.Clear();
        (_replicated, _replicatedBytes, Compacted, Oldest) = (0, default, _revision + 1, _revision + 1);
        _completeAfter = _revision;
    }

    private void WriteItem(ItemChange change, IStoreQuotas? quotas)
    {
        var (before, after, at) = change;
        InvariantViolation.Unless(
            !HasHistory || at.Index >= _revision, $"a change at {at.Index} cannot follow the one at {_revision}");
        _items.Replace(before, after, mayKeep: _limits.HasBudget);
        if (_itemsHash is not null)
            _itemsHash += HashOf(change);
        _revision = at.Index;
        if (after is null && _marks?.LastDelete < at.Index)
            _marks = _marks with { LastDelete = at.Index };
        quotas?.Count(new KeyGrowth(before, after));
        if (after is { Lease: not 0 } && _leases.Find(after.Lease) is { } joined)
            joined.MemoryBytes += after.MemoryBytes;
        if (before is not { Lease: not 0 } || _leases.Find(before.Lease) is not { } left)
            return;
        left.MemoryBytes -= before.MemoryBytes;
        // The lease of one key ends when the key no longer has it. Below level 4 other keys could get it too.
        if (left.IsOwn && after?.Lease != left.Id && !(_limits.HasBudget && _items.WithLease(left.Id).Any()))
            _leases.Remove(left.Id);
    }

    private void Record(ItemChange change)
    {
        _changes.Add(change);
        if (!HasHistory)
            return;
        _replicated++;
        _replicatedBytes = (_replicatedBytes.Old + change.OldBytes, _replicatedBytes.New + change.NewBytes);
    }

    private long BytesFor(StoreLimits limits) =>
        _replicatedBytes.Old + (limits.CountsNewItems ? _replicatedBytes.New : 0);
}

/// <summary>How much history a node keeps for itself.</summary>
/// <param name="Changes">The most changes.</param>
/// <param name="Bytes">The most bytes of their items.</param>
internal readonly record struct HistoryLimits(int Changes, long Bytes);
