using Raft.Host.Output;
using Raft.Specs.Processes;
using Spectre.Console;

namespace Raft.Specs.Released;

/// <summary>Three nodes of a released version and three present ones, which get the same load by turns.</summary>
internal sealed class ByTurns : IAsyncDisposable
{
    private ByTurns()
    {
    }

    /// <summary>The released nodes, and the present ones.</summary>
    public ProcessCluster[] Clusters { get; } = [ProcessCluster.Prepare(3), ProcessCluster.Prepare(3)];

    /// <summary>Starts the nodes. Each version has its own settings of the runtime.</summary>
    public static async Task<ByTurns> Start(Release release)
    {
        var turns = new ByTurns();
        foreach (var (cluster, program) in turns.Clusters.Zip([await release.Program(), null]))
        {
            cluster.Variables["DOTNET_TieredPGO"] = Environment.GetEnvironmentVariable("DOTNET_TieredPGO") ?? "";
            for (var node = 1; node <= cluster.Size; node++)
                cluster.StartProgram(node, program);
            await cluster.Leader();
        }

        return turns;
    }

    /// <summary>Prints the rates of a load after a first turn. Returns whether their median ratio is enough.</summary>
    /// <param name="what">The name of the load.</param>
    /// <param name="least">The lowest ratio of the present rate to the old one.</param>
    /// <param name="turns">The number of turns.</param>
    /// <param name="rate">Runs the load, and returns the requests in a second.</param>
    public async Task<bool> Compare(string what, double least, int turns, Func<ProcessCluster, Task<double>> rate)
    {
        var rates = new List<(double Old, double Present)>();
        for (var turn = 0; turn <= turns; turn++)
            rates.Add((await rate(Clusters[0]), await rate(Clusters[1])));
        var sorted = rates.Skip(1).Select(turn => (turn.Old, turn.Present, Ratio: turn.Present / turn.Old))
            .OrderBy(turn => turn.Ratio).ToList();
        var (old, present, ratio) = sorted[turns / 2];
        Terminal.Out.WriteLine(
            $"{what}: {old:N0}/s with the released nodes, {present:N0}/s with present ones, {ratio:F2} times "
                + $"({sorted[0].Ratio:F2} to {sorted[^1].Ratio:F2}); at least {least} is well",
            ratio >= least ? Style.Plain : new Style(Color.Red));
        return ratio >= least;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var cluster in Clusters)
            await cluster.DisposeAsync();
    }
}
