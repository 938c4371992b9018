using Raft.Specs.Tools.Released;
using Xunit.Abstractions;

namespace Raft.Specs.Released;

/// <summary>
/// Nodes of Raft.Host that are upgraded from a released version and go back, while clients use them. The leader goes
/// first, so nodes of both versions vote. <c>./raft measure released</c> has the order of upgrade.md and more load, and
/// checks how long the clients wait.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class RollingUpgradeSpecs(ITestOutputHelper output)
{
    public static TheoryData<string> Versions => Release.LiveVersions;

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task No_acknowledged_write_is_lost_on_the_way_forward_and_back(string version)
    {
        await using var cluster = await HostUpgrade.Start(Release.Of(version), UpgradePace.Shared);

        var seen = await RollingUpgrade.Run(cluster, isLeaderLast: false, output.WriteLine);

        Assert.True(seen.Failures.Count == 0, $"{seen}");
    }

    /// <summary>Once a quota exists, a node that does not know quotas must not apply the log any more.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task After_a_quota_version_0_0_1_gets_no_entries_and_no_leadership()
    {
        await using var cluster = await MixedCluster.Start(Release.All[0], UpgradePace.Shared);
        for (var node = 1; node <= 3; node++)
        {
            await cluster.Stop(node);
            await cluster.Return(node, isReleased: false);
        }

        await cluster.Nodes.Until("all members have told their level", async () => (await cluster.Nodes.Send(
            1, HttpMethod.Put, "/v1/quotas", """{"prefix":"q/","bytes":1000}""")).Status == 200);

        await cluster.Stop(3);
        (await cluster.Nodes.Put(1, "before", "1")).EnsureSuccessStatusCode();
        cluster.Nodes.StartProgram(3, await Release.All[0].Program());
        await cluster.Nodes.Until("node-3 answers", async () => await cluster.Nodes.Status(3) is not null);
        for (var i = 0; i < 20; i++)
            (await cluster.Nodes.Put(1, $"k{i}", "1")).EnsureSuccessStatusCode();

        Assert.Null(await cluster.Nodes.Get(3, "k19", "?consistency=stale"));
        Assert.NotEqual("leader", (await cluster.Nodes.Status(3))!.Role);
    }
}
