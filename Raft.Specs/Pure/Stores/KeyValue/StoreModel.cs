using System.Text;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>
/// The store in its simplest form: it has a copy of all items for each revision, and runs a transaction on a copy that
/// it drops if an operation is impossible. A text has one character for each byte, so texts have the order of bytes.
/// </summary>
internal sealed class StoreModel
{
    private const long MaxAgeMs = 10 * 60_000;

    private readonly SortedDictionary<long, (long ClockMs, SortedDictionary<string, Item> Items)> _past = [];
    private SortedDictionary<long, Held> _leases = [];
    private long _term;

    public SortedDictionary<string, Item> Now { get; private set; } = new(StringComparer.Ordinal);

    public long Revision { get; private set; }

    public long Compacted { get; private set; }

    public IEnumerable<long> Leases => _leases.Keys;

    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.Latin1.GetString(bytes.Span);

    /// <summary>A command begins.</summary>
    public void Begin(Moment at, int level = StoreLimits.SinceLevel)
    {
        foreach (var (id, lease) in at.Term == _term ? [] : _leases.ToList())
        {
            var leastMs = level < StoreLimits.SinceLevel ? lease.TimeToLiveMs : Math.Min(lease.TimeToLiveMs, 5000);
            _leases[id] = lease with { EndMs = Math.Max(lease.EndMs, at.ClockMs + leastMs) };
        }

        _term = at.Term;
        if (Revision != 0 && at.Index >> 40 == Revision >> 40)
            return;
        _past.Clear();
        (Revision, Compacted) = (at.Index, at.Index);
        _past[at.Index - 1] = (at.ClockMs, Now);
    }

    /// <summary>A command ends: leases without their key end, and old revisions are dropped.</summary>
    public void End(Moment at, int level = StoreLimits.SinceLevel)
    {
        var used = Now.Values.Select(item => item.Lease).ToHashSet();
        foreach (var (id, _) in _leases.Where(lease => lease.Value.IsOwn && !used.Contains(lease.Key)).ToList())
            _leases.Remove(id);
        foreach (var (revision, (clockMs, _)) in level < StoreLimits.LevelOfMarks ? _past : [])
        {
            if (revision >= Compacted && revision != Revision && clockMs < at.ClockMs - MaxAgeMs)
                Compacted = revision + 1;
        }
    }

    /// <summary>The items at a revision.</summary>
    public SortedDictionary<string, Item> At(long revision) =>
        revision == 0 ? Now : _past.Last(past => past.Key <= revision).Value.Items;

    /// <summary>The revisions that changed something, with the items before and after them.</summary>
    public IEnumerable<(long Revision, SortedDictionary<string, Item> Before, SortedDictionary<string, Item> After)>
        Steps(long after) => _past.Zip(_past.Skip(1))
            .Where(pair => pair.Second.Key > after)
            .Select(pair => (pair.Second.Key, pair.First.Value.Items, pair.Second.Value.Items));

    public void Store(SortedDictionary<string, Item> items, Moment at)
    {
        if (items.SequenceEqual(Now))
            return;
        (Now, Revision) = (items, at.Index);
        _past[at.Index] = (at.ClockMs, items);
    }

    public SortedDictionary<string, Item> Copy() => new(Now, StringComparer.Ordinal);

    public StoreProblem? Compact(long revision)
    {
        if (revision > Revision)
            return StoreProblem.FutureRevision;
        if (revision <= Compacted)
            return StoreProblem.Compacted;
        Compacted = revision;
        return null;
    }

    public bool Grant(long id, long timeToLiveMs, Moment at, bool isOwn = false) =>
        _leases.TryAdd(id, new Held(timeToLiveMs, at.ClockMs + timeToLiveMs, isOwn));

    public long Renew(long id, Moment at)
    {
        if (!_leases.TryGetValue(id, out var lease))
            return 0;
        _leases[id] = lease with { EndMs = at.ClockMs + lease.TimeToLiveMs };
        return lease.TimeToLiveMs;
    }

