namespace Raft.Actors.Store;

/// <summary>
/// The present items of a store. They are in memory. If they are too many for it, they are on the disk, and only what
/// has changed since the last commit is in memory.
/// </summary>
internal sealed class PresentItems : IItems, IDisposable
{
    private readonly KeyGaps _gaps = new();

    // The thread that commits replaces it too. A read uses either the layers before the commit or those after it, and
    // both have the same items.
    private volatile ItemLayers _layers;
    private KeyCounts? _counts;

    /// <summary>Items in memory.</summary>
    public PresentItems(ItemPages items) => _layers = new ItemLayers(items);

    /// <summary>Items on a disk.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="counts">The numbers of its keys.</param>
    /// <param name="changed">Items that are not on the disk yet.</param>
    public PresentItems(IStoreDisk disk, KeyCounts counts, ItemPages changed) =>
        (_layers, _counts) = (new ItemLayers(changed, null, disk), counts);

    /// <summary>The number of items.</summary>
    public long Count => _counts?.Keys ?? _layers.Changed.Count;

    /// <summary>The approximate memory of the items if all are in memory, in bytes.</summary>
    public long Bytes => _counts?.MemoryBytes ?? _layers.Changed.Bytes;

    /// <summary>The memory of the changes that wait for the next commit, in bytes.</summary>
    public long UncommittedBytes => _counts is null ? 0 : _layers.Changed.Bytes;

    /// <summary>The memory of all items that are in memory, in bytes.</summary>
    public long HeldBytes => _layers.Changed.Bytes + (_layers.Committing?.Bytes ?? 0);

    /// <summary>The disk, or null if all items are in memory.</summary>
    public IStoreDisk? Disk => (IStoreDisk?)_layers.Disk;

    public StoredItem? Find(ReadOnlySpan<byte> key) => _layers.Find(key);

    public IEnumerable<StoredItem> From(ReadOnlySpan<byte> key) =>
        _counts is null ? _layers.From(key) : Peek(KeyRange.From(key.ToArray()), false).Select(item => item.Load());

    public IEnumerable<StoredItem> Peek(KeyRange keys, bool isBackwards) =>
        _counts is null || keys.End is null ? _layers.Peek(keys, isBackwards) : _gaps.Scan(_layers, keys, isBackwards);

    public IEnumerable<StoredItem> WithLease(long lease) => _layers.WithLease(lease);

    /// <summary>Stores an item in the place of another one, or deletes that.</summary>
    /// <param name="before">The present item of the key, or null.</param>
    /// <param name="after">The new item, or null.</param>
    /// <param name="mayKeep">Whether the changes may have items that keep their value: from feature level 4 on.</param>
    public void Replace(StoredItem? before, StoredItem? after, bool mayKeep)
    {
        var key = (after ?? before)!.Key;
        if (_counts is null)
        {
            _ = after is null ? _layers.Changed.Remove(key) : _layers.Changed.Set(after);
            return;
        }

        var keeps = mayKeep && after?.SharesBytesWith(before) == true
            && _layers.Changed.Find(key) is null or { KeepsValue: true };
        _layers.Changed.Set(keeps ? after!.AsKept() : after ?? StoredItem.Deleted(key));
        if (before is null)
            _gaps.Fill(key);
        _counts.Add(
            key, (after is null ? 0 : 1) - (before is null ? 0 : 1),
            (after?.DataBytes ?? 0) - (before?.DataBytes ?? 0), this);
    }

    /// <summary>Records that two keys and all between them have been deleted.</summary>
    public void Emptied(ReadOnlySpan<byte> first, ReadOnlySpan<byte> last)
    {
        if (_counts is not null)
            _gaps.Add(first.ToArray(), [.. last, 0]);
    }

    /// <summary>The number of items in a range, and the bytes of their keys and values.</summary>
    public (long Keys, long Bytes) SizeOf(KeyRange keys)
    {
        if (keys.End is not { } end)
            return Find(keys.Start.Span) is { } item ? (1, item.DataBytes) : (0, 0);
        if (!end.IsEmpty && keys.Start.Span.SequenceCompareTo(end.Span) >= 0)
            return (0, 0);
        if (_counts?.WithinOnePart(keys, this) is { } few)
            return few;
        var (before, upTo) = (Before(keys.Start.Span), end.IsEmpty ? All : Before(end.Span));
        return (upTo.Keys - before.Keys, upTo.Bytes - before.Bytes);
    }

    /// <summary>Captures the items. Any thread may read the copy. It must be disposed.</summary>
    public ItemLayers Capture() => _layers.Capture();

    /// <summary>
    /// Begins a commit: returns what has changed since the last one, and the numbers of all keys. Later changes belong
    /// to the next commit.
    /// </summary>
    /// <param name="newDisk">Creates the disk for the first commit.</param>
    public (ItemPages Changed, KeyCounts Counts) BeginCommit(Func<IStoreDisk> newDisk)
    {
        var (changed, failed, view) = _layers;
        var disk = view ?? newDisk();
        _counts ??= KeyCounts.Of(changed);
        foreach (var item in failed?.From([]) ?? [])
        {
            if (changed.Find(item.Key) is var later and (null or { KeepsValue: true }))
                changed.Set(later?.Over(item) ?? item);
        }

        _layers = new ItemLayers(new ItemPages(), changed, disk);
        return (changed, _counts.Copy());
    }

    /// <summary>The changes of the last <see cref="BeginCommit"/> are on the disk.</summary>
    public void EndCommit() => _layers = _layers with { Committing = null };

    public void Dispose() => _layers.Dispose();

    private (long Keys, long Bytes) All => _counts is { } counts
        ? (counts.Keys, counts.Bytes)
        : (_layers.Changed.Count, _layers.Changed.DataBytes);

    private (long Keys, long Bytes) Before(ReadOnlySpan<byte> key) =>
        _counts?.Before(key, this) ?? _layers.Changed.Before(key);
}
