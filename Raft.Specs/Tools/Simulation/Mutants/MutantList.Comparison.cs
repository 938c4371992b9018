using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Specs.Pure.Core.Driver;

namespace Raft.Specs.Tools.Simulation.Mutants;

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
            "!IsMajority(agreeing, configuration)", "agreeing.Count == 0"),
        new("an outvoted leader sends its snapshot", nameof(SnapshotSender),
            "replica.OutvotedAt > 0", "replica.OutvotedAt < 0") { IsForOperator = true },
        new("a verdict ends with its witnesses", nameof(Differences),
            "IsAcquitted(node, configuration, byStates) ?",
            "IsAcquitted(node, configuration, byStates) || !_outvoted.ContainsKey(node) ?")
        { IsForOperator = true },
        new("a snapshot destroys an outvoted state", nameof(StateRepair),
            "return KeepsOutvotedState(received);", "return false;") { Spec = nameof(VerdictSpecs) },
        new("a copy is a witness", nameof(StateTrust), " && !IsCopy;", ";") { Spec = nameof(VerdictSpecs) },
        new("an outvoted leader sends the entries before its verdict", nameof(Replication),
            "progress.Next <= _replica.OutvotedAt", "_replica.OutvotedAt < 0") { Spec = nameof(VerdictSpecs) },
        new("clears its disk for the state of an outvoted leader", nameof(StateComparison),
            "report.DivergedAt > 0", "report.DivergedAt < 0") { Spec = nameof(VerdictSpecs) },
    ];
}
