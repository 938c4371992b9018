using Raft.Host.Output;
using Raft.Specs.Tools.Fixtures;
using Spectre.Console;

namespace Raft.Specs.Tools.Released;

/// <summary>Three nodes of a released version and three present ones get the same loads by turns.</summary>
/// <param name="Release">The released version, or null for the present one with <see cref="Setting"/>.</param>
/// <param name="Least">The lowest ratio of a present rate to the released one.</param>
/// <param name="Starts">The number of new clusters. Two clusters of one version can differ by a tenth.</param>
/// <param name="Turns">The turns of each load on each cluster, after one that does not count.</param>
internal sealed record ByTurns(Release? Release, double Least, int Starts, int Turns)
{
    /// <summary>Runs on each new cluster before the loads.</summary>
    public Func<ProcessCluster, Task> Fill { get; init; } = _ => Task.CompletedTask;

    /// <summary>Without a release: the setting of the nodes to compare with, as <c>key=value</c>.</summary>
    public string Setting { get; init; } = "";

    /// <summary>Prints the rates of the turn with the median ratio. Returns whether each ratio is enough.</summary>
    /// <param name="loads">Each has a name, and returns the requests in a second.</param>
    public async Task<bool> Compare(params (string Name, Func<ProcessCluster, Task<double>> Rate)[] loads)
    {
        var rates = new List<(string Name, double Old, double Present)>();
        for (var start = 0; start < Starts; start++)
        {
            await using var old = ProcessCluster.Prepare(3);
            await using var present = ProcessCluster.Prepare(3);
            var program = Release is null ? null : await Release.Program();
            await Start(old, program is null
                ? node => old.Start(node, "--set", Setting)
                : node => old.StartProgram(node, program));
            await Start(present, node => present.Start(node));
            foreach (var (name, rate) in loads)
            {
                await rate(old);
                await rate(present);
                for (var turn = 0; turn < Turns; turn++)
                {
                    // What a cluster still does after its turn must not always hit the same other one.
                    var isOldFirst = (start + turn) % 2 == 0;
                    var first = await rate(isOldFirst ? old : present);
                    var second = await rate(isOldFirst ? present : old);
                    rates.Add(isOldFirst ? (name, first, second) : (name, second, first));
                }
            }
        }

        var isGood = true;
        foreach (var load in rates.GroupBy(turn => turn.Name, turn => (turn.Old, turn.Present)))
            isGood &= Show(load.Key, load);
        return isGood;
    }

    private async Task Start(ProcessCluster cluster, Action<int> start)
    {
        for (var node = 1; node <= cluster.Size; node++)
            start(node);
        await cluster.Leader();
        await Fill(cluster);
    }

    private bool Show(string name, IEnumerable<(double Old, double Present)> turns)
    {
        var sorted = turns.Select(turn => (turn.Old, turn.Present, Ratio: turn.Present / turn.Old))
            .OrderBy(turn => turn.Ratio).ToList();
        var (old, present, ratio) = sorted[sorted.Count / 2];
        Terminal.Out.WriteLine(
            $"{name}: {old:N0}/s with {(Release is null ? Setting : "the released nodes")}, "
                + $"{present:N0}/s with present ones, {ratio:F2} times "
                + $"({sorted[0].Ratio:F2} to {sorted[^1].Ratio:F2}); at least {Least} is well",
            ratio >= Least ? Style.Plain : new Style(Color.Red));
        return ratio >= Least;
    }
}
