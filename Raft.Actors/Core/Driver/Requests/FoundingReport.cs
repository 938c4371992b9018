using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>Collects the <see cref="FoundingFacts"/> for a node's status.</summary>
internal static class FoundingReport
{
    public static FoundingFacts Of(INodeState node)
    {
        var stage = StageOf(node);
        var couldFoundAgain = stage == FoundingStage.HasHistory && node.Ledger.Configuration.Voters.Count > 1
            && FoundsByItself(node.Settings)
            && !node.Ledger.Configuration.Members.Values.All(member => HostNames.IsOnLoopback(member.Place));
        return new(stage, node.Ledger.Bootstrap!.Incarnation, node.Settings.ClusterId, couldFoundAgain);
    }

    /// <summary>Whether two configurations have the same members at the same addresses.</summary>
    public static bool HaveSameMembers(ClusterConfiguration one, ClusterConfiguration other) =>
        one.Members.Count == other.Members.Count
        && one.Members.Values.All(member => other.Members.GetValueOrDefault(member.Node)?.Place == member.Place);

    private static FoundingStage StageOf(INodeState node)
    {
        if (!node.Ledger.IsEmpty && !HasOnlyFirstProposal(node.Role.Replica))
            return FoundingStage.HasHistory;
        if (node.Role.Replica.Founding.Veto is not null)
            return FoundingStage.Doubts;
        return HaveSameMembers(node.Ledger.Configuration, node.Settings.InitialConfiguration)
            ? FoundingStage.Empty
            : FoundingStage.MembersEdited;
    }

    // An interrupted founding leaves this. No command can follow such an entry until it is committed.
    private static bool HasOnlyFirstProposal(Replica replica) =>
        replica is { History.IsFounding: true, Ledger.Log.BaseIndex: 0 }
        && ClusterConfiguration.RestartsIn(replica.Ledger.Configuration.Epoch) == 0;

    private static bool FoundsByItself(NodeSettings settings) => settings.Consensus.Founders != Founders.None
        && (settings.HasAutopilot || !settings.InitialConfiguration.Members.IsEmpty);
}
