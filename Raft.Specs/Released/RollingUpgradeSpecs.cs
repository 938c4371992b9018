using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using Xunit.Abstractions;

namespace Raft.Specs.Released;

/// <summary>
/// Nodes of Raft.Host that are upgraded from the last release and go back, while clients use them. The leader goes
/// first, so nodes of both versions vote. <c>./raft measure released</c> has the order of upgrade.md and more load, and
/// checks how long the clients wait.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class RollingUpgradeSpecs(ITestOutputHelper output)
{
    [Fact]
    public async Task No_acknowledged_write_is_lost_on_the_way_forward_and_back()
    {
        await using var cluster = await HostUpgrade.Start(Release.Last, UpgradePace.Shared);

        var seen = await RollingUpgrade.Run(cluster, isLeaderLast: false, output.WriteLine);

        Assert.True(seen.Failures.Count == 0, $"{seen}");
    }

    /// <summary>The leader answers what a follower forwards.</summary>
    [Fact]
    public async Task A_client_of_the_last_release_is_served_over_Akka_Remote_through_a_follower()
    {
        await using var cluster = await ProcessCluster.Start(3);
        var follower = (await cluster.Leader() % 3) + 1;

        await RemoteBench.Run(Release.Last, cluster, follower, "--count", "1000", "--reads", "50", "--warm-up", "0s");
    }
}
