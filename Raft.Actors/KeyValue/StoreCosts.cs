using Raft.Actors.Machines;
using Raft.Actors.Memory;

namespace Raft.Actors.Store;

/// <summary>What the commands of the store add to its memory. A put of a few bytes adds many more.</summary>
internal static class StoreCosts
{
    private const int FewKeys = 8;

    public static CommandCost Of(ReadOnlyMemory<byte> command) => !KeyValueCodec.IsLater(command)
        ? new CommandCost(ItemPages.ItemOverhead, 0)
        : KeyValueCodec.DecodeCommand(command, out _) switch
        {
            KeyValueCommand.Execute run => Of(run.Transaction),
            KeyValueCommand.Grant => new CommandCost(0, LeaseTable.BytesOfLease),
            _ => default,
        };

    /// <summary>Whether a command is a transaction that gives a TTL only to keys that have one.</summary>
    public static bool OnlyReplacesLeases(ReadOnlyMemory<byte> command, VersionedStore store) =>
        TransactionOf(command) is { } transaction && AllOf(transaction).All(one =>
            one is not Operation.Put { TimeToLiveMs: > 0 } put || store.Scan(KeyRange.Of(put.Key), 0, false)
                .Any(found => store.Leases.Find(found.Visited.Lease) is { IsOwn: true }));

    /// <summary>
    /// Whether a branch of a command would replace or delete more than a small heap can hold. The store's own limit is
    /// the same on all nodes, so it cannot protect such a heap.
    /// </summary>
    public static bool ChangesMoreThan(long bytes, ReadOnlyMemory<byte> command, VersionedStore store)
    {
        if (bytes >= StoreLimits.MaxChangedBytes || store.Bytes + (store.Count * ItemPages.ItemOverhead) <= bytes
            || TransactionOf(command) is not { } transaction)
            return false;
        // A few single keys are not worth a look at the disk.
        return AllOf(transaction).Where((one, n) => n >= FewKeys || one is Operation.Delete { Keys.End: not null }).Any()
            && Changed(transaction) > bytes;

        long Changed(Transaction some) => Math.Max(some.Then.Sum(ChangedBy), some.Else.Sum(ChangedBy));

        long ChangedBy(Operation operation) => operation switch
        {
            Operation.Put put => store.MemoryOf(KeyRange.Of(put.Key)),
            Operation.Delete delete => store.MemoryOf(delete.Keys),
            Operation.Nested nested => Changed(nested.Inner),
            _ => 0,
        };
    }

    private static Transaction? TransactionOf(ReadOnlyMemory<byte> command) => KeyValueCodec.IsLater(command)
        ? (KeyValueCodec.DecodeCommand(command, out _) as KeyValueCommand.Execute)?.Transaction
        : null;

    private static IEnumerable<Operation> AllOf(Transaction transaction) => transaction.Then.Concat(transaction.Else)
        .SelectMany(one => one is Operation.Nested nested ? AllOf(nested.Inner) : [one]);

    private static CommandCost Of(Transaction transaction) => Of(transaction.Then) + Of(transaction.Else);

    private static CommandCost Of(IReadOnlyList<Operation> operations)
    {
        var cost = default(CommandCost);
        for (var i = operations.Count - 1; i >= 0; i--)
        {
            cost += operations[i] switch
            {
                Operation.Put put => new(ItemPages.ItemOverhead, put.TimeToLiveMs > 0 ? LeaseTable.BytesOfLease : 0),
                Operation.Nested nested => Of(nested.Inner),
                _ => default,
            };
        }

        return cost;
    }
}
