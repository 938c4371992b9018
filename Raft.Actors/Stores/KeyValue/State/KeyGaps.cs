namespace Raft.Actors.Store;

/// <summary>
/// Ranges that are known to have no keys. The disk has deleted items until the next commit, so a scan would read each
/// of them again and again: a queue would cost the square of its length. A scan jumps over a gap instead. Gaps only
/// save time, so each node has its own, and may forget them.
/// </summary>
internal sealed class KeyGaps
{
    /// <summary>A jump costs as much as a few deleted items.</summary>
    public const int LeastKeys = 16;

    private const long MostBytes = 1 << 20, GapOverhead = 128;

    private readonly List<Gap> _gaps = [];      // in order, and apart from each other
    private long _bytes;

    /// <summary>The present items of a range. It remembers the gaps that it passes.</summary>
    public IEnumerable<StoredItem> Scan(ItemLayers layers, KeyRange keys, bool isBackwards)
    {
        var (run, end) = (default(Run), keys.End!.Value);
        for (KeyRange? rest = keys; rest is { } range;)
        {
            var items = layers.WithDeleted(range, isBackwards);
            rest = null;
            foreach (var item in items)
            {
                if (!item.IsDeleted)
                {
                    End(ref run, isBackwards);
                    yield return item;
                    continue;
                }

                run = new Run(run.First ?? item, item, run.Keys + 1);
                if (Find(item.Key) is >= 0 and var at)
                {
                    rest = isBackwards ? keys.Before(_gaps[at].Start) : KeyRange.Between(_gaps[at].End, end);
                    run = run with { Keys = LeastKeys };
                    break;
                }
            }
        }

        End(ref run, isBackwards);
    }

    /// <summary>Records that there is no key from a start up to an end. It joins the gaps that it touches.</summary>
    public void Add(byte[] start, byte[] end)
    {
        var at = FirstEndingAfter(start);
        while (at < _gaps.Count && Compare(_gaps[at].Start, end) <= 0)
        {
            var other = Remove(at);
            start = Compare(other.Start, start) < 0 ? other.Start : start;
            end = Compare(other.End, end) > 0 ? other.End : end;
        }

        Insert(at, new Gap(start, end));
        Trim();
    }

    /// <summary>Records that a key exists.</summary>
    public void Fill(ReadOnlySpan<byte> key)
    {
        if (Find(key) is not (>= 0 and var at))
            return;
        var gap = Remove(at);
        Insert(at, gap with { Start = [.. key, 0] });
        Insert(at, gap with { End = key.ToArray() });
        Trim();
    }

    private static int Compare(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) => one.SequenceCompareTo(other);

    private void End(ref Run run, bool isBackwards)
    {
        if (run.Keys >= LeastKeys)
        {
            var (low, high) = isBackwards ? (run.Last!, run.First!) : (run.First!, run.Last!);
            Add(low.Key.ToArray(), [.. high.Key, 0]);
        }

        run = default;
    }

    /// <summary>The number of the gap that has a key, or -1.</summary>
    private int Find(ReadOnlySpan<byte> key) =>
        FirstEndingAfter(key) is var at && at < _gaps.Count && Compare(_gaps[at].Start, key) <= 0 ? at : -1;

    private int FirstEndingAfter(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, _gaps.Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = Compare(_gaps[middle].End, key) > 0 ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    private void Insert(int at, Gap gap)
    {
        if (Compare(gap.Start, gap.End) >= 0)
            return;
        _gaps.Insert(at, gap);
        _bytes += gap.Bytes;
    }

    private Gap Remove(int at)
    {
        var gap = _gaps[at];
        _gaps.RemoveAt(at);
        _bytes -= gap.Bytes;
        return gap;
    }

    private void Trim()
    {
        if (_bytes <= MostBytes)
            return;
        _gaps.Clear();
        _bytes = 0;
    }

    /// <param name="Start">The first key.</param>
    /// <param name="End">The first key after the gap.</param>
    private readonly record struct Gap(byte[] Start, byte[] End)
    {
        public long Bytes => Start.Length + End.Length + GapOverhead;
    }

    /// <summary>Deleted items that a scan has passed since its last present one.</summary>
    private readonly record struct Run(StoredItem? First, StoredItem? Last, int Keys);
}
