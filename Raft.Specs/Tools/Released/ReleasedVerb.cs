using Raft.Host.Output;
using Raft.Specs.Tools.Fixtures;
using Spectre.Console;

namespace Raft.Specs.Tools.Released;

/// <summary>
/// <c>./raft measure released</c>: how long clients wait during an upgrade, and how fast clients of the last release
/// are. Nothing else should use the machine.
/// </summary>
internal static class ReleasedVerb
{
    private const double LeastRate = 0.9;

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    /// <summary>Returns 0 if all promises are kept, and 1 if not.</summary>
    public static async Task<int> Run()
    {
        var isGood = await ShowUpgrade("Raft.Host", HostUpgrade.Start(Release.Last, UpgradePace.Alone));
        isGood &= await ShowUpgrade("programs", ContainerUpgrade.Start(Release.Last, UpgradePace.Alone));
        isGood &= await ShowRates(Release.Last);
        return isGood ? 0 : 1;
    }

    private static async Task<bool> ShowUpgrade(string name, Task<IUpgradeCluster> start)
    {
        await using var cluster = await start;
        var seen = await RollingUpgrade.Run(cluster, isLeaderLast: true, Terminal.Out.WriteLine);
        var isGood = seen.Failures.Count == 0 && seen.LongestPause <= MaxPause;
        Terminal.Out.WriteLine(
            $"{name} from {cluster.Release.Version}: {seen}; at most {MaxPause.TotalSeconds} s is well",
            isGood ? Style.Plain : new Style(Color.Red));
        return isGood;
    }

    /// <summary>
    /// A client of the release writes over Akka.Remote. It uses the same way in both clusters, because the way through
    /// a follower is slower.
    /// </summary>
    private static Task<bool> ShowRates(Release release)
    {
        return new ByTurns(release, LeastRate, Starts: 3, Turns: 3).Compare(
            ($"a client of {release.Version} through the leader", cluster => Rate(cluster, afterLeader: 0)),
            ($"a client of {release.Version} through a follower", cluster => Rate(cluster, afterLeader: 1)));

        async Task<double> Rate(ProcessCluster cluster, int afterLeader) => await RemoteBench.Run(
            release, cluster, ((await cluster.Leader() - 1 + afterLeader) % 3) + 1,
            "--duration", "2s", "--warm-up", "2s");
    }
}
