namespace Raft.Actors.Store;

/// <summary>Changes in the order of their positions: new ones at the end, and the oldest are dropped.</summary>
internal sealed partial class ChangeLog
{
    private const int LeastSlots = 64;

    private Slot[] _slots = new Slot[LeastSlots];   // a ring whose length is a power of 2
    private long _oldest;                           // the id of the oldest change: ids count all changes ever added

    /// <summary>The number of changes.</summary>
    public int Count { get; private set; }

    /// <summary>The bytes of their keys and values.</summary>
    public long Bytes { get; private set; }

    /// <summary>A change. The oldest one has the number 0.</summary>
    public ItemChange this[int number] => SlotOf(_oldest + number).Change;

    public void Add(ItemChange change)
    {
        if (Count == _slots.Length)
            Resize(Count * 2);
        var id = _oldest + Count++;
        SlotOf(id) = new Slot { Change = change, Earlier = -1 };
        Bytes += change.SizeBytes;
        AddKey(id);
    }

    public ItemChange RemoveOldest()
    {
        RemoveKey(_oldest);
        var change = SlotOf(_oldest).Change;
        SlotOf(_oldest++) = default;
        Count--;
        Bytes -= change.SizeBytes;
        if (_slots.Length > LeastSlots && Count < _slots.Length / 8)
            Resize(_slots.Length / 2);
        return change;
    }

    public void Clear()
    {
        _slots = new Slot[LeastSlots];
        _pages.Clear();
        _starts.Clear();
        (Count, Bytes) = (0, 0);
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

    private void Resize(int length)
    {
        var slots = new Slot[length];
        for (var id = _oldest; id < _oldest + Count; id++)
            slots[id & (length - 1)] = SlotOf(id);
        _slots = slots;
    }

    private ref Slot SlotOf(long id) => ref _slots[id & (_slots.Length - 1)];

    private struct Slot
    {
        public ItemChange Change;

        /// <summary>The id of the change of the same key before it. That one may be dropped.</summary>
        public long Earlier;

        /// <summary>The page of its key if this is the last change of the key; otherwise null.</summary>
        public KeyPage? Page;
    }
}
