using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>What placement has to know of a running node, all as of one turn.</summary>
/// <param name="Status">Its status.</param>
/// <param name="History">The stored identity of its history, or 0.</param>
/// <param name="MembersIndex">The index of the entry with its latest members.</param>
/// <param name="IsUnverified">Whether it has not finished comparing its replay with its past.</param>
/// <param name="MemoryBytes">The memory that another replica would need.</param>
/// <param name="DiskBytes">The disk space for that one's log, and for two snapshots or the plan of tables.</param>
internal sealed record ReplicaFacts(
    NodeStatus Status, long History, long MembersIndex, bool IsUnverified, long MemoryBytes, long DiskBytes)
{
    /// <inheritdoc cref="ReplicaTraits.EarlierClass"/>
    public bool NeedsEarlierClass { get; private init; }

    public static ReplicaFacts Of(INodeState node, NodeStatus status)
    {
        var (account, image) = (node.Memory.Account, node.Role.Replica.Snapshot?.SizeBytes ?? 0);
        var log = account[MemoryShare.Log];
        // Without an estimate, the account has the latest snapshot, and the log may all have gone into the state since.
        return new(
            status, node.Ledger.History?.Id ?? 0, node.Ledger.ConfigurationIndex, node.Replay.IsPending,
            account[MemoryShare.State] + (status.StateBytes is null ? log : 0),
            ((node.Abilities.WritesResults ? DiskPlan.Factor : 2) * Math.Max(image, status.StateBytes ?? 0)) + log)
        {
            NeedsEarlierClass = node.Succession?.NeedsEarlierClass == true,
        };
    }
}
