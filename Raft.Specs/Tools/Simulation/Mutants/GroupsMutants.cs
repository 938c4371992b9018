using Raft.Actors.Driver;
using Raft.Actors.Offline;
using Raft.Specs.Pure.Core.Driver;
using Raft.Specs.Pure.Groups.Shards;
using Raft.Specs.Pure.Groups.Shards.Restore;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the rules for shards, and for the deletion of a replica.</summary>
internal static class GroupsMutants
{
    public static IEnumerable<Mutant> All => new Mutant[]
    {
        new("deletes a replica whose removal is not committed", nameof(RemovalProof),
            "status.CommitIndex == status.LastIndex", "status.CommitIndex <= status.LastIndex"),
        new("deletes a replica on the word of a stale node", nameof(RemovalProof), ">= confirmed", ">= 0"),
        new("old data opens with more shards", nameof(ShardPlace), "hasOnlySome ? int.MaxValue : most", "int.MaxValue"),
    }.Select(mutant => mutant with { IsForSpecs = true, Spec = nameof(ManyGroupsSpecs) }).Concat(OfSets)
        .Concat(OfShardRestore).Concat(PlacementMutants.All);

    private static IEnumerable<Mutant> OfShardRestore => new Mutant[]
    {
        new("shard restore: the new history begins before all members are empty", nameof(ShardRestoreDriver),
            "Require(plan.Members, ShardStep.SetAside)", "Ask(plan.Members, ShardStep.SetAside)"),
        new("shard restore: an earlier restore is looked for only before the stop", nameof(ShardRestoreDriver),
            "WhyNotAgain(stopped.Values)", "WhyNotAgain([])"),
        new("shard restore: a replica is deleted before it is copied", nameof(ReplicaSteps),
            "var folder = await", "await replica.Delete(); var folder = await"),
        new("shard restore: a disk is emptied before it is marked", nameof(ReplicaSteps),
            "await replica.Mark()", "await replica.Delete(); await replica.Forget(); await replica.Mark()"),
    }.Select(mutant => mutant with { IsForSpecs = true, Spec = nameof(ShardRestoreSpecs) });

    private static IEnumerable<Mutant> OfSets => new Mutant[]
    {
        new("slip: a shard that a restore has missed is founded again", nameof(EmptyShardCheck),
            "RestartsIn(one.Epoch) > 0", "RestartsIn(one.Epoch) > 99"),
        new("slip: a restore continues one of another backup", nameof(RestorePlan),
            "!= one.Epoch", "== -one.Epoch"),
        new("slip: a restore removes its marker before it has saved the snapshot", nameof(RestorePlan),
            "RestoreStep.SaveSnapshot, RestoreStep.Unmark", "RestoreStep.Unmark, RestoreStep.SaveSnapshot"),
        new("the restored host leads all shards", nameof(NewMembers), "(shard.Index)", "(0 * shard.Index)"),
    }.Select(mutant => mutant with { IsForSpecs = true, Spec = nameof(SetSlipSpecs) });
}
