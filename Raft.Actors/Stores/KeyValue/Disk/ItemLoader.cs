namespace Raft.Actors.Store;

/// <summary>Takes the items of an image. If they are too many for the memory, it writes them to a disk.</summary>
/// <param name="memoryBytes">The most memory for the items.</param>
/// <param name="newDisk">Creates the disk.</param>
internal sealed class ItemLoader(long memoryBytes, Func<IStoreDisk> newDisk) : IDisposable
{
    private const long MostBytesAtOnce = 32 << 20;

    private KeyCounts _counts = new();
    private ItemPages _items = new();
    private IStoreDisk? _disk;
    private StoredItem? _last;
    private bool _isInOrder = true;

    /// <summary>Adds an item.</summary>
    public void Add(StoredItem item)
    {
        _items.Set(item);
        if (_items.Bytes > (_disk is null ? memoryBytes : Math.Min(memoryBytes, MostBytesAtOnce)))
            Write();
    }

    /// <summary>Returns the items. Then the loader no longer owns the disk.</summary>
    public PresentItems Finish()
    {
        if (_disk is null)
            return new PresentItems(_items);
        Write();
        if (!_isInOrder)
            _counts = KeyCounts.Of(_disk.From([]));
        var items = new PresentItems(_disk, _counts, _items);
        _disk = null;
        return items;
    }

    public void Dispose() => _disk?.Dispose();

    private void Write()
    {
        _disk ??= newDisk();
        _disk.Load(_items.From([]));
        foreach (var item in _items.From([]))
        {
            // Images of the first version have the order of texts.
            _isInOrder &= _last is null || _last.Key.SequenceCompareTo(item.Key) < 0;
            _counts.AddLast(_last = item);
        }

        _items = new ItemPages();
    }
}
