using System.Runtime.InteropServices;

namespace Raft.Actors.Store;

/// <summary>
/// The changes of a command before the store has them. Each key changes at most once. Reads of the command see the
/// store through them.
/// </summary>
internal sealed class ChangeSet
{
    // The budget keeps a command below this. A command from before feature level 4, or a lease from then, has no limit.
    private const long MostHistoryBytes = StoreLimits.MaxChangedBytes * 5 / 4;

    private readonly List<Planned> _changes = new(1);
    private List<(StoredItem First, StoredItem Last)>? _emptied;
    private ItemPages? _stored, _deleted;       // only if a read follows a write
    private int _indexed, _withoutValues;
    private long _oldBytes;

    /// <summary>The changes in order.</summary>
    public ReadOnlySpan<Planned> All => CollectionsMarshal.AsSpan(_changes);

    /// <summary>Long runs of keys that are all deleted.</summary>
    public IReadOnlyList<(StoredItem First, StoredItem Last)> Emptied => _emptied ?? [];

    /// <summary>The memory of the old and the new items.</summary>
    public long MemoryBytes { get; private set; }

    /// <summary>
    /// Whether the old items are too large for the memory. They have no values then, and the history cannot have them.
    /// </summary>
    public bool IsTooLargeForHistory => _oldBytes > MostHistoryBytes;

    /// <summary>By how many bytes each key changes.</summary>
    public IEnumerable<KeyGrowth> Growth => _changes.Select(change => new KeyGrowth(change.Before, change.After));

    /// <summary>Adds a change.</summary>
    public void Add(Planned change)
    {
        _changes.Add(change);
        _oldBytes += change.Before?.MemoryBytes ?? 0;
        MemoryBytes += (change.Before?.DataBytes ?? 0) + (change.After?.DataBytes ?? 0) + ItemPages.ItemOverhead;
    }

    /// <summary>Deletes the items of a lease, in the order of their keys. Returns their size in the history.</summary>
    public long DeleteAll(IEnumerable<StoredItem> items)
    {
        var (first, bytes) = (_changes.Count, 0L);
        foreach (var item in items)
        {
            bytes += new ItemChange(item, null, default).OldBytes;
            Add(new Planned(item, null));
            FitIntoMemory();
        }

        CollectionsMarshal.AsSpan(_changes)[first..]
            .Sort(static (one, other) => one.Before!.Key.SequenceCompareTo(other.Before!.Key));
        return bytes;
    }

    /// <summary>Records that the changes from a number on have deleted a whole range.</summary>
    public void EmptiedFrom(int first)
    {
        if (_changes.Count - first >= KeyGaps.LeastKeys)
            (_emptied ??= []).Add((_changes[first].Before!, _changes[^1].Before!));
    }

    /// <summary>Drops the values of the old items if they are too large. No result may need them any more.</summary>
    public void FitIntoMemory()
    {
        if (!IsTooLargeForHistory)
            return;
        if (_withoutValues == 0)
            (_stored, _deleted, _indexed) = (null, null, 0);
        foreach (ref var change in CollectionsMarshal.AsSpan(_changes)[_withoutValues..])
            change = change with { Before = change.Before?.WithoutValue() };
        _withoutValues = _changes.Count;
    }

    /// <summary>The keys of a range with these changes.</summary>
    /// <param name="present">The keys of the range in the store.</param>
    /// <param name="keys">The range.</param>
    /// <param name="isBackwards">Whether the last key is first.</param>
    public IEnumerable<KeyState> Over(IEnumerable<KeyState> present, KeyRange keys, bool isBackwards)
    {
        Index();
        if (_deleted is not null)
            present = present.With(_deleted.In(keys, isBackwards).Select(old => new KeyState(old, null)), isBackwards);
        return _stored is null
            ? present
            : present.With(_stored.In(keys, isBackwards).Select(item => new KeyState(item, item)), isBackwards);
    }

    /// <summary>How many more keys a range has with these changes. It can be negative.</summary>
    public long MoreKeysIn(KeyRange keys)
    {
        Index();
        return (_stored?.In(keys).Count(item => item.Version == 1) ?? 0)
            - (_deleted is null ? 0 : new PresentItems(_deleted).SizeOf(keys).Keys);
    }

    private void Index()
    {
        foreach (var (before, after, _) in All[_indexed..])
            (after is null ? _deleted ??= new ItemPages() : _stored ??= new ItemPages()).Set(after ?? before!);
        _indexed = _changes.Count;
    }

    /// <summary>One change.</summary>
    /// <param name="Before">The present item, or null.</param>
    /// <param name="After">The new item, or null.</param>
    /// <param name="TimeToLiveMs">The time to live of a new lease that belongs to the new item, or 0.</param>
    public readonly record struct Planned(StoredItem? Before, StoredItem? After, long TimeToLiveMs = 0);
}
