using System.Runtime.InteropServices;

namespace Raft.Actors.Store;

/// <summary>
/// The numbers of keys and bytes in each part of a large store. So it can count a range without reading all of it.
/// </summary>
internal sealed class KeyCounts
{
    /// <summary>
    /// A count reads the keys of at most two parts. A part has at most 512 small items, or one of 1 MiB.
    /// </summary>
    private const long MostWeight = 1 << 20, WeightOfKey = MostWeight / 512;

    /// <summary>A new part has room to grow.</summary>
    private const long NewWeight = MostWeight * 3 / 4;

    /// <summary>
    /// The starts of all parts are in memory. Each is the shortest text between two keys, and long keys can make it
    /// long. So the part before it must weigh this many times as much.
    /// </summary>
    private const long WeightOfStartByte = 256;

    private readonly List<Part> _parts;
    private StoredItem? _last;                  // of AddLast

    private KeyCounts(List<Part> parts) => _parts = parts;

    /// <summary>Counts nothing yet.</summary>
    public KeyCounts()
        : this([new Part([], 0, 0)])
    {
    }

    /// <summary>The number of keys.</summary>
    public long Keys { get; private set; }

    /// <summary>The bytes of all keys and values.</summary>
    public long Bytes { get; private set; }

    /// <summary>The approximate memory of the items if all are in memory, in bytes.</summary>
    public long MemoryBytes => Bytes + (Keys * ItemPages.ItemOverhead);

    /// <summary>Counts items that are in order.</summary>
    public static KeyCounts Of(IEnumerable<StoredItem> items)
    {
        var counts = new KeyCounts();
        foreach (var item in items)
            counts.AddLast(item);
        counts._last = null;
        return counts;
    }

    /// <summary>Counts the items of a map. This is fast.</summary>
    public static KeyCounts Of(ItemPages items)
    {
        var counts = new KeyCounts();
        foreach (var (first, last, keys, bytes) in items.Sizes)
        {
            if (WeightOf(keys, bytes) <= NewWeight)
                counts.AddLast(first, last, keys, bytes);
            else
            {
                foreach (var item in items.From(first.Key).Take(keys))
                    counts.AddLast(item);
            }
        }

        return counts;
    }

    /// <summary>Copies the numbers.</summary>
    public KeyCounts Copy() => new([.. _parts]) { Keys = Keys, Bytes = Bytes };

    /// <summary>Counts an item whose key is after all others.</summary>
    public void AddLast(StoredItem item) => AddLast(item, item, 1, item.DataBytes);

    /// <summary>Counts a change.</summary>
    /// <param name="key">The changed key.</param>
    /// <param name="keys">1 for a new key, -1 for a deleted one, otherwise 0.</param>
    /// <param name="bytes">By how many bytes its data has grown.</param>
    /// <param name="items">All items, after the change.</param>
    public void Add(ReadOnlySpan<byte> key, int keys, long bytes, IItems items)
    {
        var at = PartOf(key);
        Add(at, keys, bytes);
        if (_parts[at] is { Keys: > 1, Weight: > MostWeight } part && part.Weight > part.SplitWeight)
            Split(at, items);
        else if (keys < 0)
            Join(Math.Max(0, Math.Min(at, _parts.Count - 2)));
    }

    /// <summary>The numbers of keys before a key, and of their bytes.</summary>
    /// <param name="key">The key.</param>
    /// <param name="items">All items.</param>
    public (long Keys, long Bytes) Before(ReadOnlySpan<byte> key, IItems items)
    {
        var at = PartOf(key);
        var (keys, bytes) = (0L, 0L);
        foreach (var part in CollectionsMarshal.AsSpan(_parts)[..at])
            (keys, bytes) = (keys + part.Keys, bytes + part.Bytes);
        var rest = key.IsEmpty ? default : SizeOf(KeyRange.Between(_parts[at].Start, key.ToArray()), items);
        return (keys + rest.Keys, bytes + rest.Bytes);
    }

    /// <summary>The numbers of keys and bytes of a range that ends in the part where it begins, or null.</summary>
    public (long Keys, long Bytes)? WithinOnePart(KeyRange range, IItems items) =>
        range.End is { IsEmpty: false } end && PartOf(range.Start.Span) == PartOf(end.Span)
            ? SizeOf(range, items)
            : null;

