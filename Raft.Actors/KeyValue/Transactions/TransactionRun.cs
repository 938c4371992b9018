namespace Raft.Actors.Store;

/// <summary>
/// Runs a transaction. First it evaluates all conditions and looks for an impossible operation; both see the store
/// before the transaction. So nothing must be taken back: no operation fails after the first write.
/// </summary>
internal sealed class TransactionRun(VersionedStore store, Moment at, long maxReadBytes, StoreLimits limits)
{
    private long _deletedBytes;

    /// <summary>Runs a transaction. Returns its result, or why it is impossible.</summary>
    public (StoreProblem? Problem, TransactionResult? Result) Run(Transaction transaction)
    {
        if (TransactionRules.ProblemOf(transaction) is { } invalid)
            return (invalid, null);
        var branch = Choose(transaction);
        return ProblemOf(branch) is { } problem
            ? (problem, null)
            : (null, new TransactionResult(branch.Succeeded, Run(branch), store.Revision));
    }

    /// <summary>By how many bytes a transaction would change each key that it writes.</summary>
    public static IEnumerable<KeyGrowth> GrowthOf(
        Transaction transaction, VersionedStore store, StoreLimits limits) =>
        TransactionRules.ProblemOf(transaction) is null && new TransactionRun(store, default, 0, limits) is var run
        && run.Choose(transaction) is var branch && run.ProblemOf(branch) is null
            ? GrowthOf(branch, store)
            : [];

    private static IEnumerable<KeyGrowth> GrowthOf(Branch branch, VersionedStore store) =>
        branch.Operations.SelectMany((operation, number) => operation switch
        {
            Operation.Put { KeepValue: false } put =>
                [new KeyGrowth(
                    put.Key, put.Key.Length + put.Value.Length - (store.Find(put.Key.Span)?.DataBytes ?? 0))],
            Operation.Delete delete =>
                store.In(delete.Keys)
                    .Select(item => new KeyGrowth(item.ToVersion(withValue: false).Key, -item.DataBytes)),
            Operation.Nested => GrowthOf(branch.Nested[number]!, store),
            _ => [],
        });

    // Every write of a client of etcd passes these methods on each node, so they have loops and no queries.
    private Branch Choose(Transaction transaction)
    {
        var succeeds = true;
        for (var i = 0; succeeds && i < transaction.If.Count; i++)
            succeeds = Holds(transaction.If[i]);
        var operations = succeeds ? transaction.Then : transaction.Else;
        var inner = new Branch?[operations.Count];
        for (var i = 0; i < inner.Length; i++)
            inner[i] = operations[i] is Operation.Nested nested ? Choose(nested.Inner) : null;
        return new Branch(succeeds, operations, inner);
    }

    private bool Holds(Condition condition)
    {
        var isEmpty = true;
        foreach (var item in store.In(condition.Keys))
        {
            if (!condition.Holds(item))
                return false;
            isEmpty = false;
        }

        return !isEmpty || condition.Holds(null);
    }

    private StoreProblem? ProblemOf(Branch branch)
    {
        StoreProblem? problem = null;
        for (var i = 0; problem is null && i < branch.Operations.Count; i++)
            problem = ProblemOf(branch.Operations[i], branch.Nested[i]);
        return problem;
    }

    private StoreProblem? ProblemOf(Operation operation, Branch? nested) => operation switch
    {
        Operation.Put put => ProblemOf(put),
        Operation.Read read => store.ProblemOf(read.Range.Revision, store.Compacted),
        Operation.Delete { Keys: { End: not null } keys }
            when (_deletedBytes += store.MemoryOf(keys)) > limits.DeletedBytes => StoreProblem.TooManyOperations,
        Operation.Nested => ProblemOf(nested!),
        _ => null,
    };

    private StoreProblem? ProblemOf(Operation.Put put) =>
        (put.KeepValue || put.KeepLease) && store.Find(put.Key.Span) is null ? StoreProblem.NoSuchKey
        : put.Lease != 0 && store.Leases.Find(put.Lease) is null ? StoreProblem.NoSuchLease
        : null;

    private OperationResult[] Run(Branch branch)
    {
        var results = new OperationResult[branch.Operations.Count];
        for (var i = 0; i < results.Length; i++)
            results[i] = Run(branch.Operations[i], branch.Nested[i]);
        return results;
    }

    private OperationResult Run(Operation operation, Branch? nested) => operation switch
    {
        Operation.Put put => Run(put),
        Operation.Delete delete => Run(delete),
        Operation.Read read => new OperationResult.Read(store.Read(read.Range, maxReadBytes)),
        _ => new OperationResult.Nested(nested!.Succeeded, Run(nested)),
    };

    private OperationResult.Put Run(Operation.Put put)
    {
        var before = store.Find(put.Key.Span);
        var value = put.KeepValue ? (ReadOnlyMemory<byte>?)null : put.Value;
        var lease = put.KeepLease ? before!.Lease
            : put.TimeToLiveMs > 0 ? store.Leases.Add(0, put.TimeToLiveMs, at, isOwn: true).Id
            : put.Lease;
        store.Put(
            StoredItem.After(before, put.Key, value, at.Index, at.Term, lease), at);
        return new OperationResult.Put(put.WithPrevious ? before?.ToVersion() : null);
    }

    private OperationResult.Delete Run(Operation.Delete delete)
    {
        StoredItem[] items = [.. store.In(delete.Keys)];
        foreach (var item in items)
            store.Delete(item.Key, at);
        return new OperationResult.Delete(
            items.Length, delete.WithPrevious ? [.. items.Select(item => item.ToVersion())] : []);
    }

    /// <summary>The operations that run.</summary>
    /// <param name="Succeeded">Whether the conditions held.</param>
    /// <param name="Operations">The operations.</param>
    /// <param name="Nested">For each operation: the branch of a nested transaction, or null.</param>
    private sealed record Branch(bool Succeeded, IReadOnlyList<Operation> Operations, Branch?[] Nested);
}

/// <summary>By how many bytes a command changes a key.</summary>
internal readonly record struct KeyGrowth(ReadOnlyMemory<byte> Key, long Bytes);
