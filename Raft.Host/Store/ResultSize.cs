using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>The memory that the result of a request needs until its client has read it.</summary>
internal static class ResultSize
{
    /// <summary>What an item needs besides its key and its value.</summary>
    public const int ItemBytes = 128;

    /// <summary>The most that a transaction can return.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="largestItem">The most bytes of one item.</param>
    public static long Worst(Transaction transaction, long largestItem) => Math.Min(
        StoreLimits.MaxResultBytes,
        Math.Max(Worst(transaction.Then, largestItem), Worst(transaction.Else, largestItem)));

    public static long Of(IReadOnlyList<OperationResult> results)
    {
        var bytes = 0L;
        for (var i = 0; i < results.Count; i++)
        {
            bytes += results[i] switch
            {
                OperationResult.Read read => read.Range.Items.Sum(Of),
                OperationResult.Put { Previous: { } previous } => Of(previous),
                OperationResult.Delete delete => delete.Previous.Sum(Of),
                OperationResult.Nested nested => Of(nested.Results),
                _ => 0,
            };
        }

        return bytes;
    }

    /// <summary>Whether a protocol must convert these items one after the other, and not all at once.</summary>
    public static bool IsLong(IReadOnlyList<KeyVersion> items) =>
        items is SpooledItems || (items.Count > 1 && items.Sum(Of) > 4 * MemoryBudget.SmallBytes);

    public static long Of(KeyVersion item) => item.Key.Length + item.Value.Length + ItemBytes;

    private static long Worst(IReadOnlyList<Operation> operations, long largestItem)
    {
        var bytes = 0L;
        for (var i = 0; i < operations.Count; i++)
        {
            bytes += operations[i] switch
            {
                Operation.Read { Range: { CountOnly: false } range } => Worst(range.Keys, range.Limit, largestItem),
                Operation.Put { WithPrevious: true } => largestItem,
                Operation.Delete { WithPrevious: true } delete => Worst(delete.Keys, 0, largestItem),
                Operation.Nested nested => Worst(nested.Inner, largestItem),
                _ => 0,
            };
        }

        return bytes;
    }

    private static long Worst(KeyRange keys, long limit, long largestItem) =>
        keys.End is null ? largestItem
        : limit is > 0 and < int.MaxValue ? limit * largestItem
        : StoreLimits.MaxResultBytes;
}