    /// <summary>Writes the numbers.</summary>
    public void WriteTo(BinaryWriter writer)
    {
        writer.Write7BitEncodedInt64(_parts.Count);
        foreach (var part in _parts)
        {
            writer.Write7BitEncodedInt(part.Start.Length);
            writer.Write(part.Start);
            writer.Write7BitEncodedInt64(part.Keys);
            writer.Write7BitEncodedInt64(part.Bytes);
        }
    }

    /// <summary>Reads what <see cref="WriteTo"/> wrote.</summary>
    public static KeyCounts Read(ItemReader reader)
    {
        var counts = new KeyCounts([]);
        for (var left = reader.Number(); left > 0; left--)
        {
            // 0.1.0 wrote whole keys, of any length. The parts of such keys are joined.
            var start = reader.Key();
            if (counts._parts.Count == 0 || counts.MayFollow(start))
                counts._parts.Add(new Part(start.ToArray(), 0, 0));
            counts.Add(counts._parts.Count - 1, reader.Number(), reader.Number());
        }

        return counts._parts.Count > 0 ? counts : throw new FormatException("no parts");
    }

    private static (long Keys, long Bytes) SizeOf(KeyRange range, IItems items) => items.Peek(range, isBackwards: false)
        .Aggregate((Keys: 0L, Bytes: 0L), (sum, item) => (sum.Keys + 1, sum.Bytes + item.DataBytes));

    private static long WeightOf(long keys, long bytes) => (keys * WeightOfKey) + bytes;

    private void AddLast(StoredItem first, StoredItem last, long keys, long bytes)
    {
        if (_last is not null && _parts[^1].Weight + WeightOf(keys, bytes) > NewWeight
            && first.Key[..Math.Min(first.Key.Length, first.Key.CommonPrefixLength(_last.Key) + 1)] is var start
            && MayFollow(start))
            _parts.Add(new Part(start.ToArray(), 0, 0));
        Add(_parts.Count - 1, keys, bytes);
        _last = last;
    }

    private bool MayFollow(ReadOnlySpan<byte> start) =>
        start.Length <= WeightOfKey || _parts[^1].Weight >= start.Length * WeightOfStartByte;

    private void Add(int at, long keys, long bytes)
    {
        var part = _parts[at];
        _parts[at] = part with { Keys = part.Keys + keys, Bytes = part.Bytes + bytes };
        (Keys, Bytes) = (Keys + keys, Bytes + bytes);
    }

    /// <summary>Finds the part of a key: the last one that begins at the key or before it.</summary>
    private int PartOf(ReadOnlySpan<byte> key)
    {
        var (low, high) = (1, _parts.Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (_parts[middle].Start.AsSpan().SequenceCompareTo(key) <= 0)
                low = middle + 1;
            else
                high = middle;
        }

        return low - 1;
    }

    private void Split(int at, IItems items)
    {
        var all = _parts[at];
        var pieces = Of(items.Peek(KeyRange.From(all.Start), isBackwards: false).Take((int)all.Keys))._parts;
        pieces = pieces.ConvertAll(piece => piece with { SplitWeight = piece.Weight * 4 / 3 });
        _parts[at] = pieces[0] with { Start = all.Start };
        _parts.InsertRange(at + 1, pieces[1..]);
    }

    /// <summary>Joins a part with the next one if both are small.</summary>
    private void Join(int at)
    {
        if (at + 1 >= _parts.Count || _parts[at].Weight + _parts[at + 1].Weight > MostWeight / 2)
            return;
        var (one, next) = (_parts[at], _parts[at + 1]);
        _parts[at] = one with { Keys = one.Keys + next.Keys, Bytes = one.Bytes + next.Bytes };
        _parts.RemoveAt(at + 1);
    }

    /// <param name="Start">The first key that belongs to the part, whether it exists or not.</param>
    /// <param name="Keys">The number of its keys.</param>
    /// <param name="Bytes">The bytes of their keys and values.</param>
    private readonly record struct Part(byte[] Start, long Keys, long Bytes)
    {
        public long Weight => WeightOf(Keys, Bytes);

        /// <summary>A part that stayed large, because its keys are long, is split only after it has grown.</summary>
        public long SplitWeight { get; init; }
    }
}
