namespace Raft.Actors.Store;

/// <summary>
/// The changed keys in their order, each with its last change. So a page of a read in the past costs its own keys, and
/// not all changes since its revision.
/// </summary>
internal sealed partial class ChangeLog
{
    private const int PageKeys = 128;

    private readonly List<KeyPage> _pages = [];     // in order, and none is empty

    /// <summary>The keys of a range that changed after a revision, as they were at it.</summary>
    public IEnumerable<KeyState> ChangedAfter(long revision, KeyRange keys, bool isBackwards)
    {
        foreach (var (page, first, end) in PagesOf(keys, revision, isBackwards))
        {
            for (var step = 0; step < end - first; step++)
            {
                var id = page.Ids[isBackwards ? end - 1 - step : first + step];
                if (SlotOf(id).Change is var last && last.At.Index > revision)
                    yield return new KeyState(last.Either, ItemAt(revision, id));
            }
        }
    }

    /// <summary>How many more keys a range had at a revision than it has now. It can be negative.</summary>
    public long MoreKeysAt(long revision, KeyRange keys)
    {
        var more = 0L;
        foreach (var (page, first, end) in PagesOf(keys, revision, isBackwards: false))
        {
            // The pages of one list have the same revision, and each has the number of all its keys.
            if (end - first < page.Ids.Count)
                more += MoreKeysAt(revision, page, first, end);
            else if (page.Counted is { } counted && counted.Revision == revision)
                more += counted.More;
            else
                more += (page.Counted = (revision, MoreKeysAt(revision, page, first, end))).Value.More;
        }

        return more;
    }

    private int MoreKeysAt(long revision, KeyPage page, int first, int end)
    {
        var more = 0;
        for (var at = first; at < end; at++)
        {
            var last = SlotOf(page.Ids[at]).Change;
            if (last.At.Index > revision && !(last.After?.Created <= revision))
                more += (ItemAt(revision, page.Ids[at]) is null ? 0 : 1) - (last.After is null ? 0 : 1);
        }

        return more;
    }

    /// <summary>The item before the first change of a key after a revision.</summary>
    private StoredItem? ItemAt(long revision, long id)
    {
        while (SlotOf(id).Earlier is var earlier && earlier >= _oldest && SlotOf(earlier).Change.At.Index > revision)
            id = earlier;
        return SlotOf(id).Change.Before;
    }

    /// <summary>The pages that may have changes after a revision, each with its part of a range.</summary>
    private IEnumerable<(KeyPage Page, int First, int End)> PagesOf(KeyRange keys, long revision, bool isBackwards)
    {
        if (_pages.Count == 0)
            yield break;
        var after = keys.End ?? (byte[])[.. keys.Start.Span, 0];
        var (low, high) = (PageOf(keys.Start.Span), after.IsEmpty ? _pages.Count - 1 : PageOf(after.Span));
        for (var step = 0; step <= high - low; step++)
        {
            var number = isBackwards ? high - step : low + step;
            if (_pages[number] is var page && page.LastIndex > revision)
                yield return (
                    page, number == low ? PlaceOf(page, keys.Start.Span, out _) : 0,
                    number == high && !after.IsEmpty ? PlaceOf(page, after.Span, out _) : page.Ids.Count);
        }
    }

    private void AddKey(long id)
    {
        ref var slot = ref SlotOf(id);
        var key = slot.Change.Either.Key;
        if (_pages.Count == 0)
            _pages.Add(new KeyPage(new PageStart([])));
        var number = PageOf(key);
        var page = _pages[number];
        var at = PlaceOf(page, key, out var isKnown);
        if (isKnown)
            (slot.Earlier, SlotOf(page.Ids[at]).Page, page.Ids[at]) = (page.Ids[at], null, id);
        else
            page.Ids.Insert(at, id);
        (slot.Page, page.LastIndex, page.Counted) = (page, slot.Change.At.Index, null);
        if (page.Ids.Count < PageKeys)
            return;
        var next = new KeyPage(new PageStart(SlotOf(page.Ids[PageKeys / 2]).Change.Either.Key));
        next.Ids.AddRange(page.Ids[(PageKeys / 2)..]);
        page.Ids.RemoveRange(PageKeys / 2, PageKeys / 2);
        foreach (var moved in next.Ids)
            (SlotOf(moved).Page, next.LastIndex) = (next, Math.Max(next.LastIndex, SlotOf(moved).Change.At.Index));
        _pages.Insert(number + 1, next);
    }

    // No read is older than a dropped change, so the counts of its page stay right.
    private void RemoveKey(long id)
    {
        if (SlotOf(id).Page is not { } page)
            return;
        if (page.Ids.Count == 1)
            _pages.RemoveAt(PageOf(SlotOf(id).Change.Either.Key));
        page.Ids.Remove(id);
    }

    /// <summary>The page of a key: the last one that begins at the key or before it, or else the first one.</summary>
    private int PageOf(ReadOnlySpan<byte> key)
    {
        var (low, high, prefix) = (1, _pages.Count, PageStart.PrefixOf(key));
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = _pages[middle].Start.IsAfter(key, prefix) ? (low, middle) : (middle + 1, high);
        }

        return low - 1;
    }

    /// <summary>The number of keys in a page that are before a key.</summary>
    private int PlaceOf(KeyPage page, ReadOnlySpan<byte> key, out bool isKnown)
    {
        var (low, high) = (0, page.Ids.Count);
        isKnown = false;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            var order = SlotOf(page.Ids[middle]).Change.Either.Key.SequenceCompareTo(key);
            isKnown |= order == 0;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private sealed class KeyPage(PageStart start)
    {
        public PageStart Start => start;

        /// <summary>The last change of each key.</summary>
        public List<long> Ids { get; } = new(PageKeys);

        /// <summary>None of these changes is after this position.</summary>
        public long LastIndex { get; set; }

        /// <summary>The last result of <see cref="MoreKeysAt(long, KeyRange)"/> for the whole page, or null.</summary>
        public (long Revision, int More)? Counted { get; set; }
    }
}
