using Raft.Specs.Pure.Operations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Persistence;

/// <summary>The journal for Akka.Persistence in both simulations, on its real files.</summary>
[LargeData]
public sealed class JournalSimulationSpecs
{
    [Fact]
    public void All_nodes_agree_with_the_model_through_crashes_full_disks_and_flipped_bits()
    {
        var seen = new HashSet<string>();

        foreach (var seed in Enumerable.Range(1, SpecRun.NightlySize(usual: 12, all: 80)))
        {
            var failure = SimulationRun.Run(SimulatedJournal.In(SimulationPlan.Draw(seed), seen)).Failure;
            Assert.True(failure is null, $"./raft simulate --journal --seed {seed}: {failure}");
        }

        string[] always =
            ["a view of the disk", "a resumed state", "a restored state", "a page", "Fenced", "Expired", "Forgotten"];
        Assert.Empty(SpecRun.NightlySize(always, [.. always, "Unfinished", "a repair"]).Except(seen));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void No_operation_and_no_mistake_of_an_operator_loses_an_event_or_repeats_an_offset()
    {
        var met = new HashSet<Subject>();

        foreach (var seed in Enumerable.Range(1, SpecRun.NightlySize(usual: 4, all: 50)))
        {
            var run = OperatorRun.Of(seed, null, hasJournal: true);
            Assert.True(run.Failure is null, $"./raft simulate --journal --operator --seed {seed}: {run.Failure}");
            met.UnionWith(run.Met);
        }

        if (SpecRun.NightlySize(usual: false, all: true))
            Assert.Equal([Subject.Memory, Subject.MixedLevels], Enum.GetValues<Subject>().Except(met));
    }
}
