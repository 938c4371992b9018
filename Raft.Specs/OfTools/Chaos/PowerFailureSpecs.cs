using Raft.Specs.Processes.Shipped;
using Raft.Specs.Tools.Chaos.Power;
using Xunit.Abstractions;

namespace Raft.Specs.OfTools.Chaos;

/// <summary>A sample of <c>./raft chaos --power-failures</c>. The nightly run checks each point many times.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PowerFailureSpecs(ITestOutputHelper output)
{
    private const int Seed = 20_26;

    [RecorderFact]
    public async Task After_a_power_failure_each_cluster_starts_and_has_every_acknowledged_write()
    {
        var run = new PowerRun(States: SpecRun.NightlySize(3, 8) * PowerRun.Scenarios.Count, Seed);

        Assert.Equal(0, await run.Run(output.WriteLine, CancellationToken.None));
    }

    [RecorderFact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task Without_fsync_the_same_checks_fail()
    {
        List<string> lines = [];
        var run = new PowerRun(States: 40, Seed, "machine,backup", IgnoresSyncs: true);

        Assert.Equal(1, await run.Run(lines.Add, CancellationToken.None));

        Assert.Contains(lines, line => line.StartsWith("machine: FAILED after change", StringComparison.Ordinal));
        Assert.Contains(lines, line => line.StartsWith("backup: FAILED after change", StringComparison.Ordinal));
    }
}

/// <summary>A spec that preloads the recorder of file operations.</summary>
public sealed class RecorderFactAttribute : FactAttribute
{
    public RecorderFactAttribute() =>
        Skip = OperatingSystem.IsLinux() ? ProgramFactAttribute.Problem("cc") : "The recorder needs Linux.";
}
