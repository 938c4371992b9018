using Raft.Specs.Tools.Chaos;
using Raft.Specs.Tools.Simulation.Linearizability;
using Xunit.Abstractions;

namespace Raft.Specs.OfTools.Chaos;

/// <summary>Real processes under load, while they crash, pause, lose connections and have a full disk.</summary>
public sealed class ChaosSpecs(ITestOutputHelper output)
{
    private const int Seed = 20_26;

    // In real time. RAFT_CHAOS_SECONDS changes it.
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(
        int.TryParse(Environment.GetEnvironmentVariable("RAFT_CHAOS_SECONDS"), out var seconds) ? seconds : 60);

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Under_faults_the_history_is_linearizable_and_no_acknowledged_write_is_lost()
    {
        using var run = new ChaosRun(new ChaosPlan(Length, 3, Seed, null), output.WriteLine);

        var report = await run.Run(CancellationToken.None);

        foreach (var line in report.Lines())
            output.WriteLine(line);
        Assert.Equal(0, report.ExitCode);
        Assert.True(report.Faults.Values.Sum() >= 3, "there were too few faults");
        Assert.True(report.History.Count(Outcome.Ok) > 20, "there were too few operations");
    }
}
