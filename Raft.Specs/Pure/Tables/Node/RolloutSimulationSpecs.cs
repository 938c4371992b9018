using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Node;

/// <summary>A sample of <c>./raft simulate --tables --rollouts</c>.</summary>
[LargeData]
public sealed class RolloutSimulationSpecs
{
    [Fact]
    public void No_value_is_ignored_or_erased_among_mixed_releases_and_the_lead_settles()
    {
        var seen = new HashSet<string>();
        foreach (var seed in Enumerable.Range(1, SpecRun.MutantSize(1, SpecRun.NightlySize(12, 200))))
        {
            var failure = SimulationRun.Run(SimulatedRollouts.In(SimulationPlan.Draw(seed), seen)).Failure;
            Assert.True(failure is null, $"./raft simulate --tables --rollouts --seed {seed}: {failure}");
        }

        string[] always = ["a refused reply", "a timer", "may be meant", "takes the lead", "would erase"];
        Assert.Empty(SpecRun.MutantSize([], always).Except(seen));
        Assert.Empty(seen.Except(always));
    }
}
