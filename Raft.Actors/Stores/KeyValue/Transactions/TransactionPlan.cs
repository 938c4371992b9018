using Raft.Actors.Machines;

namespace Raft.Actors.Store;

/// <summary>
/// Works out a transaction without changing the store: its changes, its result, and what it costs. So a transaction
/// that is impossible or over its budget has nothing to take back, and a read needs no entry in the log. Conditions see
/// the store before the transaction; operations also see the changes before them.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="at">The command.</param>
/// <param name="limits">The limits of the log's level.</param>
/// <param name="budget">What the whole transaction may cost.</param>
/// <param name="oldest">The first revision that it can read.</param>
internal sealed class TransactionPlan(VersionedStore store, Moment at, StoreLimits limits, Budget budget, long oldest)
{
    // Below level 4 a read ends here, as if it had a limit.
    private const long CutBytes = 16 << 20;

    private PlannedLeases? _leases;
    private long _deletedBytes;

    /// <summary>The changes.</summary>
    public ChangeSet Changes { get; } = new();

    /// <summary>The result, without the revision.</summary>
    public ResultWriter Result { get; } = new();

    private PlannedLeases Leases => _leases ??= new PlannedLeases(store, at, limits);

    /// <summary>Plans a transaction. Returns why it is impossible, or null.</summary>
    public StoreProblem? Plan(Transaction transaction)
    {
        if (budget.Check(TransactionRules.ProblemOf(transaction)) && Choose(transaction) is var branch && Check(branch))
            Plan(branch);
        return budget.Problem;
    }

    /// <summary>
    /// By how many bytes a transaction changes its keys, as quotas estimate it below level 4: a key that two operations
    /// delete counts twice.
    /// </summary>
    public IEnumerable<KeyGrowth> Estimate(Transaction transaction) =>
        TransactionRules.ProblemOf(transaction) is null && Choose(transaction) is var branch && Check(branch)
            ? Estimate(branch)
            : [];

    private IEnumerable<KeyGrowth> Estimate(Branch branch) =>
        branch.Operations.SelectMany((operation, number) => operation switch
        {
            Operation.Put { KeepValue: false } put =>
                [KeyGrowth.OfPut(put.Key.Span, put.Value.Length, store.Find(put.Key.Span))],
            Operation.Delete delete => store.In(delete.Keys).Select(item => new KeyGrowth(item, null)),
            Operation.Nested => Estimate(branch.Nested![number]!),
            _ => [],
        });

    // Every write of a client of etcd passes these methods on each node, so they have loops and no queries.
    private Branch Choose(Transaction transaction)
    {
        var succeeds = true;
        for (var i = 0; succeeds && i < transaction.If.Count; i++)
            succeeds = budget.Problem is null && Holds(transaction.If[i]);
        var operations = succeeds ? transaction.Then : transaction.Else;
        Branch?[]? inner = null;
        for (var i = 0; i < operations.Count; i++)
        {
            if (operations[i] is Operation.Nested nested)
                (inner ??= new Branch?[operations.Count])[i] = Choose(nested.Inner);
        }

        return new Branch(succeeds, operations, inner);
    }

    private bool Holds(Condition condition)
    {
        var isEmpty = true;
        foreach (var item in store.In(condition.Keys))
        {
            if (!budget.Visit(1, item.DataBytes) || !condition.Holds(item))
                return false;
            isEmpty = false;
        }

        return !isEmpty || condition.Holds(null);
    }

    /// <summary>Looks for an impossible operation in the store before the transaction.</summary>
    private bool Check(Branch branch)
    {
        for (var i = 0; budget.Problem is null && i < branch.Operations.Count; i++)
            Check(branch.Operations[i], branch.Nested?[i]);
        return budget.Problem is null;
    }

    private bool Check(Operation operation, Branch? nested) => operation switch
    {
        Operation.Put put =>
            budget.Check(!(put.KeepValue || put.KeepLease) || Find(put.Key) is not null, StoreProblem.NoSuchKey)
            && budget.Check(put.Lease == 0 || store.Leases.Find(put.Lease) is not null, StoreProblem.NoSuchLease),
        Operation.Read { Range.Revision: var revision } => budget.Check(ProblemOf(revision)),
        // The size of a range is known before its items are loaded.
        Operation.Delete { Keys: { End: not null } keys } => budget.Visit(Budget.KeysOfACount, 0) && budget.Check(
            (_deletedBytes += store.MemoryOf(keys)) <= limits.DeletedBytes, StoreProblem.TooManyOperations),
        Operation.Nested => Check(nested!),
        _ => true,
    };

    // Until the history begins, a node can have the revision of an old snapshot, and no command may depend on it.
    private StoreProblem? ProblemOf(long revision) => store.HasHistory || at == Moment.OfQuery
        ? store.ProblemOf(revision, oldest)
        : revision < at.Index ? null : StoreProblem.FutureRevision;

