using System.Globalization;
using System.Text.Json;
using Raft.Host.Output;
using Raft.Specs.Processes;
using Spectre.Console;

namespace Raft.Specs.Released;

/// <summary>
/// <c>./raft measure released</c>: how long clients wait during an upgrade, and how fast clients of released versions
/// are. Nothing else should use the machine.
/// </summary>
internal static class ReleasedVerb
{
    public const string Usage = "released [COMMIT…]: clients of released versions";

    private const int Turns = 5;
    private const double LeastRate = 0.9;

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    /// <summary>Returns 0 if all promises are kept, 1 if not, and 2 for an unknown version.</summary>
    public static async Task<int> Run(string[] commits)
    {
        if (commits.Except(Release.All.Select(release => release.Commit)).FirstOrDefault() is { } unknown)
        {
            Console.Error.WriteLine($"raft: measure released: {unknown} is not a released version");
            return 2;
        }

        var isGood = true;
        foreach (var release in Release.All.Where(release => commits.Length == 0 || commits.Contains(release.Commit)))
            isGood = await ShowUpgrade(release) & await ShowRate(release) & isGood;
        return isGood ? 0 : 1;
    }

    private static async Task<bool> ShowUpgrade(Release release)
    {
        var seen = await new RollingUpgrade(release, Terminal.Out.WriteLine).Run(ProcessCluster.UsualElections);
        var isGood = seen.Failures.Count == 0 && seen.LongestPause <= MaxPause;
        Terminal.Out.WriteLine(
            $"upgrade from {release.Commit} and back: {seen}; at most {MaxPause.TotalSeconds} s is well",
            isGood ? Style.Plain : new Style(Color.Red));
        return isGood;
    }

    /// <summary>
    /// A client of the release writes over Akka.Remote by turns to nodes of its own version and to present ones.
    /// </summary>
    private static async Task<bool> ShowRate(Release release)
    {
        var program = await release.Program();
        var ratios = new List<double>();
        await using var old = ProcessCluster.Prepare(3);
        for (var node = 1; node <= 3; node++)
            old.StartProgram(node, program);
        await using var present = await ProcessCluster.Start(3);
        await old.Leader();
        await Rate(program, old);
        await Rate(program, present);
        for (var turn = 0; turn < Turns; turn++)
        {
            var (own, now) = (await Rate(program, old), await Rate(program, present));
            ratios.Add(now / own);
            Terminal.Out.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"a client of {release.Commit}: {own:N0} requests/s with its own nodes, {now:N0} with present ones"));
        }

        var ratio = ratios.Order().ElementAt(Turns / 2);
        var isGood = ratio >= LeastRate;
        Terminal.Out.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"that is {ratio:F2} times; at least {LeastRate} is well"),
            isGood ? Style.Plain : new Style(Color.Red));
        return isGood;
    }

    private static async Task<double> Rate(string program, ProcessCluster cluster)
    {
        var nodes = Enumerable.Range(1, cluster.Size).Select(n => $"akka.tcp://raft@{cluster.PeerAddressOf(n)}");
        await using var bench = HostProcess.StartVersion(
            program, "bench", "--transport", "akka", "--clients", "16", "--duration", "4s", "--warm-up", "2s", "--json",
            "--nodes", string.Join(',', nodes));
        Assert.True(await bench.Exit(ProcessCluster.MaxWait) == 0, bench.Output + bench.Error);
        using var reports = JsonDocument.Parse(bench.Output);
        return reports.RootElement[0].GetProperty("perSecond").GetDouble();
    }
}
