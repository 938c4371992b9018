using Raft.Specs.Pure.Tables.Migrations;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>A sample of <c>./raft simulate --tables --history</c>.</summary>
[LargeData]
public sealed class HistorySimulationSpecs
{
    [Fact]
    public void Rolling_forward_gives_the_rows_of_the_nodes_or_a_true_refusal_and_undo_agrees_with_the_model()
    {
        var seen = new HashSet<string>();
        foreach (var seed in Enumerable.Range(1, SpecRun.MutantSize(1, SpecRun.NightlySize(10, 200))))
        {
            var plan = SimulatedMigrations.In(SimulationPlan.Draw(seed), seen, hasLogBackup: true);
            var failure = SimulationRun.Run(plan).Failure;
            Assert.True(failure is null, $"./raft simulate --tables --history --seed {seed}: {failure}");
        }

        string[] always =
        [
            "a restored position", "a refused position", "a restored time", "a refused time",
            "a gap", "a deleted log file", "an undone command", "a later write", "a later version",
            "a time that a wrong clock has jumped over and back",
            .. SpecRun.NightlySize<string[]>([], ["an ambiguous time"]),
        ];
        Assert.Empty(SpecRun.MutantSize(["a restored position"], always).Except(seen));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_archive_keeps_the_entries_that_a_snapshot_takes_from_the_log_until_they_are_copied()
    {
        var seen = new HashSet<string>();
        var plan = SimulatedMigrations.In(SimulationPlan.Draw(2), seen, hasLogBackup: true);
        plan = plan with { Nodes = 3, Retain = 0, HasArchive = false, Kinds = FaultKinds.Snapshots };

        var result = SimulationRun.Run(plan);

        Assert.Equal((null, false), (result.Failure, seen.Contains("a gap")));
    }
}