    private StoredItem? Find(ReadOnlyMemory<byte> key)
    {
        var item = store.Find(key.Span);
        budget.Visit(1, item?.DataBytes ?? 0);
        return item;
    }

    private void Plan(Branch branch)
    {
        Result.Begin(branch.Succeeded, branch.Operations.Count);
        for (var i = 0; budget.AllowsResult(Result.Bytes) && i < branch.Operations.Count; i++)
        {
            switch (branch.Operations[i])
            {
                case Operation.Put put: Plan(put); break;
                case Operation.Delete delete: Plan(delete); break;
                case Operation.Read read: Plan(read.Range); break;
                default: Plan(branch.Nested![i]!); break;
            }

            Changes.FitIntoMemory();
        }
    }

    // No other operation writes the key, so the store has its item.
    private void Plan(Operation.Put put)
    {
        var before = Find(put.Key);
        if (before is null && put.Key.Length > StoreLimits.MaxCommonPrefixBytes && limits.HasBudget)
            CheckPrefix(put.Key[..StoreLimits.MaxCommonPrefixBytes]);
        var value = put.KeepValue ? (ReadOnlyMemory<byte>?)null : put.Value;
        var lease = put.KeepLease ? before!.Lease : put.TimeToLiveMs > 0 ? Leases.NewId() : put.Lease;
        Add(new(before, StoredItem.After(before, put.Key, value, at.Index, at.Term, lease), put.TimeToLiveMs));
        Result.Put(put.WithPrevious ? before?.ToVersion() : null);
    }

    private void CheckPrefix(ReadOnlyMemory<byte> prefix)
    {
        var longer = KeyRange.Prefix(prefix).After(prefix);
        foreach (var (visited, item) in Changes.Over(store.Scan(longer, 0, false), longer, false))
        {
            if (!budget.Visit(1, visited.DataBytes) || !budget.Check(item is null, StoreProblem.CommonPrefixTooLong))
                return;
        }
    }

    private void Plan(Operation.Delete delete)
    {
        var (first, previousBytes) = (Changes.All.Length, Result.Bytes);
        foreach (var (visited, item) in Changes.Over(store.Scan(delete.Keys, 0, false), delete.Keys, false))
        {
            previousBytes += delete.WithPrevious ? item?.DataBytes ?? 0 : 0;
            if (!budget.Visit(item is null ? 1 : 0, visited.DataBytes) || !budget.AllowsResult(previousBytes))
                return;
            if (item is not null)
                Add(new(item, null));
        }

        Changes.EmptiedFrom(first);
        Result.Delete(Changes.All[first..], delete.WithPrevious);
    }

    private void Add(ChangeSet.Planned change)
    {
        Changes.Add(change);
        budget.AllowsChanges(Changes.MemoryBytes);
        if (change.Before is { Lease: not 0 } || change.After is { Lease: not 0 })
            budget.Check(Leases.Add(change));
    }

    private void Plan(RangeRead read)
    {
        if (Result.IsBeyondAnyNode || !budget.Visit(store.CostOf(read.Revision), 0))
            return;
        var seesChanges = read.Revision == 0 || read.Revision >= at.Index;
        var items = new RangeCollector(read);
        var count = read.CountOnly && read.Keys.End is not null ? null : Collect(read, seesChanges, items);
        if (count is null && budget.Visit(Budget.KeysOfACount, 0))
            count = store.CountOf(read.Keys, read.Revision) + (seesChanges ? Changes.MoreKeysIn(read.Keys) : 0);
        if (budget.Problem is null)
            Result.Read(items.Finish(count!.Value));
    }

    /// <summary>Collects the items of a read. Returns the number of keys if it has visited all.</summary>
    private long? Collect(RangeRead read, bool seesChanges, RangeCollector items)
    {
        var keys = store.Scan(read.Keys, read.Revision, read.IsBackwards);
        var (count, bytes) = (0L, 0L);
        foreach (var (visited, item) in seesChanges ? Changes.Over(keys, read.Keys, read.IsBackwards) : keys)
        {
            if (!budget.Visit(1, visited.DataBytes))
                return null;
            if (item is null)
                continue;
            count++;
            if (read.CountOnly)
                continue;
            bytes += read.KeysOnly ? item.Key.Length : item.SizeBytes;
            var isLarge = bytes > CutBytes && items.Count > 0 && items.Count != read.Limit && read.IsPlain;
            if (isLarge && !limits.HasBudget)
                items.More = true;
            else
                items.Add(item);
            if (items.IsComplete || !budget.AllowsResult(Result.Bytes + items.Bytes))
                return null;
        }

        return count;
    }

    /// <summary>The operations that run.</summary>
    /// <param name="Succeeded">Whether the conditions held.</param>
    /// <param name="Operations">The operations.</param>
    /// <param name="Nested">For each operation: the branch of a nested transaction. Null if there is none.</param>
    private sealed record Branch(bool Succeeded, IReadOnlyList<Operation> Operations, Branch?[]? Nested);
}
