using System.Buffers.Binary;
using System.Collections;
using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>
/// The items of one range in a <see cref="SpoolFile"/>. Each enumeration reads them from there. For another order than
/// that of the keys it sorts their offsets.
/// </summary>
internal sealed class SpooledItems(SpoolFile file, RangeRead read) : IReadOnlyList<KeyVersion>
{
    private readonly long _start = file.Length;
    private readonly List<(long Rank, long Offset)>? _order = read.SortBy == RangeOrder.Key ? null : [];
    private int _added;

    public int Count => (int)Math.Min(_added, read.Limit > 0 ? read.Limit : int.MaxValue);

    /// <summary>The memory of the order.</summary>
    public long MemoryBytes => (_order?.Capacity ?? 0) * 2L * sizeof(long);

    /// <summary>An item. This reads all items before it.</summary>
    public KeyVersion this[int index] => Items.ElementAt(index);

    private IEnumerable<KeyVersion> Items => _order is null ? file.Read(_start, Count) : _order.Take(Count)
        .SelectMany(place => file.Read(place.Offset, 1))
        .Select(item => read.KeysOnly ? item with { Value = default } : item);

    /// <summary>Adds items. Those that are equal in the order must come in the order of their keys.</summary>
    public void Add(IReadOnlyList<KeyVersion> items)
    {
        var offset = file.Length;
        file.Append(items);
        _added += items.Count;
        foreach (var item in _order is null ? [] : items)
        {
            _order!.Add((RankOf(item), offset));
            offset += SpoolFile.SizeOf(item);
        }
    }

    /// <summary>Puts the items into their order.</summary>
    public void Sort(CancellationToken cancel)
    {
        try
        {
            _order?.Sort((one, other) =>
            {
                cancel.ThrowIfCancellationRequested();
                var order = one.Rank == other.Rank && read.SortBy == RangeOrder.Value
                    ? file.CompareValues(one.Offset, other.Offset)
                    : one.Rank.CompareTo(other.Rank);
                return order == 0 ? one.Offset.CompareTo(other.Offset) : read.Descending ? -order : order;
            });
        }
        catch (InvalidOperationException wrapped) when (wrapped.InnerException is { } cause)
        {
            throw cause;
        }
    }

    public IEnumerator<KeyVersion> GetEnumerator() => Items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static long BeginningOf(ReadOnlySpan<byte> value)
    {
        Span<byte> padded = stackalloc byte[sizeof(long)];
        padded.Clear();
        value[..Math.Min(value.Length, sizeof(long))].CopyTo(padded);
        return BinaryPrimitives.ReadInt64BigEndian(padded) ^ long.MinValue;
    }

    private long RankOf(KeyVersion item) => read.SortBy switch
    {
        RangeOrder.Version => item.Version,
        RangeOrder.Created => item.Created,
        RangeOrder.Modified => item.Modified,
        _ => BeginningOf(item.Value.Span),
    };
}
