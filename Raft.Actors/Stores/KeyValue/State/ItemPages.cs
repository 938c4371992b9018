using System.Runtime.CompilerServices;
using Raft.Actors.Protocol;

namespace Raft.Actors.Store;

/// <summary>
/// A map of items in memory, in pages of up to <see cref="PageItems"/> items. A copy of the map is fast, because both
/// maps use the same pages, and each copies a page before its first write to it.
/// </summary>
internal sealed class ItemPages : IItems
{
    /// <summary>The most items in a page.</summary>
    public const int PageItems = 128;

    /// <summary>The approximate memory of an item in addition to its bytes, including copies of pages.</summary>
    public const int ItemOverhead = 128;

    private readonly LeasedItems _leased = new();
    private Page[] _pages;
    private PageStart[] _starts;
    private int _used;
    private object _owner = new();
    private bool _ownsList;

    public ItemPages()
    {
        (_pages, _starts) = ([new Page(_owner)], [new PageStart([])]);
        (_used, _ownsList) = (1, true);
    }

    private ItemPages(ItemPages other) =>
        (_pages, _starts, _used, Count, Bytes) = (other._pages, other._starts, other._used, other.Count, other.Bytes);

    /// <summary>The number of items.</summary>
    public int Count { get; private set; }

    /// <summary>The approximate memory of the items, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>The bytes of all keys and values.</summary>
    public long DataBytes => Sizes.Sum(page => page.Bytes);

    /// <summary>The numbers of items and of their bytes in each page, with its first and its last item.</summary>
    public IEnumerable<(StoredItem First, StoredItem Last, int Keys, long Bytes)> Sizes => _pages.Take(_used)
        .Where(page => page.Count > 0).Select(page => (page.Items[0], page.Items[^1], page.Count, page.DataBytes));

    /// <summary>Copies the map for reads. The copy does not know the items of a lease.</summary>
    public ItemPages Copy()
    {
        (_owner, _ownsList) = (new object(), false);
        return new ItemPages(this);
    }

    public StoredItem? Find(ReadOnlySpan<byte> key)
    {
        var page = _pages[PageOf(key)];
        var at = page.Find(key, HashOf(key));
        return at < 0 ? null : page.Items[at];
    }

    /// <summary>Adds an item, or replaces and returns the one with the same key.</summary>
    public StoredItem? Set(StoredItem item)
    {
        var key = item.Key;
        var (number, hash) = (PageOf(key), HashOf(key));
        var at = _pages[number].Find(key, hash);
        if (at >= 0)
        {
            var replaced = _pages[number].Items[at];
            Bytes += item.SizeBytes - replaced.SizeBytes;
            _leased.Move(replaced, item);
            Own(number).Replace(at, item);
            return replaced;
        }

        at = ~PlaceOf(number, key);
        if (_pages[number].Count == PageItems)
            Split(key, ref number, ref at);
        Own(number).Insert(at, item, hash);
        Count++;
        Bytes += item.SizeBytes + ItemOverhead;
        _leased.Move(null, item);
        return null;
    }

    /// <summary>Removes and returns the item with a key. Returns null if there is none.</summary>
    public StoredItem? Remove(ReadOnlySpan<byte> key)
    {
        var number = PageOf(key);
        var at = PlaceOf(number, key);
        if (at < 0)
            return null;
        var item = _pages[number].Items[at];
        Own(number).RemoveAt(at);
        Count--;
        Bytes -= item.SizeBytes + ItemOverhead;
        _leased.Move(item, null);
        Join(Math.Max(0, Math.Min(number, _used - 2)));
        return item;
    }

    public IEnumerable<StoredItem> From(ReadOnlySpan<byte> key)
    {
        var number = PageOf(key);
        var at = PlaceOf(number, key);
        return From(number, at < 0 ? ~at : at);
    }

    public IEnumerable<StoredItem> Peek(KeyRange keys, bool isBackwards) => this.In(keys, isBackwards);

    /// <summary>Returns the items before a key, the last one first. An empty key is after all items.</summary>
    public IEnumerable<StoredItem> Below(ReadOnlySpan<byte> key)
    {
        var number = key.IsEmpty ? _used - 1 : PageOf(key);
        var at = key.IsEmpty ? _pages[number].Count : PlaceOf(number, key);
        return Below(number, at < 0 ? ~at : at);
    }

    public IEnumerable<StoredItem> WithLease(long lease) => _leased.Of(lease);

    /// <summary>The number of items before a key, and the bytes of their keys and values.</summary>
    public (long Keys, long Bytes) Before(ReadOnlySpan<byte> key)
    {
        var number = PageOf(key);
        var at = PlaceOf(number, key);
        var (keys, bytes) = (at < 0 ? ~at : (long)at, 0L);
        foreach (var item in _pages[number].Items[..(int)keys])
            bytes += item.DataBytes;
        foreach (var page in _pages.AsSpan(0, number))
            (keys, bytes) = (keys + page.Count, bytes + page.DataBytes);
        return (keys, bytes);
    }

    private static ushort HashOf(ReadOnlySpan<byte> key) => (ushort)Crc32C.Of(key);

    private IEnumerable<StoredItem> From(int number, int at)
    {
        const int step = StoredItem.PrefetchItems;
        for (var read = 0; number < _used; number++, at = 0)
        {
            for (var page = _pages[number]; at < page.Count; at++)
            {
                // Most scans want only a few items.
                if (read++ >= step && at % step == 0)
                    _ = StoredItem.Prefetch(page.Items[at..Math.Min(at + step, page.Count)]);
                yield return page.Items[at];
            }
        }
    }