    public bool Revoke(Func<long, bool> isEnded, Moment at)
    {
        var ended = _leases.Keys.Where(isEnded).ToHashSet();
        var items = Copy();
        foreach (var (key, _) in Now.Where(item => ended.Contains(item.Value.Lease)))
            items.Remove(key);
        Store(items, at);
        foreach (var id in ended)
            _leases.Remove(id);
        return ended.Count > 0;
    }

    public bool IsOver(long id, Moment at) => _leases[id].EndMs <= at.ClockMs;

    /// <summary>Runs a transaction, or returns null if it is impossible.</summary>
    public (bool Succeeded, string Results)? Run(Transaction transaction, Moment at)
    {
        var (items, leases) = (Copy(), _leases);
        _leases = new SortedDictionary<long, Held>(leases);
        if (Run(transaction, items, at) is not { } done)
        {
            _leases = leases;
            return null;
        }

        Store(items, at);
        return done;
    }

    /// <summary>Whether two operations that can both run write the same key.</summary>
    public static bool WritesTwice(IReadOnlyList<Operation> operations)
    {
        var writes = Writes(operations, "").ToList();
        return writes.Any(one => one.Operation is Operation.Put put && writes.Any(
            other => other != one && !AreExclusive(one.Path, other.Path) && (other.Operation switch
            {
                Operation.Put same => Text(same.Key) == Text(put.Key),
                Operation.Delete delete => delete.Keys.Contains(put.Key.Span),
                _ => false,
            })));
    }

    private static IEnumerable<(string Path, Operation Operation)> Writes(
        IReadOnlyList<Operation> operations, string path) => operations.SelectMany((operation, at) =>
            operation is Operation.Nested { Inner: var inner }
                ? Writes(inner.Then, $"{path}{at}+").Concat(Writes(inner.Else, $"{path}{at}-"))
                : [($"{path}{at} ", operation)]);

    // They are in the two branches of the same transaction.
    private static bool AreExclusive(string one, string other)
    {
        var same = one.Zip(other).TakeWhile(pair => pair.First == pair.Second).Count();
        return (one[same], other[same]) is ('+', '-') or ('-', '+');
    }

    private (bool Succeeded, string Results)? Run(
        Transaction transaction, SortedDictionary<string, Item> items, Moment at)
    {
        var succeeded = transaction.If.All(Holds);
        var results = new StringBuilder();
        foreach (var operation in succeeded ? transaction.Then : transaction.Else)
        {
            if (Run(operation, items, at) is not { } result)
                return null;
            results.Append(result).Append(';');
        }

        return (succeeded, results.ToString());
    }

    private string? Run(Operation operation, SortedDictionary<string, Item> items, Moment at)
    {
        switch (operation)
        {
            case Operation.Read { Range: var read }:
                if (read.Revision > Revision
                    || (read.Revision < Compacted && read.Revision != 0 && read.Revision != Revision))
                    return null;
                return Show(read, read.Revision == 0 ? items : At(read.Revision));
            case Operation.Put put:
                return Put(put, items, at);
            case Operation.Delete delete:
                var deleted = items.Where(item => delete.Keys.Contains(Encoding.Latin1.GetBytes(item.Key))).ToList();
                deleted.ForEach(item => items.Remove(item.Key));
                return $"{deleted.Count}:{(delete.WithPrevious ? string.Join(',', deleted.Select(i => i.Value)) : "")}";
            case Operation.Nested nested:
                return Run(nested.Inner, items, at) is { } inner ? $"{inner.Succeeded}({inner.Results})" : null;
            default:
                throw new InvalidOperationException();
        }
    }

    private string? Put(Operation.Put put, SortedDictionary<string, Item> items, Moment at)
    {
        var key = Text(put.Key);
        var before = items.GetValueOrDefault(key);
        if ((before is null && (put.KeepValue || put.KeepLease)) || (put.Lease != 0 && !_leases.ContainsKey(put.Lease)))
            return null;
        var lease = put.KeepLease ? before!.Lease : put.Lease;
        if (put.TimeToLiveMs > 0)
        {
            for (lease = at.Index * 128; !Grant(lease, put.TimeToLiveMs, at, isOwn: true);)
                lease++;
        }

        items[key] = new Item(
            key, put.KeepValue ? before!.Value : Text(put.Value), before?.Created ?? at.Index, at.Index, at.Term,
            (before?.Version ?? 0) + 1, lease);
        return put.WithPrevious ? $"{before}" : "";
    }

