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
        foreach (var seed in Enumerable.Range(1, SpecRun.NightlySize(usual: 12, all: 200)))
        {
            var failure = SimulationRun.Run(SimulatedRollouts.In(SimulationPlan.Draw(seed), seen)).Failure;
            Assert.True(failure is null, $"./raft simulate --tables --rollouts --seed {seed}: {failure}");
        }

        Assert.Equal(
            ["a refused reply", "a timer", "an ignored default", "may be meant", "takes the lead", "would erase"],
            seen.Order(StringComparer.Ordinal));
    }
}
