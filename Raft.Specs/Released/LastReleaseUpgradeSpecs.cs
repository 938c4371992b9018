using Raft.Specs.Tools.Released;
using Xunit.Abstractions;

namespace Raft.Specs.Released;

/// <summary>Three processes of the last release are upgraded under load, in each of the four uses.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class LastReleaseUpgradeSpecs(ITestOutputHelper output)
{
    [Fact]
    public Task The_store_keeps_every_write_through_an_upgrade_and_killed_leaders() =>
        Upgrade(WritingStore.Start(Release.Last));

    [Fact]
    public Task A_machine_keeps_every_write_timer_and_effect_through_an_upgrade_and_killed_leaders() =>
        Upgrade(WritingPrograms.Start(Release.Last, WritingNode.Kind.Machine));

    [Fact]
    public Task The_journal_keeps_every_event_through_an_upgrade_and_killed_leaders() =>
        Upgrade(WritingPrograms.Start(Release.Last, WritingNode.Kind.Journal));

    [Fact]
    public Task Tables_keep_every_row_receipt_timer_and_effect_through_an_upgrade_and_a_rollback() =>
        Upgrade(WritingPrograms.Start(Release.Last, WritingNode.Kind.Tables), rollsBack: true);

    /// <summary>
    /// Replaces one node at a time, and the first leader last. Whoever leads is killed once while the versions are
    /// mixed, and once at the end.
    /// </summary>
    private static async Task Deploy(IWritingCluster cluster, bool isRelease)
    {
        var (first, replaced) = (await cluster.Leader(), new HashSet<int>());
        foreach (var node in MixedCluster.Members.OrderBy(node => node == first))
        {
            replaced.Add(node);
            await Restart(node, cluster.Stop);
            if (replaced.Count != 2)
                await Restart(await cluster.Leader(), cluster.Kill);
        }

        async Task Restart(int node, Func<int, Task> end)
        {
            await end(node);
            await cluster.WritesContinue();
            await cluster.Return(node, isReleased: replaced.Contains(node) == isRelease);
            await cluster.WritesContinue();
        }
    }

    private async Task Upgrade(Task<IWritingCluster> start, bool rollsBack = false)
    {
        await using var cluster = await start;
        await cluster.WritesContinue();
        await Deploy(cluster, isRelease: false);
        if (rollsBack)
            await Deploy(cluster, isRelease: true);

        output.WriteLine($"{await cluster.AssertNothingIsLost()} writes are on all nodes");
    }
}