    private IEnumerable<StoredItem> Below(int number, int end)
    {
        for (; number >= 0; number--, end = PageItems)
        {
            for (var at = Math.Min(end, _pages[number].Count) - 1; at >= 0; at--)
                yield return _pages[number].Items[at];
        }
    }

    private int PageOf(ReadOnlySpan<byte> key) => PageStart.Find(_starts.AsSpan(0, _used), key);

    /// <summary>
    /// Returns the index of a key in a page. If the page does not have it, returns the complement of the index at which
    /// it belongs.
    /// </summary>
    private int PlaceOf(int number, ReadOnlySpan<byte> key)
    {
        var page = _pages[number];
        var (low, high) = (0, page.Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            var order = page.Items[middle].Key.SequenceCompareTo(key);
            if (order == 0)
                return middle;
            if (order < 0)
                low = middle + 1;
            else
                high = middle;
        }

        return ~low;
    }

    private Page Own(int number)
    {
        OwnList();
        if (_pages[number].Owner != _owner)
            _pages[number] = new Page(_owner, _pages[number]);
        return _pages[number];
    }

    private void OwnList(int room = 0)
    {
        if (_ownsList && _used + room <= _pages.Length)
            return;
        var length = room == 0 ? _pages.Length : Math.Max(_pages.Length, (_used + room) * 3 / 2);
        var (pages, starts) = (new Page[length], new PageStart[length]);
        Array.Copy(_pages, pages, _used);
        Array.Copy(_starts, starts, _used);
        (_pages, _starts, _ownsList) = (pages, starts, true);
    }

    /// <summary>Splits a full page for a new key. If keys arrive in order, this keeps the earlier pages full.</summary>
    private void Split(ReadOnlySpan<byte> key, ref int number, ref int at)
    {
        var keep = at == PageItems && number == _used - 1 ? PageItems : PageItems / 2;
        var next = new Page(_owner);
        Own(number).MoveFrom(keep, next);
        OwnList(room: 1);
        Array.Copy(_pages, number + 1, _pages, number + 2, _used - number - 1);
        Array.Copy(_starts, number + 1, _starts, number + 2, _used - number - 1);
        (_pages[number + 1], _starts[number + 1]) = (next, new PageStart(at == keep ? key : next.Items[0].Key));
        _used++;
        if (at >= keep)
            (number, at) = (number + 1, at - keep);
    }

    /// <summary>Merges a page with the next one if one is empty or both are small.</summary>
    private void Join(int number)
    {
        if (number + 1 >= _used)
            return;
        var (one, next) = (_pages[number], _pages[number + 1]);
        if (one.Count > 0 && next.Count > 0 && one.Count + next.Count > PageItems / 2)
            return;
        Own(number).Append(next);
        _used--;
        Array.Copy(_pages, number + 2, _pages, number + 1, _used - number - 1);
        Array.Copy(_starts, number + 2, _starts, number + 1, _used - number - 1);
        (_pages[_used], _starts[_used]) = (null!, default);
    }

    /// <summary>An array within a page. One of its own would cost one more miss of the processor's cache.</summary>
    [InlineArray(PageItems)]
    private struct Slots<T>
    {
        private T _first;
    }

    /// <param name="owner">The only owner that may write to the page.</param>
    private sealed class Page(object owner)
    {
        // The hashes of the keys. A search reads them, and not the keys, which are all over the memory.
        private Slots<ushort> _hashes;
        private Slots<StoredItem> _items;

        public Page(object owner, Page other)
            : this(owner) => Append(other);

        public object Owner => owner;

        public ReadOnlySpan<StoredItem> Items => _items[..Count];

        public int Count { get; private set; }

        /// <summary>The bytes of the keys and values.</summary>
        public long DataBytes { get; private set; }

        /// <summary>Returns the index of a key, or -1.</summary>
        public int Find(ReadOnlySpan<byte> key, ushort hash)
        {
            for (var at = 0; ; at++)
            {
                var next = _hashes[at..Count].IndexOf(hash);
                if (next < 0)
                    return -1;
                at += next;
                if (_items[at].Key.SequenceEqual(key))
                    return at;
            }
        }

        public void Insert(int at, StoredItem item, ushort hash)
        {
            CopyTo(this, from: at, to: at + 1);
            (_items[at], _hashes[at]) = (item, hash);
            Count++;
            DataBytes += item.DataBytes;
        }

        public void Replace(int at, StoredItem item)
        {
            DataBytes += item.DataBytes - _items[at].DataBytes;
            _items[at] = item;
        }

        public void RemoveAt(int at)
        {
            DataBytes -= _items[at].DataBytes;
            CopyTo(this, from: at + 1, to: at);
            _items[--Count] = null!;
        }

        public void Append(Page other)
        {
            other.CopyTo(this, from: 0, to: Count);
            Count += other.Count;
            DataBytes += other.DataBytes;
        }

        public void MoveFrom(int at, Page target)
        {
            CopyTo(target, from: at, to: 0);
            target.Count = Count - at;
            foreach (var item in target.Items)
                target.DataBytes += item.DataBytes;
            DataBytes -= target.DataBytes;
            _items[at..Count].Clear();
            Count = at;
        }

        /// <summary>Copies the items from an index to the end, with their hashes.</summary>
        private void CopyTo(Page target, int from, int to)
        {
            _items[from..Count].CopyTo(target._items[to..]);
            _hashes[from..Count].CopyTo(target._hashes[to..]);
        }
    }
}
