using System.Text;
using Raft.Specs.Tools.Simulation.Store;
using Raft.Testing.Simulation;

namespace Raft.Specs.OfTools.Simulation.Store;

/// <summary>The simulation with the state machine of the program, on its real files.</summary>
public sealed class StoreSimulationSpecs
{
    private static readonly int Seeds = SpecRun.Size(quick: 8, all: 60);

    [Fact]
    public void All_replicas_agree_under_all_faults_and_the_runs_reach_the_limits()
    {
        var coverage = new StoreCoverage();
        var batch = new SimulationBatch(1, plan => SimulatedStore.In(plan, coverage));

        batch.Run(Seeds);

        Assert.True(
            batch.Failed is null, $"./raft simulate --store --seed {batch.Failed?.Plan.Seed}: {batch.Failed?.Failure}");
        string[] expected =
        [
            "a whole snapshot", "a view of the disk", "a resumed state", "a restored state", "OverQuota", "Compacted",
            "TooManyKeys", "TooManyBytes", "TooManyOperations", "ResultTooLarge", "TooManyLeases", "LeaseTooLarge",
            "a repair", "a watch on a node that is behind", "a compacted watch", "events from the history",
            "events that were held",
        ];
        Assert.Empty(SpecRun.Size(expected[..2], expected).Except(coverage.Seen));
    }

    [Fact]
    public void The_same_seed_gives_the_same_trace() => Assert.Equal(TraceOf(4), TraceOf(4));

    private static string TraceOf(int seed)
    {
        var lines = new StringBuilder();
        SimulationRun.Run(SimulatedStore.In(SimulationPlan.Draw(seed)), line => lines.AppendLine(line));
        return lines.ToString();
    }
}
