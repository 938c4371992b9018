using Raft.Actors.Driver;

namespace Raft.Specs.Simulation.Mutants;

/// <summary>Bugs in the comparison of the members' states.</summary>
internal static partial class MutantList
{
    private static IReadOnlyList<Mutant> OfTheHashes =>
    [
        new("compares the results of a second that a snapshot has cut", nameof(AppliedHashes),
            "new Checkpoint(index, null,", "new Checkpoint(index, 0,"),
    ];

    private static IReadOnlyList<Mutant> OfTheComparison =>
    [
        new("a node stops serving without a majority against it", nameof(Differences),
            "!= VoteResult.Won", "== VoteResult.Pending"),
    ];
}
