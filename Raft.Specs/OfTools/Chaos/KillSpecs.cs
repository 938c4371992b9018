using Xunit.Abstractions;

namespace Raft.Specs.OfTools.Chaos;

/// <summary>A real process that is killed again and again while its state moves to the disk.</summary>
public sealed class KillSpecs(ITestOutputHelper output)
{
    // RAFT_KILLS changes it.
    private static readonly int Kills =
        int.TryParse(Environment.GetEnvironmentVariable("RAFT_KILLS"), out var kills)
            ? kills : 5;

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_killed_node_loses_and_doubles_no_write()
    {
        using var run = new KillRun(Kills, seed: 2026, output.WriteLine);

        output.WriteLine(await run.Run(CancellationToken.None));
    }
}
