namespace Raft.Actors.Store;

/// <summary>
/// Changes in the order of their positions: new ones at the end, and the oldest are dropped. They are in chunks, so the
/// memory follows their number, and a capture does not copy them.
/// </summary>
internal sealed partial class ChangeLog
{
    private const int ChunkBits = 7, ChunkSlots = 1 << ChunkBits;

    private Chunk[] _chunks = new Chunk[2];         // a ring whose length is a power of 2
    private long _oldest;                           // the id of the oldest change: ids count all changes ever added
    private (long First, long End) _captured;       // the ids whose chunks a capture may still read

    /// <summary>The number of changes.</summary>
    public int Count { get; private set; }

    /// <summary>The bytes of their keys and values.</summary>
    public long Bytes { get; private set; }

    /// <summary>A change. The oldest one has the number 0.</summary>
    public ItemChange this[int number] => ChangeOf(_oldest + number);

    public void Add(ItemChange change)
    {
        if (Count == (_chunks.Length - 1) * ChunkSlots)
            Grow();
        var id = _oldest + Count++;
        ChunkOf(id).Changes ??= new ItemChange[ChunkSlots];
        ChangeOf(id) = change;
        Bytes += change.SizeBytes;
        AddKey(id);
    }

    public ItemChange RemoveOldest()
    {
        RemoveKey(_oldest);
        var change = ChangeOf(_oldest);
        if (_oldest >= _captured.First && _oldest < _captured.End)
        {
            ChunkOf(_oldest).Changes = [.. ChunkOf(_oldest).Changes!];
            _captured.First = (_oldest | (ChunkSlots - 1)) + 1;
        }

        ChangeOf(_oldest++) = default;
        if (_oldest % ChunkSlots == 0)
            ChunkOf(_oldest - 1) = default;
        Count--;
        Bytes -= change.SizeBytes;
        return change;
    }

    public void Clear()
    {
        _chunks = new Chunk[2];
        (Count, Bytes) = (0, 0);
        _pages.Clear();
        _starts.Clear();
    }

    /// <summary>The number of the first change after a position.</summary>
    public int FirstAfter(long index)
    {
        var (low, high) = (0, Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (this[middle].At.Index <= index)
                low = middle + 1;
            else
                high = middle;
        }

        return low;
    }

    /// <summary>Copies some changes.</summary>
    public ItemChange[] Slice(int first, int count)
    {
        var copy = new ItemChange[count];
        for (var at = 0; at < count; at++)
            copy[at] = this[first + at];
        return copy;
    }

    /// <summary>The last changes as they are now. Any thread may read them.</summary>
    public IEnumerable<ItemChange> CaptureLast(int count)
    {
        _captured = (_oldest, _oldest + Count);
        var first = _captured.End - count;
        var chunks = new List<ItemChange[]>();
        for (var id = first & -ChunkSlots; id < _captured.End; id += ChunkSlots)
            chunks.Add(ChunkOf(id).Changes!);
        return Read(chunks, (int)(first % ChunkSlots), count);
    }

    private static IEnumerable<ItemChange> Read(List<ItemChange[]> chunks, int first, int count)
    {
        var items = new StoredItem[StoredItem.PrefetchItems];
        for (var (at, end) = (first, first + count); at < end;)
        {
            var next = Math.Min(items.Length, end - at);
            Prefetch(at, items.AsSpan(0, next));
            for (; next > 0; next--)
                yield return Change(at++);
        }

        ItemChange Change(int at) => chunks[at / ChunkSlots][at % ChunkSlots];

        // An image has the old item of a change, or else the key of the new one.
        void Prefetch(int from, Span<StoredItem> ahead)
        {
            for (var at = 0; at < ahead.Length; at++)
                ahead[at] = Change(from + at).Before ?? Change(from + at).Either;
            _ = StoredItem.Prefetch(ahead);
        }
    }

    private void Grow()
    {
        var chunks = new Chunk[_chunks.Length * 2];
        for (var id = _oldest & -ChunkSlots; id < _oldest + Count; id += ChunkSlots)
            chunks[(id >> ChunkBits) & (chunks.Length - 1)] = ChunkOf(id);
        _chunks = chunks;
    }

    private ref Chunk ChunkOf(long id) => ref _chunks[(id >> ChunkBits) & (_chunks.Length - 1)];

    private ref ItemChange ChangeOf(long id) => ref ChunkOf(id).Changes![id & (ChunkSlots - 1)];

    private struct Chunk
    {
        public ItemChange[]? Changes;

        /// <summary>Their places in the index of keys.</summary>
        public Link[]? Links;
    }
}
