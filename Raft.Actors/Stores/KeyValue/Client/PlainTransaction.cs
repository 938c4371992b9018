namespace Raft.Actors.Store;

/// <summary>
/// Sorted and filtered reads in a transaction while a node of 0.1.0 is in the cluster: the store reads the whole
/// ranges, and the client does the rest. The locks of etcd's clients have such reads, and must work during an upgrade.
/// </summary>
internal static class PlainTransaction
{
    /// <summary>The transaction without orders and filters.</summary>
    public static Transaction Of(Transaction transaction) =>
        transaction with { Then = [.. transaction.Then.Select(Of)], Else = [.. transaction.Else.Select(Of)] };

    /// <summary>
    /// The results of a transaction from those of its plain form. Null if the store has cut a range, which it does
    /// below level 4 after 16 MiB.
    /// </summary>
    public static OperationResult[]? Results(
        Transaction transaction, bool succeeded, IReadOnlyList<OperationResult> plain)
    {
        OperationResult?[] results = [.. (succeeded ? transaction.Then : transaction.Else).Zip(plain, Result)];
        return results.Contains(null) ? null : [.. results.OfType<OperationResult>()];
    }

    private static Operation Of(Operation operation) => operation switch
    {
        Operation.Read { Range: { IsPlain: false } read } => new Operation.Read(new RangeRead(read.Keys)
        {
            Revision = read.Revision,
            KeysOnly = read.KeysOnly && read.SortBy != RangeOrder.Value,
            CountOnly = read.CountOnly,
        }),
        Operation.Nested nested => new Operation.Nested(Of(nested.Inner)),
        _ => operation,
    };

    private static OperationResult? Result(Operation operation, OperationResult plain)
    {
        if ((operation, plain) is (Operation.Nested nested, OperationResult.Nested inner))
            return Results(nested.Inner, inner.Succeeded, inner.Results) is { } all
                ? inner with { Results = all }
                : null;
        if ((operation, plain) is not (Operation.Read { Range: { IsPlain: false } read }, OperationResult.Read whole))
            return plain;
        var items = new RangeCollector(read);
        foreach (var item in read.IsBackwards ? whole.Range.Items.Reverse() : whole.Range.Items)
        {
            if (read.Wants(item.Created, item.Modified))
                items.Add(item);
        }

        return whole.Range.More ? null : new OperationResult.Read(items.Finish(whole.Range.Count));
    }
}
