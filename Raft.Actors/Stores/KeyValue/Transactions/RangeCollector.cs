namespace Raft.Actors.Store;

/// <summary>
/// Sorts and limits the items of a read. It gets them in the order in which the store visits them, and keeps only those
/// that can still be in the result. A node uses it for a page, and the client for the pages of a large read.
/// </summary>
internal sealed class RangeCollector(RangeRead read) : IComparer<KeyVersion>
{
    // The most bytes of the numbers of an item in a result.
    private const int ItemOverhead = 48;

    private readonly List<KeyVersion> _inOrder = [];
    private PriorityQueue<KeyVersion, KeyVersion>? _sorted;         // the last item of the result is first

    /// <summary>The number of items that it keeps.</summary>
    public int Count => _sorted?.Count ?? _inOrder.Count;

    /// <summary>The size of these items.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether the limit has left out an item.</summary>
    public bool More { get; set; }

    /// <summary>Whether no later item can be in the result.</summary>
    public bool IsComplete => More && read.SortBy == RangeOrder.Key;

    /// <summary>Adds an item of the store if the filters let it pass.</summary>
    public void Add(StoredItem item)
    {
        if (read.Wants(item.Created, item.Index))
            Add(item.ToVersion(!read.KeysOnly || read.SortBy == RangeOrder.Value));
    }

    /// <summary>Adds an item that has passed the filters. For an order by values it must have its value.</summary>
    public void Add(KeyVersion item)
    {
        var isFull = read.Limit > 0 && Count == read.Limit;
        More |= isFull;
        Bytes += SizeOf(item);
        if (isFull)
            Bytes -= SizeOf(_sorted is null ? item : _sorted.EnqueueDequeue(item, item));
        else if (read.SortBy == RangeOrder.Key)
            _inOrder.Add(item);
        else
            (_sorted ??= new PriorityQueue<KeyVersion, KeyVersion>(this)).Enqueue(item, item);
    }

    /// <summary>Adds the items of a page.</summary>
    public void Add(IReadOnlyList<KeyVersion> page, bool isLast)
    {
        // An item would keep its whole page in memory, also when better ones have replaced the others.
        var copies = read.SortBy != RangeOrder.Key && read.Limit > 0 && !isLast;
        foreach (var item in page)
            Add(copies ? item with { Key = item.Key.ToArray(), Value = item.Value.ToArray() } : item);
    }

    /// <summary>Returns the result. Call it once.</summary>
    /// <param name="count">The number of keys in the range.</param>
    public RangeResult Finish(long count)
    {
        if (_sorted is null)
            return new RangeResult(_inOrder, count, More);
        var items = new KeyVersion[_sorted.Count];
        for (var at = items.Length - 1; at >= 0; at--)
            items[at] = read.KeysOnly ? _sorted.Dequeue() with { Value = default } : _sorted.Dequeue();
        return new RangeResult(items, count, More);
    }

    /// <summary>The opposite of the order of the result.</summary>
    int IComparer<KeyVersion>.Compare(KeyVersion? one, KeyVersion? other)
    {
        var order = read.SortBy switch
        {
            RangeOrder.Version => one!.Version.CompareTo(other!.Version),
            RangeOrder.Created => one!.Created.CompareTo(other!.Created),
            RangeOrder.Modified => one!.Modified.CompareTo(other!.Modified),
            _ => one!.Value.Span.SequenceCompareTo(other!.Value.Span),
        };
        return order == 0 ? other.Key.Span.SequenceCompareTo(one.Key.Span) : read.Descending ? order : -order;
    }

    /// <summary>The size of an item in a result, or a little more.</summary>
    public static long SizeOf(KeyVersion item) => item.Key.Length + item.Value.Length + ItemOverhead;
}
