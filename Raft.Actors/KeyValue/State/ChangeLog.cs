namespace Raft.Actors.Store;

/// <summary>Changes in the order of their positions: new ones at the end, and the oldest are dropped.</summary>
internal sealed class ChangeLog
{
    private ItemChange[] _slots = new ItemChange[64];
    private int _oldest;

    /// <summary>The number of changes.</summary>
    public int Count { get; private set; }

    /// <summary>The bytes of their keys and values.</summary>
    public long Bytes { get; private set; }

    /// <summary>A change. The oldest one has the number 0.</summary>
    public ItemChange this[int number] => _slots[(_oldest + number) % _slots.Length];

    public void Add(ItemChange change)
    {
        if (Count == _slots.Length)
        {
            var larger = new ItemChange[Count * 2];
            CopyTo(larger, 0);
            (_slots, _oldest) = (larger, 0);
        }

        _slots[(_oldest + Count++) % _slots.Length] = change;
        Bytes += change.SizeBytes;
    }

    public ItemChange RemoveOldest()
    {
        var change = _slots[_oldest];
        _slots[_oldest] = default;
        _oldest = (_oldest + 1) % _slots.Length;
        Count--;
        Bytes -= change.SizeBytes;
        return change;
    }

    public void Clear()
    {
        Array.Clear(_slots);
        (_oldest, Count, Bytes) = (0, 0, 0);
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
        CopyTo(copy, first);
        return copy;
    }

    private void CopyTo(ItemChange[] target, int first)
    {
        var begin = (_oldest + first) % _slots.Length;
        var count = Math.Min(target.Length, Count - first);
        var one = Math.Min(count, _slots.Length - begin);
        Array.Copy(_slots, begin, target, 0, one);
        Array.Copy(_slots, 0, target, one, count - one);
    }
}
