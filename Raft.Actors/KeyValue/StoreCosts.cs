using Raft.Actors.Machines;
using Raft.Actors.Memory;

namespace Raft.Actors.Store;

/// <summary>What the commands of the store add to its memory. A put of a few bytes adds many more.</summary>
internal static class StoreCosts
{
    public static CommandCost Of(ReadOnlyMemory<byte> command) => !KeyValueCodec.IsLater(command)
        ? new CommandCost(ItemPages.ItemOverhead, 0)
        : KeyValueCodec.DecodeCommand(command, out _) switch
        {
            KeyValueCommand.Execute run => Of(run.Transaction),
            KeyValueCommand.Grant => new CommandCost(0, LeaseTable.BytesOfLease),
            _ => default,
        };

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
