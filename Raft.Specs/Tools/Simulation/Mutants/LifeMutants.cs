using Raft.Actors;
using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Core.Consensus;
using Raft.Specs.Pure.Groups.Bootstrap;
using Raft.Specs.Pure.Operations;
using Raft.Specs.Pure.Operations.Slips;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the founding of a cluster, in changes of its members, and in restores.</summary>
internal static class LifeMutants
{
    public static IEnumerable<Mutant> All =>
    [
        .. ForTheOperator.Select(mutant => mutant with { IsForOperator = true }),
        .. ForTheSlips.Select(mutant => mutant with { IsForSpecs = true, Spec = nameof(SlipSpecs) }),
        .. OfTheOrder.Select(mutant => mutant with { IsForSpecs = true, Spec = nameof(BootstrapRequestSpecs) }),
        .. ForSpecs.Select(mutant => mutant with
        {
            IsForSpecs = true,
            Spec = string.IsNullOrEmpty(mutant.Spec) ? nameof(MemberLifeSpecs) : mutant.Spec,
        }),
    ];

    private static IEnumerable<Mutant> ForTheOperator =>
    [
        new("a removal stops the cluster", nameof(MembershipChange),
            "Quorum.Count(next.Voters, node => HasConfiguration(node)) != VoteResult.Won", "next.Voters.IsEmpty"),
        new("an empty voter takes a restored log for too short", nameof(Role),
            "IsTooShort(request.LastLogIndex, epoch)", "IsTooShort(request.LastLogIndex)"),
        new("a second restore repeats positions and offsets", nameof(Numbering),
            "var ofTime = OfTime(last, now);", "var ofTime = 0L;"),
        new("a restored node serves alone", nameof(RequestServer),
            "node.Ledger.Configuration.AwaitedVoters > 0", "node.Ledger.Configuration.AwaitedVoters < 0"),
        new("empty nodes found a cluster beside a member with data", nameof(Founding),
            "_withHistory.Add(received.From);", ""),
        new("a command is served with old rights", nameof(RequestServer),
            "when call.Rights != 0 && !node.Abilities.HasRights(call.Rights)", "when call.Rights < 0"),
        new("a read is served with old rights", nameof(RequestServer),
            "rights != 0 && !node.Abilities.HasRights(rights)", "rights < 0"),
    ];

    private static IEnumerable<Mutant> OfTheOrder =>
    [
        new("the order never ends", nameof(Founding), "now >= _allowedUntil", "now < TimeSpan.Zero"),
        new("the order reaches a disk that it has not checked", nameof(RequestServer),
            "order.Disk == node.Ledger.Bootstrap!.Incarnation", "order.Disk != -node.Ledger.Bootstrap!.Incarnation"),
        new("the plain order overlooks the data of other groups", nameof(FoundingCheck),
            "data[host].Groups.Count > 0", "data[host].Groups.Count > 99"),
    ];

    private static IEnumerable<Mutant> ForTheSlips =>
    [
        new("slip: renamed nodes found a cluster beside their data", nameof(EmptyNodeCheck),
            "one.Id != own", "one.Id == \"\""),
        new("slip: nodes found a cluster without an order", nameof(Founding),
            "Founders == Founders.None", "Founders == null"),
        new("slip: an unfinished restore counts as an empty folder", nameof(EmptyNodeCheck),
            "Kind: StoredKind.UnfinishedRestore, Sibling: null", "Kind: StoredKind.Unreadable, Sibling: null"),
        new("slip: only the restored node jumps", nameof(HistoryIdentity),
            "Ledger.Configuration.Base.Jump)", "Ledger.Bootstrap!.FirstPosition > 0 ? Ledger.Configuration.Base.Jump : 0)"),
        new("slip: a second restore beside running nodes is silent", nameof(PeerGate),
            "Replica.History.IsRestored &&", "claim.Id == 0 &&"),
    ];

    private static IEnumerable<Mutant> ForSpecs =>
    [
        new("a removal without a majority is accepted", nameof(MembershipChange),
            "Reconfiguration.TakesVote(Configuration, change)", "(change.Voters.Count == 0)"),
        new("a lost disk is added without effect", nameof(MembershipChange),
            "{ HasOtherDisk: true }", "{ Match: < 0 }"),
        new("a late answer starts a second founding election", nameof(Follower), " && reply.Asked > Ledger.Term", "")
        { Spec = nameof(FirstElectionSpecs) },
        new("a majority founds although all must", nameof(Founding), "!= Founders.Majority", "== null"),
        new("a stale read misses the node's own log", nameof(RequestServer), "!Replica.HasReplayed", "rights < 0"),
        new("a stale read passes the write that ends the replay", nameof(NodeDriver),
            "!_serving.Latest.Has(Blockers.NotReplayed) && ", ""),
        new("a part of the log counts as replayed", nameof(Replica), " or { History.Awaited: > 0 }", ""),
        new("a new leader's commit index ends the replay", nameof(DataAge),
            "IsComplete(index, term) ? at : CurrentAt", "at") { Spec = nameof(StaleReadSpecs) },
        new("a new leader's commit index ends the joining", nameof(Replica),
            "_heldAtStart == long.MaxValue && !HasReplayed", "_heldAtStart < 0") { Spec = nameof(StaleReadSpecs) },
        new("the log shows what unapplied rights protect", nameof(NodeReport), "protects(entry.Payload)", "index < 0"),
        new("the dashboard shows what unapplied rights protect", nameof(TurnRecord),
            "NodeReport.LastShown(node) < log.LastIndex", "log.LastIndex < 0"),
        new("a repeated replacement of a disk never ends", nameof(MembershipChange), "node == added", "i < 0"),
        new("a node with a lost disk keeps its watches", nameof(ServingCheck),
            "replica.History.IsOnOtherDisk", "false"),
        new("an objection does not stop a founding", nameof(Founding), "_objectors.Add(received.From);", ";")
        { Spec = nameof(VetoSpecs) },
        new("a node with a doubt says that it is empty", nameof(Role),
            "replica.Founding.Objects(received, turn)", "incarnation < 0") { Spec = nameof(VetoSpecs) },
        new("autopilot founds a group beside other data", nameof(AutopilotDriver),
            "n.Answer?.Veto is not null", "n.Unanswered < 0") { Spec = nameof(VetoSpecs) },
        new("addresses are compared as text", nameof(Member), "HostNames.PlaceOf(Address)", "Address"),
    ];
}
