namespace Raft.Actors.Store;

/// <summary>Reads of the present state, of past revisions, and of changes.</summary>
internal sealed partial class VersionedStore
{
    // A recovery raises all positions by a multiple of this power of 2.
    private const int EpochShift = 40;

    // It costs about as much to pass this many changes as to visit a key.
    private const int ChangesPerKey = 16;

    /// <summary>
    /// The first revision that this node can read. The state before its oldest change is still there, unless a client
    /// has compacted it.
    /// </summary>
    public long OldestReadable => Math.Max(Ordered, Oldest - 1);

    /// <summary>Returns why a revision cannot be read, or null.</summary>
    /// <param name="revision">The revision, or 0 for the present state.</param>
    /// <param name="oldest">The first revision that can be read.</param>
    public StoreProblem? ProblemOf(long revision, long oldest) =>
        revision == 0 || revision == Revision ? null
        : revision > Revision ? StoreProblem.FutureRevision
        : revision < oldest ? StoreProblem.Compacted
        : null;

    /// <summary>Visits a range at a revision that <see cref="ProblemOf"/> accepts.</summary>
    public IEnumerable<KeyState> Scan(KeyRange keys, long revision, bool isBackwards)
    {
        var present = _items.Peek(keys, isBackwards).Select(static item => new KeyState(item, item));
        return IsPast(revision)
            ? present.With(_changes.ChangedAfter(revision, keys, isBackwards), isBackwards)
            : present;
    }

    /// <summary>The number of keys in a range at a revision that <see cref="ProblemOf"/> accepts.</summary>
    public long CountOf(KeyRange keys, long revision) =>
        _items.SizeOf(keys).Keys + (IsPast(revision) ? _changes.MoreKeysAt(revision, keys) : 0);

    /// <summary>Visits a range of a pin at its revision.</summary>
    public IEnumerable<KeyState> Scan(KeyRange keys, ReadPin pin, bool isBackwards) =>
        pin.Over(Scan(keys, Math.Max(pin.Revision, _completeAfter), isBackwards), keys, isBackwards);

    /// <summary>The number of keys in a range of a pin at its revision.</summary>
    public long CountOf(KeyRange keys, ReadPin pin) =>
        CountOf(keys, Math.Max(pin.Revision, _completeAfter)) + pin.MoreKeysIn(keys);

    /// <summary>What a read at a revision costs more than one of the present, in visited keys.</summary>
    public long CostOf(long revision) =>
        IsPast(revision) ? (_changes.Count - _changes.FirstAfter(revision)) / ChangesPerKey : 0;

    /// <summary>The present items of a range, in order.</summary>
    public IEnumerable<StoredItem> In(KeyRange keys) =>
        keys.End is null ? _items.Peek(keys, false) : _items.Peek(keys, false).Select(static item => item.Load());

    /// <summary>
    /// The present items from a key on, in the order of lists: that of texts as long as the store has no replicated
    /// history, and then that of bytes.
    /// </summary>
    public IEnumerable<StoredItem> Listed(byte[] key) => HasHistory ? _items.From(key) : TextOrder.From(_items, key);

    /// <summary>Compares two keys in the order of lists.</summary>
    public int CompareListed(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        HasHistory ? one.SequenceCompareTo(other) : TextOrder.Compare(one, other);

    /// <summary>The items of a lease, in any order.</summary>
    public IEnumerable<StoredItem> WithLease(long lease) => _items.WithLease(lease).Select(static item => item.Load());

    /// <summary>The approximate memory that the items of a lease need. It is the same on all nodes.</summary>
    public long MemoryOf(StoredLease lease) =>
        lease.MemoryBytes ??= _items.WithLease(lease.Id).Sum(item => item.MemoryBytes);

    /// <summary>The bytes of the keys and values of a range.</summary>
    public long BytesIn(KeyRange keys) => _items.SizeOf(keys).Bytes;

    /// <summary>The approximate memory that the items of a range need. It is the same on all nodes.</summary>
    public long MemoryOf(KeyRange keys)
    {
        var (count, bytes) = _items.SizeOf(keys);
        return bytes + (count * ItemPages.ItemOverhead);
    }

    /// <summary>The number of changes of the last command, if it is at this position; otherwise 0.</summary>
    public int CountAt(long index)
    {
        var count = 0;
        while (count < _changes.Count && _changes[^(count + 1)].At.Index == index)
            count++;
        return count;
    }

    /// <summary>A change by its number from the end: the last one has the number 1.</summary>
    public ItemChange ChangeFromEnd(int number) => _changes[^number];

    /// <summary>The changes after a position, in order.</summary>
    /// <param name="index">The position.</param>
    /// <param name="most">About how many: all changes of a revision are on one page.</param>
    /// <param name="maxBytes">About how many bytes of their old and new items.</param>
    public ChangePage ReadChanges(long index, int most, long maxBytes)
    {
        // Revisions have gaps, so a position before a compaction may have missed nothing.
        if (index < _completeAfter)
            return new ChangePage([], index, Oldest);
        var first = _changes.FirstAfter(index);
        var end = first;
        for (var bytes = 0L; end < _changes.Count && end - first < most && bytes < maxBytes; end++)
            bytes += _changes[end].OldBytes + _changes[end].NewBytes;
        while (end > first && end < _changes.Count && _changes[end].At.Index == _changes[end - 1].At.Index)
            end++;
        return new ChangePage(
            _changes.Slice(first, end - first),
            end < _changes.Count ? _changes[end - 1].At.Index : Math.Max(index, _revision), 0);
    }

    /// <summary>
    /// The dropped changes after a revision. Null if there are none, or if a client has compacted some of them: they
    /// stay compacted for all watches, as in etcd.
    /// </summary>
    public HistoryGap? GapAfter(long revision) => revision < _completeAfter && revision + 1 >= _marks?.Ordered
        ? new HistoryGap(revision, Math.Max(_completeAfter, OldestReadable), _revision, _marks.LastDelete > revision)
        : null;

    private bool IsPast(long revision) => revision != 0 && revision < _revision;
}

/// <summary>Some changes of a store.</summary>
/// <param name="Changes">The changes in order, with all changes of each revision.</param>
/// <param name="UpTo">The page has all changes up to this position.</param>
/// <param name="Compacted">0, or the first revision that is left if earlier ones were requested.</param>
internal sealed record ChangePage(IReadOnlyList<ItemChange> Changes, long UpTo, long Compacted);
