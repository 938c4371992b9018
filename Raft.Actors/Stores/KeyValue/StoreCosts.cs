using Raft.Actors.Machines;
using Raft.Actors.Memory;

namespace Raft.Actors.Store;

/// <summary>What the commands of the store add to its memory. A put of a few bytes adds many more.</summary>
internal static class StoreCosts
{
    private const int FewKeys = 4;

    // A value that goes into a result is in memory as an item, in the result, and in the buffer that builds it.
    private const int CopiesInResult = 3;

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
    /// Whether a branch of a command, or later the end of a lease that it uses, would hold more than a small heap can.
    /// The store's own limits are the same on all nodes, so they cannot protect such a heap.
    /// </summary>
    public static bool HoldsMoreThan(long bytes, ReadOnlyMemory<byte> command, VersionedStore store)
    {
        if (bytes >= StoreLimits.MaxChangedBytes
            || (store.Bytes + (store.Count * ItemPages.ItemOverhead)) * CopiesInResult <= bytes
            || TransactionOf(command) is not { } transaction)
            return false;
        var all = AllOf(transaction).ToList();
        // A few single keys are not worth a look at the disk.
        var isSmall = all.Count <= FewKeys && all.All(one => RangeOf(one)?.End is null);
        return (!isSmall && Held(transaction) > bytes) || all.OfType<Operation.Put>()
            .Where(put => put.Lease != 0 || put.KeepLease).Select(put => GrowthOfLease(put, store))
            .GroupBy(one => one.Lease, one => one.Bytes)
            .Any(growth => growth.Sum() > 0 && store.Leases.Find(growth.Key) is { } lease
                && store.MemoryOf(lease) + growth.Sum() > bytes);

        long Held(Transaction some) => Math.Max(some.Then.Sum(HeldBy), some.Else.Sum(HeldBy));

        long HeldBy(Operation operation) => operation is Operation.Nested nested ? Held(nested.Inner)
            : RangeOf(operation) is not { } keys ? 0
            : (long)(store.MemoryOf(keys) * ShareOfRange(operation, store))
                * (IsInResult(operation) ? CopiesInResult : 1);
    }

    /// <summary>Never negative, because a put that shrinks a lease may be in a branch that does not run.</summary>
    private static (long Lease, long Bytes) GrowthOfLease(Operation.Put put, VersionedStore store)
    {
        var old = store.Find(put.Key.Span);
        var lease = put.KeepLease ? old?.Lease ?? 0 : put.Lease;
        var after = put.KeepValue ? old?.MemoryBytes ?? 0 : put.Key.Length + put.Value.Length + ItemPages.ItemOverhead;
        return (lease, Math.Max(0, after - (old?.Lease == lease ? old.MemoryBytes : 0)));
    }

    /// <summary>An estimate for a read with a limit, which takes the items of its range to be of one size.</summary>
    private static double ShareOfRange(Operation operation, VersionedStore store) =>
        operation is Operation.Read { Range: { Limit: > 0 } read }
            ? Math.Min(1, (double)read.Limit / Math.Max(1, store.CountOf(read.Keys, 0)))
            : 1;

    /// <summary>The keys whose values an operation loads.</summary>
    private static KeyRange? RangeOf(Operation operation) => operation switch
    {
        Operation.Put put => KeyRange.Of(put.Key),
        Operation.Delete delete => delete.Keys,
        Operation.Read { Range: { CountOnly: false, KeysOnly: false } read } => read.Keys,
        _ => null,
    };

    private static bool IsInResult(Operation operation) =>
        operation is Operation.Read or Operation.Put { WithPrevious: true } or Operation.Delete { WithPrevious: true };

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
