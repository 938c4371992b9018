using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Groups.Shards.Placement;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the rules of placement.</summary>
internal static class PlacementMutants
{
    public static IEnumerable<Mutant> All => FoundBy(nameof(PlacementSimulationSpecs), ForSeeds)
        .Concat(FoundBy(nameof(PlacementPlanSpecs), OfThePlan)).Concat(FoundBy(nameof(PlacementHostSpecs), OfAHost));

    private static Mutant[] ForSeeds =>
    [
        new("a shard is founded or restored while silent hosts may have it", nameof(HistoryRules),
            "!host.IsLive && !host.IsRemoved", "!host.IsLive && !host.IsRemoved && host.IsLive"),
        new("a needless restore waits for its shard to fail", nameof(HistoryRules),
            "shard.Replicas[host].Start + 1", "0L"),
        new("a shard that is restored to serve alone replaces the real one", nameof(OwnReplica),
            "Members.Voters.Count == 1", "Members.Voters.Count < 0"),
        new("an old majority goes on", nameof(PlacementHost),
            "&& shard.IsOutdated(replica)", "&& shard.IsOutdated(replica) && false"),
        new("a host is dead as soon as it is silent", nameof(HostWatch), ">= settings.DeadServer", ">= TimeSpan.Zero"),
        new("a silent zone is rebuilt in the others", nameof(HostWatch), "&& zones.Contains(host.Zone) &&", "&&"),
        new("a host without room gets replicas", nameof(HostLoads), "&& HasRoom(shard, node)", ""),
        new("a shard whose hosts are down is no problem", nameof(PlacementProblems), "isDown &&", "isDown && false &&"),
        new("a lost disk is not rebuilt", nameof(OwnReplica), "code == ProblemCode.DiskLost", "false"),
        new("replicas that share a zone stay there", nameof(PlacementPlan), "plan.ForEach(plan.Separate);", ""),
        new("an emptied host is ready at once", nameof(StartGate), "? IsWhole(set, shard)", "? true"),
        new("a host trusts an earlier folder", nameof(StartGate), "OwesNothing(set.Settings.Node, shard)", "true"),
        new("a replaced host is ready at once", nameof(StartGate), "&& !own.IsUnjoined", "&& own.IsUnjoined"),
        new("new hosts stay empty", nameof(PlacementPlan), "plan.Even();", ""),
        new("faulty release: a host with a failed voter is ready", nameof(HostHealth),
            "needsEvidence && node.Stop.BlamesRelease()", "false"),
        new("faulty release: a shard that has failed everywhere keeps its hosts unready", nameof(StopCauses),
            "&& HaveMostStopped(voters)", "&& false"),
        new("faulty release: a learner votes for what it has stored", nameof(MembershipChange),
            "applied >= progress.MustApply", "applied >= 0"),
        new("a minority downs the majority", nameof(DowningRule), "2 * certain <= all", "certain < 2"),
    ];

    private static Mutant[] OfThePlan =>
    [
        new("a host copies all shards at once", nameof(HostLoads), "<= MostArrivals", "<= 99"),
        new("a shard moves while its replay differs", nameof(PlacementPlan), "plan.ForEach(plan.Freeze);", ""),
        new("a shard with a failing member is spread", nameof(PlacementPlan),
            "shard => SetView.Unwell(shard).Any()", "shard => false"),
        new("an earlier folder freezes its shards", nameof(SetView), "&& !replica.Has(ReplicaTraits.OtherDisk)", ""),
        new("an edited release gets more shards", nameof(HostLoads), "&& !WouldDiverge(shard, node)", ""),
        new("a move to a full disk goes on", nameof(PlacementPlan), "&& !HostLoads.HasFilledUp(shard, host)", ""),
        new("an older release gets a replica", nameof(HostLoads), "&& CanApply(shard, host)", ""),
        new("a release without the class gets a replica", nameof(HostLoads), "&& !_set.LacksClass(host, shard)", ""),
    ];

    private static Mutant[] OfAHost =>
    [
        new("two restores of a shard both start", nameof(HistoryRules), "host => host != restored", "host => false"),
        new("an empty host of another name is ready at once", nameof(StartGate), "wasEmpty || Lacks", "Lacks"),
        new("a host is ready between its removal and its return", nameof(StartGate),
            ">= set.Settings.Replicas", ">= 0"),
        new("a crash makes an emptied host ready", nameof(StartGate), "== true && _passed", "== null && _passed"),
        new("an emptied host is ready during a migration", nameof(PlacementHost),
            "set.IsFounded ? _gate", "_record.IsPlaced ? _gate"),
        new("a replica on another disk counts", nameof(StartGate), "&& !replica.Has(ReplicaTraits.OtherDisk)", ""),
        new("a hold makes a drill", nameof(PlacementHost), "_record.IsAlone &&", ""),
        new("a released set is a drill", nameof(PlacementHost), "&& own.Replicas.Any(one => one.Members.IsOnHold)", ""),
        new("an old majority starts before it has heard the others", nameof(PlacementHost),
            "now - startedAt >= settings.StartLimit", "now >= startedAt"),
        new("a host whose release is refused counts as dead", nameof(HostWatch), "&& !host.IsRefused", ""),
        new("an emptied node votes", nameof(ShardLocation), "is AppendEntries or InstallSnapshot", "is not null"),
        new("an empty node follows an earlier leader", nameof(ShardLocation), ">= entry.Term", ">= 0"),
        new("a successor is activated before all hosts have it", nameof(FeatureLevels),
            "aboveFloor != default &&", "aboveFloor == default &&"),
        new("a replica is erased before its move is stored", nameof(PlacementHost),
            "IsMember(settings.Node) == false", "IsMember(settings.Node) != true"),
        new("a replica is erased while a replay is pending", nameof(PlacementHost),
            "&& set.WhyFrozen(shard) is null", ""),
        new("shards move beside a host without the setting", nameof(PlacementHost),
            "!_record.IsPlaced && unheard", "false && unheard"),
    ];

    private static IEnumerable<Mutant> FoundBy(string specs, Mutant[] mutants) =>
        mutants.Select(one => one with { Name = $"placement: {one.Name}", IsForSpecs = true, Spec = specs });
}