    private bool Holds(Condition condition)
    {
        var items = Now.Values.Where(item => condition.Keys.Contains(Encoding.Latin1.GetBytes(item.Key))).ToList();
        return items.Count == 0 ? Holds(condition, null) : items.All(item => Holds(condition, item));
    }

    private static bool Holds(Condition condition, Item? item)
    {
        var order = condition.Target switch
        {
            ConditionTarget.Value =>
                item is null ? null : (int?)string.CompareOrdinal(item.Value, Text(condition.Value)),
            ConditionTarget.Version => (item?.Version ?? 0).CompareTo(condition.Number),
            ConditionTarget.Created => (item?.Created ?? 0).CompareTo(condition.Number),
            ConditionTarget.Modified => (item?.Modified ?? 0).CompareTo(condition.Number),
            _ => (item?.Lease ?? 0).CompareTo(condition.Number),
        };
        return order is not null && condition.Order switch
        {
            ConditionOrder.Equal => order == 0,
            ConditionOrder.NotEqual => order != 0,
            ConditionOrder.Less => order < 0,
            _ => order > 0,
        };
    }

    /// <summary>The result of a read as text.</summary>
    public static string Show(RangeRead read, SortedDictionary<string, Item> items)
    {
        var all = items.Values.Where(item => read.Keys.Contains(Encoding.Latin1.GetBytes(item.Key))).ToList();
        var wanted = all.Where(item => !read.CountOnly
            && item.Modified >= read.MinModified && (read.MaxModified == 0 || item.Modified <= read.MaxModified)
            && item.Created >= read.MinCreated && (read.MaxCreated == 0 || item.Created <= read.MaxCreated)).ToList();
        var sorted = read.Descending
            ? wanted.OrderByDescending(Rank, StringComparer.Ordinal)
            : wanted.OrderBy(Rank, StringComparer.Ordinal);
        var page = sorted.Take(read.Limit == 0 ? all.Count : (int)read.Limit).ToList();
        var shown = page.Select(item => read.KeysOnly ? item with { Value = "" } : item);
        return $"{all.Count}/{page.Count < wanted.Count}:{string.Join(',', shown)}";

        string Rank(Item item) => read.SortBy switch
        {
            RangeOrder.Key => item.Key,
            RangeOrder.Version => $"{item.Version:D20}",
            RangeOrder.Created => $"{item.Created:D20}",
            RangeOrder.Modified => $"{item.Modified:D20}",
            _ => item.Value,
        };
    }

    /// <summary>The results of the store in the same form.</summary>
    public static string Show(IEnumerable<OperationResult> results) => string.Concat(results.Select(result =>
        result switch
        {
            OperationResult.Read read => Show(read.Range),
            OperationResult.Put put => put.Previous is { } previous ? $"{ItemOf(previous)}" : "",
            OperationResult.Delete delete => $"{delete.Count}:{string.Join(',', delete.Previous.Select(ItemOf))}",
            OperationResult.Nested nested => $"{nested.Succeeded}({Show(nested.Results)})",
            _ => "",
        } + ";"));

    public static string Show(RangeResult range) =>
        $"{range.Count}/{range.More}:{string.Join(',', range.Items.Select(ItemOf))}";

    public static Item ItemOf(KeyVersion item) =>
        new(Text(item.Key), Text(item.Value), item.Created, item.Modified, item.Term, item.Version, item.Lease);

    public sealed record Item(
        string Key, string Value, long Created, long Modified, long Term, long Version, long Lease);

    private readonly record struct Held(long TimeToLiveMs, long EndMs, bool IsOwn);
}
