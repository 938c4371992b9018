using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables;

/// <summary>A sample of <c>./raft simulate --tables</c>.</summary>
[LargeData]
public sealed class TableSimulationSpecs
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Each_reply_and_read_agrees_with_the_model_through_elections_crashes_rollouts_and_rollbacks()
    {
        var seen = new HashSet<string>();
        foreach (var seed in Enumerable.Range(1, SpecRun.NightlySize(usual: 12, all: 200)))
        {
            var failure = SimulationRun.Run(SimulatedTables.In(SimulationPlan.Draw(seed), seen)).Failure;
            Assert.True(failure is null, $"./raft simulate --tables --seed {seed}: {failure}");
        }

        string[] always =
        [
            "a resumed state", "a restored state", "a query", "a repetition", "Failed", "NotNow", "Timer",
            "the old format", "the new format", "an upgraded format",
        ];
        string[] rare =
        [
            "NeedsUpgrade", "Postponed", "Incompatible", "Undeclared", "an active version", "an index that is building",
            "an index that is failed",
        ];
        Assert.Empty(SpecRun.NightlySize(always, [.. always, .. rare]).Except(seen));
    }
}
