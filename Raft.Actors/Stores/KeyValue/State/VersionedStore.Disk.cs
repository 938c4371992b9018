namespace Raft.Actors.Store;

/// <summary>The store on the disk.</summary>
internal sealed partial class VersionedStore : IDisposable
{
    /// <summary>Whether the items are on the disk.</summary>
    public bool IsOnDisk => _items.Disk is not null;

    /// <summary>Opens the state of the last commit. The store owns the disk.</summary>
    /// <param name="local">The history that this node keeps for itself.</param>
    /// <param name="disk">The disk.</param>
    public static VersionedStore Open(HistoryLimits local, IStoreDisk disk)
    {
        var head = disk.Head ?? throw new InvalidDataException("The key-value store on the disk is not whole.");
        var (index, history) = HistoryOf(disk, head);
        return new VersionedStore(local, new PresentItems(disk, head.Counts, new ItemPages()), index, history)
        {
            _committed = head.Position,
            _itemsHash = disk.ItemsHash,
        };
    }

    /// <summary>
    /// The revision of a store without a history after a restore. It is its last change, as on all other nodes. But
    /// after a recovery it must be higher than all that clients have seen, and older snapshots do not have it.
    /// </summary>
    /// <param name="position">The position of the snapshot.</param>
    /// <param name="lastChange">The position of the last change, or 0 if it is not known.</param>
    public static long RevisionOf(long position, long lastChange) =>
        lastChange > 0 && lastChange >> EpochShift == position >> EpochShift ? lastChange : position;

    /// <summary>The whole state in a view of the disk. It disposes the view.</summary>
    public static StoreCapture CaptureOf(IStoreView view)
    {
        var head = view.Head!;
        var (index, history) = HistoryOf(view, head);
        return new StoreCapture(view, head.Counts.Keys, index, history);
    }

    /// <summary>
    /// Begins a commit: captures what has changed since the last one. End it with <see cref="EndCommit"/>. Without
    /// that, the changes belong to the next commit too.
    /// </summary>
    /// <param name="position">The position of the present state.</param>
    /// <param name="newDisk">Creates the disk if all items are in memory.</param>
    public StoreChanges BeginCommit(long position, Func<IStoreDisk> newDisk)
    {
        var first = Math.Max(_changes.Count - _replicated, _changes.FirstAfter(_committed));
        var (changed, counts) = _items.BeginCommit(newDisk);
        var head = new StoreHead(
            position, Revision, HasHistory ? Compacted : 0, _replicated,
            HasHistory ? _leases.Capture() : LeaseImage.Empty, counts, _marks);
        return new StoreChanges(_committed, head, _changes.Slice(first, _changes.Count - first), changed.From([]))
        {
            ItemsHash = _itemsHash,
        };
    }

    /// <summary>Writes changes to the disk. Another thread than that of the node may do this.</summary>
    public void Commit(StoreChanges changes) => _items.Disk!.Commit(changes);

    /// <summary>The changes up to a position are on the disk.</summary>
    public void EndCommit(long position)
    {
        _items.EndCommit();
        _committed = position;
    }

    /// <summary>Opens a view of the last commit.</summary>
    public StoreCapture OpenView() => CaptureOf(_items.Disk!.OpenView());

    /// <summary>Opens a view of only the items of the last commit, or returns null if they are in memory.</summary>
    public IStoreView? OpenItems() => _items.Disk?.OpenView();

    /// <summary>Returns the unused space of the disk. It is called like <see cref="Commit"/>.</summary>
    public void Shrink() => _items.Disk?.Shrink();

    /// <inheritdoc cref="IStoreDisk.UnusedBytes"/>
    public long UnusedBytes => _items.Disk?.UnusedBytes ?? 0;

    public void Dispose() => _items.Dispose();

    private static (long Index, StoreHistory? History) HistoryOf(IStoreView view, StoreHead head) =>
        head.Compacted == 0
            ? (RevisionOf(head.Position, head.Revision), null)
            : (head.Revision, new StoreHistory(head.Compacted, head.Leases, head.Changes, view.History, head.Marks));
}
