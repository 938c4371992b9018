using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>A sample of <c>./raft simulate --tables --migrations</c>.</summary>
[LargeData]
public sealed class MigrationSimulationSpecs
{
    [Fact]
    public void Each_read_agrees_with_the_model_through_migrations_rollbacks_failing_functions_faults_and_restores()
    {
        var seen = new HashSet<string>();
        foreach (var seed in Enumerable.Range(1, SpecRun.MutantSize(1, SpecRun.NightlySize(12, 200))))
        {
            var failure = SimulationRun.Run(SimulatedMigrations.In(SimulationPlan.Draw(seed), seen)).Failure;
            Assert.True(failure is null, $"./raft simulate --tables --migrations --seed {seed}: {failure}");
        }

        string[] always =
        [
            "cannot hold", "cannot be read", "cannot be searched", "refuses requests", "a backup from before a copy",
            "a backup from during a copy", "a backup from after the last switch", "Copying", "Ready",
            "a kept index", "an erased range",
        ];
        string[] rare =
            ["the same values", "Failed", "an abandoned copy", "a backup from between two migrations"];
        Assert.Empty(SpecRun.MutantSize([], SpecRun.NightlySize(always, [.. always, .. rare])).Except(seen));
    }
}
