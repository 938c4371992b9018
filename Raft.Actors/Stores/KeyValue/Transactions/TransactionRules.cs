namespace Raft.Actors.Store;

/// <summary>The rules that a transaction must follow in every state of the store.</summary>
internal static class TransactionRules
{
    private static readonly Comparer<ReadOnlyMemory<byte>> ByBytes =
        Comparer<ReadOnlyMemory<byte>>.Create((one, other) => one.Span.SequenceCompareTo(other.Span));

    /// <summary>Returns the problem with a transaction, or null.</summary>
    public static StoreProblem? ProblemOf(Transaction transaction) =>
        SizeProblem(transaction, Transaction.MaxOperations)
        ?? (WritesTwice(transaction.Then) || WritesTwice(transaction.Else) ? StoreProblem.DuplicateKey : null);

    // Most transactions have one operation, and only a nested one can write a key twice.
    private static bool WritesTwice(IReadOnlyList<Operation> operations) =>
        (operations.Count > 1 || (operations.Count == 1 && operations[0] is Operation.Nested))
        && WritesOf(operations) is null;

    private static StoreProblem? SizeProblem(Transaction transaction, int most)
    {
        var size = Math.Max(transaction.If.Count, Math.Max(transaction.Then.Count, transaction.Else.Count));
        if (size > most)
            return StoreProblem.TooManyOperations;
        if (transaction.If.Count > 0 && transaction.If.Any(condition => IsEmpty(condition.Keys)))
            return StoreProblem.InvalidRequest;
        return SizeProblem(transaction.Then, most - size) ?? SizeProblem(transaction.Else, most - size);
    }

    private static StoreProblem? SizeProblem(IReadOnlyList<Operation> operations, int left)
    {
        StoreProblem? problem = null;
        for (var i = 0; problem is null && i < operations.Count; i++)
            problem = operations[i] is Operation.Nested nested
                ? SizeProblem(nested.Inner, left)
                : ProblemOf(operations[i]);
        return problem;
    }

    private static StoreProblem? ProblemOf(Operation operation)
    {
        var isValid = operation switch
        {
            Operation.Put put => !put.Key.IsEmpty
                && (put.TimeToLiveMs == 0 || (put is { Lease: 0, KeepLease: false } && IsTimeToLive(put.TimeToLiveMs)))
                && !(put.KeepLease && put.Lease != 0) && !(put.KeepValue && !put.Value.IsEmpty),
            Operation.Delete delete => !IsEmpty(delete.Keys),
            Operation.Read read => !IsEmpty(read.Range.Keys) && read.Range.IsValid,
            _ => false,
        };
        return isValid ? null : StoreProblem.InvalidRequest;
    }

    /// <summary>Whether a time to live is possible.</summary>
    public static bool IsTimeToLive(long timeToLiveMs) =>
        timeToLiveMs is >= LeaseTable.MinTimeToLiveMs and <= LeaseTable.MaxTimeToLiveMs;

    private static bool IsEmpty(KeyRange keys) => keys is { End: null, Start.IsEmpty: true };

    /// <summary>
    /// The keys that some operations store and delete. Returns null if two of them write the same key. Two deletes may,
    /// and so may the two branches of a nested transaction, because only one of them runs.
    /// </summary>
    private static Writes? WritesOf(IReadOnlyList<Operation> operations)
    {
        var each = new List<Writes>();
        foreach (var operation in operations)
        {
            var writes = operation switch
            {
                Operation.Put put => new Writes([put.Key], []),
                Operation.Delete delete => new Writes([], [delete.Keys]),
                Operation.Nested { Inner: var inner } => WritesOf(inner.Then)?.Or(WritesOf(inner.Else)),
                _ => Writes.None,
            };
            if (writes is null)
                return null;
            if (writes != Writes.None)
                each.Add(writes);
        }

        var all = new Writes(
            [.. each.SelectMany(one => one.Puts).Order(ByBytes)], [.. each.SelectMany(one => one.Deletes)]);
        if (all.Distinct().Length < all.Puts.Length)
            return null;

        // A delete may have keys in common only with the puts of its own operation, which are of the other branch.
        return each.Any(one => one.Deletes.Any(keys => all.PutsIn(keys) > one.PutsIn(keys))) ? null : all;
    }

    /// <param name="Puts">The stored keys, in order.</param>
    /// <param name="Deletes">The deleted ranges.</param>
    private sealed record Writes(ReadOnlyMemory<byte>[] Puts, KeyRange[] Deletes)
    {
        public static readonly Writes None = new([], []);

        public Writes? Or(Writes? other)
        {
            if (other is null)
                return null;
            var both = new Writes([.. Puts.Concat(other.Puts).Order(ByBytes)], [.. Deletes, .. other.Deletes]);
            return both with { Puts = both.Distinct() };
        }

        public ReadOnlyMemory<byte>[] Distinct() =>
            [.. Puts.Where((key, at) => at == 0 || ByBytes.Compare(Puts[at - 1], key) != 0)];

        public int PutsIn(KeyRange keys) => keys.End is { } end
            ? Math.Max(0, (end.IsEmpty ? Puts.Length : Before(end)) - Before(keys.Start))
            : Array.BinarySearch(Puts, keys.Start, ByBytes) >= 0 ? 1 : 0;

        private int Before(ReadOnlyMemory<byte> key)
        {
            var at = Array.BinarySearch(Puts, key, ByBytes);
            return at < 0 ? ~at : at;
        }
    }
}
