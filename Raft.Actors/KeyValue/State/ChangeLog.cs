namespace Raft.Actors.Store;

/// <summary>
/// Changes in the order of their positions: new ones at the end, and the oldest are dropped. They are in chunks, so the
/// memory follows their number, and a capture does not copy them.
/// </summary>
internal sealed partial class ChangeLog
{
    private const int ChunkBits = 7, ChunkSlots = 1 << ChunkBits;

    private Slot[]?[] _chunks = new Slot[]?[2];     // a ring whose length is a power of 2
    private long _oldest;                           // the id of the oldest change: ids count all changes ever added
    private (long First, long End) _captured;       // the ids whose chunks a capture may still read

    /// <summary>The number of changes.</summary>
    public int Count { get; private set; }

    /// <summary>The bytes of their keys and values.</summary>
    public long Bytes { get; private set; }

    /// <summary>A change. The oldest one has the number 0.</summary>
    public ItemChange this[int number] => SlotOf(_oldest + number).Change;

    public void Add(ItemChange change)
    {
        if (Count == (_chunks.Length - 1) * ChunkSlots)
            Grow();
        var id = _oldest + Count++;
        ChunkOf(id) ??= new Slot[ChunkSlots];
        SlotOf(id) = new Slot { Change = change };
        Bytes += change.SizeBytes;
    }

    public ItemChange RemoveOldest()
    {
        RemoveKey(_oldest);
        var change = SlotOf(_oldest).Change;
        if (_oldest >= _captured.First && _oldest < _captured.End)
            (ChunkOf(_oldest), _captured.First) = ([.. ChunkOf(_oldest)!], (_oldest | (ChunkSlots - 1)) + 1);
        SlotOf(_oldest++) = default;
        if (_oldest % ChunkSlots == 0)
            ChunkOf(_oldest - 1) = null;
        Count--;
        Bytes -= change.SizeBytes;
        return change;
    }

    public void Clear()
    {
        _chunks = new Slot[]?[2];
        (Count, Bytes) = (0, 0);
        BeginIndex(_oldest);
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
        var chunks = new List<Slot[]>();
        for (var id = first & -ChunkSlots; id < _captured.End; id += ChunkSlots)
            chunks.Add(ChunkOf(id)!);
        return Enumerable.Range((int)(first % ChunkSlots), count)
            .Select(at => chunks[at / ChunkSlots][at % ChunkSlots].Change);
    }

    private void Grow()
    {
        var chunks = new Slot[]?[_chunks.Length * 2];
        for (var id = _oldest & -ChunkSlots; id < _oldest + Count; id += ChunkSlots)
            chunks[(id >> ChunkBits) & (chunks.Length - 1)] = ChunkOf(id);
        _chunks = chunks;
    }

    private ref Slot[]? ChunkOf(long id) => ref _chunks[(id >> ChunkBits) & (_chunks.Length - 1)];

    private ref Slot SlotOf(long id) => ref _chunks[(id >> ChunkBits) & (_chunks.Length - 1)]![id & (ChunkSlots - 1)];

    private struct Slot
    {
        public ItemChange Change;

        /// <summary>The id of the change of the same key before it. That one may be dropped.</summary>
        public long Earlier;

        /// <summary>The page of its key if this is the last change of the key; otherwise null.</summary>
        public KeyPage? Page;
    }
}
