using System.Runtime.InteropServices;
using Raft.Actors.Protocol;

namespace Raft.Actors.Store;

/// <summary>
/// The changed keys in their order, each with its last change. So a page of a read in the past costs its own keys, and
/// not all changes since its revision. Each write keeps this index up to date, because building it for the first such
/// read would stop the node for most of a second. A write finds its key by a hash, and adds a new one at the end of its
/// page: to compare keys, it would have to read memory that is not in the processor's cache.
/// </summary>
internal sealed partial class ChangeLog
{
    private const int PageKeys = 128;

    private readonly List<KeyPage> _pages = [];     // in order, and none is empty
    private readonly List<PageStart> _starts = [];

    /// <summary>The keys of a range that changed after a revision, as they were at it.</summary>
    public IEnumerable<KeyState> ChangedAfter(long revision, KeyRange keys, bool isBackwards)
    {
        foreach (var (page, first, end) in PagesOf(keys, revision, isBackwards))
        {
            Sort(page);
            for (var step = 0; step < end - first; step++)
            {
                var id = page.Ids[isBackwards ? end - 1 - step : first + step];
                if (ChangeOf(id) is var last && last.At.Index > revision)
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
            var last = ChangeOf(page.Ids[at]);
            if (last.At.Index > revision && !(last.After?.Created <= revision))
                more += (ItemAt(revision, page.Ids[at]) is null ? 0 : 1) - (last.After is null ? 0 : 1);
        }

        return more;
    }

    /// <summary>The item before the first change of a key after a revision.</summary>
    private StoredItem? ItemAt(long revision, long id)
    {
        while (LinkOf(id).Earlier is var earlier && earlier >= _oldest && ChangeOf(earlier).At.Index > revision)
            id = earlier;
        return ChangeOf(id).Before;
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
                    page, number == low ? PlaceOf(page, keys.Start.Span) : 0,
                    number == high && !after.IsEmpty ? PlaceOf(page, after.Span) : page.Ids.Count);
        }
    }

    private void AddKey(long id)
    {
        ref var link = ref LinkOf(id);
        link.Earlier = -1;
        var key = KeyOf(id);
        if (_pages.Count == 0)
            AddPage(0, []);
        var (number, hash) = (PageOf(key), Crc32C.Of(key));
        var page = _pages[number];
        if (Find(page, key, hash) is >= 0 and var at)
            (link.Earlier, LinkOf(page.Ids[at]).Page, page.Ids[at]) = (page.Ids[at], null, id);
        else
            page.Insert(page.Ids.Count, id, hash);
        (link.Page, page.LastIndex, page.Counted) = (page, ChangeOf(id).At.Index, null);
        if (page.Ids.Count == PageKeys)
            Split(number);
    }

    private void Split(int number)
    {
        const int half = PageKeys / 2;
        var page = _pages[number];
        Sort(page);
        var next = AddPage(number + 1, KeyOf(page.Ids[half]));
        for (var at = half; at < PageKeys; at++)
        {
            var id = page.Ids[at];
            next.Insert(at - half, id, page.Hashes[at]);
            (LinkOf(id).Page, next.LastIndex) = (next, Math.Max(next.LastIndex, ChangeOf(id).At.Index));
        }

        page.Remove(half, half);
        next.Sorted = half;
    }

    private KeyPage AddPage(int number, ReadOnlySpan<byte> start)
    {
        _pages.Insert(number, new KeyPage());
        _starts.Insert(number, new PageStart(start));
        return _pages[number];
    }

    // No read is older than a dropped change, so the counts of its page stay right.
    private void RemoveKey(long id)
    {
        if (LinkOf(id).Page is not { } page)
            return;
        page.Remove(page.Ids.IndexOf(id), 1);
        if (page.Ids.Count > 0)
            return;
        var number = PageOf(KeyOf(id));
        _pages.RemoveAt(number);
        _starts.RemoveAt(number);
    }

    private ref Link LinkOf(long id) => ref (ChunkOf(id).Links ??= new Link[ChunkSlots])[id & (ChunkSlots - 1)];

    private ReadOnlySpan<byte> KeyOf(long id) => ChangeOf(id).Either.Key;

    private int PageOf(ReadOnlySpan<byte> key) => PageStart.Find(CollectionsMarshal.AsSpan(_starts), key);

    /// <summary>The index of a key in a page, or -1.</summary>
    private int Find(KeyPage page, ReadOnlySpan<byte> key, uint hash)
    {
        var at = page.Hashes.IndexOf(hash);
        while (at >= 0 && !KeyOf(page.Ids[at]).SequenceEqual(key))
            at = page.Hashes.IndexOf(hash, at + 1);
        return at;
    }

    /// <summary>Sorts a page, and returns the number of its keys that are before a key.</summary>
    private int PlaceOf(KeyPage page, ReadOnlySpan<byte> key)
    {
        Sort(page);
        return PlaceAmongSorted(page, key);
    }

    private void Sort(KeyPage page)
    {
        for (; page.Sorted < page.Ids.Count; page.Sorted++)
        {
            var (id, hash) = (page.Ids[page.Sorted], page.Hashes[page.Sorted]);
            page.Remove(page.Sorted, 1);
            page.Insert(PlaceAmongSorted(page, KeyOf(id)), id, hash);
        }
    }

    private int PlaceAmongSorted(KeyPage page, ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, page.Sorted);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = KeyOf(page.Ids[middle]).SequenceCompareTo(key) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private struct Link
    {
        /// <summary>The id of the change of the same key before it. That one may be dropped.</summary>
        public long Earlier;

        /// <summary>The page of its key if this is the last change of the key; otherwise null.</summary>
        public KeyPage? Page;
    }

    private sealed class KeyPage
    {
        /// <summary>The last change of each key.</summary>
        public List<long> Ids { get; } = new(PageKeys);

        /// <summary>The hash of each key.</summary>
        public List<uint> Hashes { get; } = new(PageKeys);

        /// <summary>The number of keys at the beginning that are in order.</summary>
        public int Sorted { get; set; }

        /// <summary>None of these changes is after this position.</summary>
        public long LastIndex { get; set; }

        /// <summary>The last result of <see cref="MoreKeysAt(long, KeyRange)"/> for the whole page, or null.</summary>
        public (long Revision, int More)? Counted { get; set; }

        public void Insert(int at, long id, uint hash)
        {
            Ids.Insert(at, id);
            Hashes.Insert(at, hash);
        }

        public void Remove(int at, int count)
        {
            Ids.RemoveRange(at, count);
            Hashes.RemoveRange(at, count);
            Sorted -= Math.Clamp(Sorted - at, 0, count);
        }
    }
}
