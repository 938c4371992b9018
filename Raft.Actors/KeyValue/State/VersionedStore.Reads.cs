using System.Runtime.InteropServices;

namespace Raft.Actors.Store;

/// <summary>Reads of the present state, of past revisions, and of changes.</summary>
internal sealed partial class VersionedStore
{
    // A recovery raises all positions by a multiple of this power of 2.
    private const int EpochShift = 40;

    /// <summary>Returns why a revision cannot be read, or null.</summary>
    /// <param name="revision">The revision, or 0 for the present state.</param>
    /// <param name="oldest">The first revision that can be read.</param>
    public StoreProblem? ProblemOf(long revision, long oldest) =>
        revision == 0 || revision == Revision ? null
        : revision > Revision ? StoreProblem.FutureRevision
        : revision < oldest ? StoreProblem.Compacted
        : null;

    /// <summary>Reads a range at a revision that <see cref="ProblemOf"/> accepts.</summary>
    /// <param name="read">What to read.</param>
    /// <param name="maxBytes">The most bytes of items, or one larger item.</param>
    public RangeResult Read(RangeRead read, long maxBytes)
    {
        var undone = read.Revision == 0 || read.Revision >= _revision ? [] : ChangedAfter(read.Revision, read.Keys);
        var count = _items.SizeOf(read.Keys).Keys
            + undone.Sum(key => (key.Before is null ? 0 : 1) - (key.Now is null ? 0 : 1));
        if (read.CountOnly)
            return new RangeResult([], count, More: false);
        var items = new List<KeyVersion>();
        var bytes = 0L;
        foreach (var item in Without(undone, In(read.Keys)))
        {
            bytes += read.KeysOnly ? item.Key.Length : item.SizeBytes;
            if (items.Count > 0 && (items.Count == read.Limit || bytes > maxBytes))
                return new RangeResult(items, count, More: true);
            items.Add(item.ToVersion(!read.KeysOnly));
        }

        return new RangeResult(items, count, More: false);
    }

    /// <summary>The present items of a range, in order.</summary>
    public IEnumerable<StoredItem> In(KeyRange keys) => keys.End is { } end
        ? _items.From(keys.Start.Span).TakeWhile(item => end.IsEmpty || item.Key.SequenceCompareTo(end.Span) < 0)
        : Find(keys.Start.Span) is { } item ? [item] : [];

    /// <summary>
    /// The present items from a key on, in the order of lists: that of texts as long as the store has no replicated
    /// history, and then that of bytes.
    /// </summary>
    public IEnumerable<StoredItem> Listed(byte[] key) => HasHistory ? _items.From(key) : TextOrder.From(_items, key);

    /// <summary>Compares two keys in the order of lists.</summary>
    public int CompareListed(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        HasHistory ? one.SequenceCompareTo(other) : TextOrder.Compare(one, other);

    /// <summary>The keys of a lease in their order.</summary>
    public IReadOnlyList<byte[]> KeysOf(long lease) => [.. _items.WithLease(lease)
        .Select(item => item.Key.ToArray())
        .Order(Comparer<byte[]>.Create((one, other) => one.AsSpan().SequenceCompareTo(other)))];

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
    public ChangePage ReadChanges(long index, int most)
    {
        if (index < Oldest - 1)
            return new ChangePage([], index, Oldest);
        var first = _changes.FirstAfter(index);
        var end = first + Math.Min(most, _changes.Count - first);
        while (end > first && end < _changes.Count && _changes[end].At.Index == _changes[end - 1].At.Index)
            end++;
        return new ChangePage(
            _changes.Slice(first, end - first),
            end < _changes.Count ? _changes[end - 1].At.Index : Math.Max(index, _revision), 0);
    }

    /// <summary>The keys of a range that changed after a revision, in order, as they were at it.</summary>
    private List<ChangedKey> ChangedAfter(long revision, KeyRange keys)
    {
        var changed = new Dictionary<StoredItem, ChangedKey>(SameKey.Instance);
        for (var at = _changes.FirstAfter(revision); at < _changes.Count; at++)
        {
            var change = _changes[at];
            if (!keys.Contains(change.Either.Key))
                continue;
            ref var key = ref CollectionsMarshal.GetValueRefOrAddDefault(changed, change.Either, out var isKnown);
            key = new ChangedKey(change.Either, isKnown ? key.Before : change.Before, change.After);
        }

        var ordered = changed.Values.ToList();
        ordered.Sort((one, other) => one.Key.SequenceCompareTo(other.Key));
        return ordered;
    }

    /// <summary>The present items without the changes of some keys. Both have the order of the keys.</summary>
    private static IEnumerable<StoredItem> Without(List<ChangedKey> changed, IEnumerable<StoredItem> items)
    {
        var next = 0;
        foreach (var item in items)
        {
            var isChanged = false;
            while (!isChanged && next < changed.Count
                && changed[next].Key.SequenceCompareTo(item.Key) is <= 0 and var order)
            {
                isChanged = order == 0;
                if (changed[next++].Before is { } before)
                    yield return before;
            }

            if (!isChanged)
                yield return item;
        }

        for (; next < changed.Count; next++)
        {
            if (changed[next].Before is { } before)
                yield return before;
        }
    }

    /// <param name="Any">An item with the key.</param>
    /// <param name="Before">The item at the revision that is read, or null.</param>
    /// <param name="Now">The present item, or null.</param>
    private readonly record struct ChangedKey(StoredItem Any, StoredItem? Before, StoredItem? Now)
    {
        public ReadOnlySpan<byte> Key => Any.Key;
    }
}

/// <summary>Some changes of a store.</summary>
/// <param name="Changes">The changes in order, with all changes of each revision.</param>
/// <param name="UpTo">The page has all changes up to this position.</param>
/// <param name="Compacted">0, or the first revision that is left if earlier ones were requested.</param>
internal sealed record ChangePage(IReadOnlyList<ItemChange> Changes, long UpTo, long Compacted);
