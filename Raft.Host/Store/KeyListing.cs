using System.Text;
using System.Text.Unicode;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>A page of the keys that are texts.</summary>
/// <param name="Items">The items, in order.</param>
/// <param name="More">Whether there may be more.</param>
/// <param name="Omitted">How many keys among them are not UTF-8. Each such key counts on one page.</param>
/// <param name="Revision">The revision that was read, if the request has one.</param>
internal sealed record KeyPage(IReadOnlyList<KeyValueItem> Items, bool More, long Omitted, long? Revision);

/// <summary>Reads one page of the keys that a client may read, and no others.</summary>
/// <param name="store">The store.</param>
/// <param name="access">The client's rights.</param>
/// <param name="revision">The revision to read, 0 for the present one; or null.</param>
/// <param name="mayHaveBinaryKeys">Whether the store may have keys that are not UTF-8.</param>
/// <param name="freshness">The consistency of the response.</param>
/// <param name="timeout">The time limit of each read.</param>
internal sealed class KeyListing(
    IServedStore store, Access access, long? revision, bool mayHaveBinaryKeys, Freshness freshness, TimeSpan timeout)
{
    private readonly List<KeyValueItem> _items = [];
    private long? _revision = revision;

    // The next page begins after the last item, so it counts the omitted keys after that item.
    private long _omitted, _omittedAfterLast;

    /// <summary>
    /// If a client may read only parts of the prefix, the page ends at the end of a part: <c>More</c> then means that
    /// there may be others.
    /// </summary>
    public async Task<KeyPage> Read(KeyValueQuery.List page, CancellationToken cancel)
    {
        var parts = access.Readable(page.Prefix);
        for (var at = 0; at < parts.Count; at++)
        {
            var part = page with { Prefix = parts[at] };
            if (string.CompareOrdinal(page.After, part.Prefix) > 0
                && !page.After.StartsWith(part.Prefix, StringComparison.Ordinal))
                continue;                           // earlier pages had all of it
            var isMore = await (_revision is null && !mayHaveBinaryKeys
                ? ReadTexts(part, cancel)
                : ReadRange(part, cancel));
            if (_items.Count > 0)
                return Page(isMore || at + 1 < parts.Count);
        }

        return Page(isMore: false);
    }

    private KeyPage Page(bool isMore) => new(_items, isMore, _omitted + (isMore ? 0 : _omittedAfterLast), _revision);

    /// <summary>Reads until a page has readable items, with the query that nodes of every version know.</summary>
    private async Task<bool> ReadTexts(KeyValueQuery.List page, CancellationToken cancel)
    {
        while (true)
        {
            var reply = await store.List(page, freshness, timeout, cancel);
            var listed = reply as KeyValueReply.Listed ?? throw RefusalException.Of(reply);
            _items.AddRange(listed.Items.Where(item => access.May(Right.Read, item.Key)));
            if (_items.Count > 0 || !listed.More || listed.Items.Count == 0)
                return listed.More;
            page = page with { After = listed.Items[^1].Key };
        }
    }

    private async Task<bool> ReadRange(KeyValueQuery.List page, CancellationToken cancel)
    {
        var (keys, after) = (KeyRange.Prefix(page.Prefix), Encoding.UTF8.GetBytes(page.After));
        if (after.Length > 0 && keys.Start.Span.SequenceCompareTo(after) <= 0)
            keys = keys.After(after);
        while (true)
        {
            var reply = await store.ReadPage(
                new RangeRead(keys) { Limit = page.Limit, Revision = _revision ?? 0 }, freshness, timeout, cancel);
            var (found, now) = reply as KeyValueReply.Ranged ?? throw RefusalException.Of(reply);
            _revision = _revision == 0 ? now : _revision;
            foreach (var item in found.Items.Where(item => access.May(Right.Read, KeyRange.Of(item.Key))))
                Add(item);
            if (_items.Count > 0 || !found.More || found.Items.Count == 0)
                return found.More;
            keys = keys.After(found.Items[^1].Key);
        }
    }

    private void Add(KeyVersion item)
    {
        if (!Utf8.IsValid(item.Key.Span))
        {
            _omittedAfterLast++;
            return;
        }

        _items.Add(KeyValueItem.Of(item));
        (_omitted, _omittedAfterLast) = (_omitted + _omittedAfterLast, 0);
    }
}
