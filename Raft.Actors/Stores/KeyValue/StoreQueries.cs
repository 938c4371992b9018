using System.Text;
using System.Text.Unicode;
using Raft.Actors.Machines;

namespace Raft.Actors.Store;

/// <summary>
/// Answers the queries of a store. The node's thread runs them, so a read of a range is one page with a
/// <see cref="Budget"/>: the client asks for the next one.
/// </summary>
internal readonly struct StoreQueries(VersionedStore store)
{
    public ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> bytes)
    {
        var query = KeyValueCodec.DecodeQuery(bytes, out var problem);
        if (query is KeyValueQuery.Get get && store.Find(Encoding.UTF8.GetBytes(get.Key)) is { } item)
            return KeyValueCodec.EncodeFound(item);
        return KeyValueCodec.Encode(query switch
        {
            KeyValueQuery.Get => KeyValueAnswer.Missing.Instance,
            KeyValueQuery.List list => List(list),
            KeyValueQuery.Range range => (KeyValueAnswer?)Refuse(range.Read) ?? Range(range.Read),
            KeyValueQuery.Page page => (KeyValueAnswer?)Refuse(page.Read) ?? Page(page, needsItem: false),
            KeyValueQuery.PinnedPage page => Pinned(page),
            KeyValueQuery.Unpin unpin => Unpin(unpin.Read),
            KeyValueQuery.Transact read => Transact(read.Transaction),
            KeyValueQuery.LeaseTime lease => LeaseOf(lease.Id, lease.WithKeys) switch
            {
                KeyValueAnswer.Leased found =>
                    new KeyValueAnswer.LeaseTime(found, store.Leases.ClockMs, store.Leases.Term.Term, store.Revision),
                var refused => refused,
            },
            KeyValueQuery.Leases => new KeyValueAnswer.Leases(store.Leases.Ids),
            _ => new KeyValueAnswer.Unreadable(problem),
        });
    }

    private KeyValueAnswer.Rejected? Refuse(RangeRead read) =>
        store.ProblemOf(read.Revision, store.OldestReadable) is { } problem ? Rejected(problem) : null;

    private KeyValueAnswer.Rejected Rejected(StoreProblem problem) =>
        new(problem, problem == StoreProblem.Compacted ? store.OldestReadable : store.Revision);

    /// <summary>A page for a caller that goes on after the last item.</summary>
    private KeyValueAnswer.Ranged Range(RangeRead read)
    {
        var page = Page(new KeyValueQuery.Page(read, WithCount: true), needsItem: true);
        return new(page.Result with { More = page.Result.More || !page.Last.IsEmpty }, page.Revision);
    }

    private KeyValueAnswer Pinned(KeyValueQuery.PinnedPage query)
    {
        var (read, id, keys) = (query.Wanted.Read, query.Pin.Read, query.Pin.Keys ?? query.Wanted.Read.Keys);
        var revision = query.Pin.Revision == 0 ? store.Revision : query.Pin.Revision;
        var pin = store.Pins.Find(id, revision, keys);
        var source = store.Pins.Find(id, read.Revision, read.Keys);
        if (source is null && Refuse(read) is { } refused)
            return refused;
        var page = Page(query.Wanted, needsItem: false, query.Bytes, source);
        // Release only the keys of earlier pages. The client asks for this page again if its answer gets lost.
        pin?.Narrow(keys);
        if (query.Pin.Keys is null && page.Last.IsEmpty)
            store.Pins.Release(id);
        else if (pin is not null || store.ProblemOf(revision, store.OldestReadable) is null)
            store.Pins.Keep(pin ?? new ReadPin(id, revision, keys));
        return page;
    }

    private KeyValueAnswer.Done Unpin(long read)
    {
        store.Pins.Release(read);
        return new KeyValueAnswer.Done(store.Revision);
    }

    private KeyValueAnswer.Paged Page(
        KeyValueQuery.Page query, bool needsItem, long mostBytes = Budget.PageBytes, ReadPin? pin = null)
    {
        if (query is { Unless: null, Read: { Keys.End: null, Revision: 0, IsPlain: true, CountOnly: false } })
            return PageOfOne(query.Read);
        var (read, budget, items) = (query.Read, Budget.OfPage(mostBytes), new RangeCollector(query.Read));
        var isWhole = !read.CountOnly || read.Keys.End is null;
        var (count, keys, bytes) = (0L, 0L, 0L);
        StoredItem? previous = null, last = null;
        var scan = !isWhole ? []
            : pin is null ? store.Scan(read.Keys, read.Revision, read.IsBackwards)
            : store.Scan(read.Keys, pin, read.IsBackwards);
        foreach (var key in scan)
        {
            var visited = key.Visited;
            var fits = budget.Visit(1, visited.DataBytes)
                && budget.AllowsResult(items.Bytes + (read.KeysOnly ? visited.Key.Length : key.Seen?.DataBytes ?? 0));
            if (!fits && previous is not null && (!needsItem || (items.Count > 0 && key.Seen is not null)))
            {
                (last, isWhole) = (previous, false);
                break;
            }

            (previous, keys, bytes) = (visited, keys + 1, bytes + visited.DataBytes);
            var item = key.Seen?.Load();
            count += item is null ? 0 : 1;
            if (item is not null && !read.CountOnly && query.Unless?.Holds(item) != true)
                items.Add(item);
            // One key that violates a condition is enough.
            if (!items.IsComplete && (query.Unless is null || items.Count == 0))
                continue;
            isWhole = false;
            break;
        }

        if (query.WithCount && !isWhole)
        {
            count = pin is null ? store.CountOf(read.Keys, read.Revision) : store.CountOf(read.Keys, pin);
            keys += Budget.KeysOfACount;
        }

        return new KeyValueAnswer.Paged(
            items.Finish(count), last?.Key.ToArray(), keys, bytes, store.Revision, store.Leases.Term.Term);
    }

    /// <summary>The most frequent read, that of one present key, needs no scan.</summary>
    private KeyValueAnswer.Paged PageOfOne(RangeRead read)
    {
        var item = store.Find(read.Keys.Start.Span);
        KeyVersion[] items = item is null ? [] : [item.ToVersion(!read.KeysOnly)];
        return new KeyValueAnswer.Paged(
            new RangeResult(items, items.Length, More: false), default, items.Length, item?.DataBytes ?? 0,
            store.Revision, store.Leases.Term.Term);
    }

    private KeyValueAnswer Transact(Transaction transaction)
    {
        var plan = new TransactionPlan(
            store, Moment.OfQuery, StoreLimits.Present, Budget.OfPage(), store.OldestReadable);
        return (transaction.HasWrites ? StoreProblem.InvalidRequest : plan.Plan(transaction)) is { } problem
            ? Rejected(problem)
            : new KeyValueAnswer.Transacted(plan.Result.Finish(store.Revision), store.Leases.Term.Term);
    }

    private KeyValueAnswer LeaseOf(long id, bool withKeys)
    {
        if (store.Leases.Find(id) is not { } lease)
            return new KeyValueAnswer.Leased(id, 0, 0, []);
        var (keys, bytes) = (new List<ReadOnlyMemory<byte>>(), 0L);
        foreach (var item in withKeys ? store.WithLease(id) : [])
        {
            if ((bytes += item.Key.Length) > StoreLimits.MaxResultBytes)
                return Rejected(StoreProblem.ResultTooLarge);
            keys.Add(item.Key.ToArray());
        }

        keys.Sort(static (one, other) => one.Span.SequenceCompareTo(other.Span));
        return new KeyValueAnswer.Leased(
            id, lease.TimeToLiveMs, Math.Max(0, store.Leases.EndMs(lease) - store.Leases.ClockMs), keys);
    }

    private KeyValueAnswer.Listed List(KeyValueQuery.List query)
    {
        var (prefix, after) = (Encoding.UTF8.GetBytes(query.Prefix), Encoding.UTF8.GetBytes(query.After));
        var isFirst = after.Length == 0 || store.CompareListed(after, prefix) < 0;
        var page = new List<KeyValueItem>();
        var bytes = 0;
        foreach (var item in store.Listed(isFirst ? prefix : after))
        {
            var key = item.Key;
            if (!isFirst && key.SequenceEqual(after))
                continue;
            if (!key.StartsWith(prefix))
                break;
            if (store.HasHistory && !Utf8.IsValid(key))
                continue;                               // only transactions have keys that are not texts
            bytes += item.SizeBytes;
            if (page.Count > 0 && (page.Count >= query.Limit || bytes > KeyValueMachine.MaxListBytes))
                return new KeyValueAnswer.Listed(page, More: true);
            page.Add(KeyValueItem.Of(item));
        }

        return new KeyValueAnswer.Listed(page, More: false);
    }
}
