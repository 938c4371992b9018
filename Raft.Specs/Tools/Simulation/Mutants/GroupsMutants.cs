using Raft.Actors.Driver;
using Raft.Specs.Pure.Driver;

namespace Raft.Specs.Simulation.Mutants;

/// <summary>Bugs in the rules for shards, and for the deletion of a replica.</summary>
internal static class GroupsMutants
{
    public static IEnumerable<Mutant> All => new Mutant[]
    {
        new("deletes a replica whose removal is not committed", nameof(RemovalProof),
            "status.CommitIndex == status.LastIndex", "status.CommitIndex <= status.LastIndex"),
        new("deletes a replica on the word of a stale node", nameof(RemovalProof), ">= confirmed", ">= 0"),
        new("old data opens with more shards", nameof(ShardPlace), "hasOnlySome ? int.MaxValue : most", "int.MaxValue"),
    }.Select(mutant => mutant with { IsForSpecs = true, Spec = nameof(ManyGroupsSpecs) });
}
