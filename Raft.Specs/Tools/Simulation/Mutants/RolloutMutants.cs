using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables.Jobs;
using Raft.Specs.Pure.Tables.Node;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the commands for tables that cross releases.</summary>
internal static class RolloutMutants
{
    private const string Simulated = nameof(RolloutSimulationSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("rollouts: a leader does not hand over for a default", nameof(TableHandlers),
            "is { } unknown && AwaitsHandover()", "is \"\" and var unknown") { Spec = nameof(HandoverSpecs) },
        new("rollouts: a leader hands over to any other release", nameof(ReleaseHandover),
            "|| !names.Includes(releases.Own)", "") { Spec = nameof(HandoverSpecs) },
        new("rollouts: a leader hands over to its own release", nameof(ReleaseHandover),
            "Compare(member) > 0", "Compare(member) >= 0") { Spec = nameof(HandoverSpecs) },
        new("rollouts: a failed handover is repeated at once", nameof(ReleaseHandover),
            "Tries.Offered(next, now);", "") { Spec = nameof(HandoverSpecs) },
        new("rollouts: a priority hands the lead back", nameof(LeadershipTransfer),
            "!differs && me.Priority > 0 && !replica.KnowsAsMuch(peer)", "peer == replica.Self")
        {
            IsForSpecs = true, Spec = nameof(HandoverSpecs),
        },
        new("rollouts: a chosen default leaves a hidden value", nameof(ForeignCommand),
            "Ignored is null ? []", "Ignored is not \"\" ? []") { Spec = Simulated },
        new("rollouts: an older sender's row erases a value", nameof(ForeignCommand),
            "Assumed.Count > 0 ?", "Assumed.Count < 0 ?") { Spec = Simulated },
        new("rollouts: a timer's default replaces a value", nameof(TableHandlers),
            "cause is EntryCause.Client or EntryCause.Timer", "cause is EntryCause.Client")
        {
            Spec = nameof(OlderTimerSpecs),
        },
        new("rollouts: a default becomes a chosen value in a timer", nameof(ForeignCommand),
            "started is not [] &&", "started.Count < 0 &&") { Spec = nameof(OlderTimerSpecs) },
        new("rollouts: a release gives pending timers a default", nameof(OlderMessages),
            "_gained.Count == 0", "_gained.Count >= 0") { Spec = nameof(OlderTimerSpecs) },
        new("rollouts: a query's reply hides a value", nameof(TableHandlers),
            "UnseenValues.Mark(reply, [.. tables.Hidden.Names])", "reply") { Spec = Simulated },
    ];
}
