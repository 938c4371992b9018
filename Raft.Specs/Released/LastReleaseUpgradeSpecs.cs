using Raft.Specs.Tools.Released;
using Xunit.Abstractions;

namespace Raft.Specs.Released;

/// <summary>Three processes of the last release are upgraded under load, in each of the three uses.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class LastReleaseUpgradeSpecs(ITestOutputHelper output)
{
    [Fact]
    public Task The_store_keeps_every_write_through_an_upgrade_and_killed_leaders() =>
        Upgrade(WritingStore.Start(Release.Last));

    [Fact]
    public Task A_machine_keeps_every_write_timer_and_effect_through_an_upgrade_and_killed_leaders() =>
        Upgrade(WritingPrograms.Start(Release.Last, isJournal: false));

    [Fact]
    public Task The_journal_keeps_every_event_through_an_upgrade_and_killed_leaders() =>
        Upgrade(WritingPrograms.Start(Release.Last, isJournal: true));

    /// <summary>The leader is killed once while the versions are mixed, and once after the upgrade.</summary>
    private async Task Upgrade(Task<IWritingCluster> start)
    {
        await using var cluster = await start;
        await cluster.WritesContinue();
        var (first, upgraded) = (await cluster.Leader(), new HashSet<int>());
        foreach (var node in MixedCluster.Members.OrderBy(node => node == first))
        {
            upgraded.Add(node);
            await Restart(node, cluster.Stop);
            if (upgraded.Count != 2)
                await Restart(await cluster.Leader(), cluster.Kill);
        }

        output.WriteLine($"{await cluster.AssertNothingIsLost()} writes are on all nodes");

        async Task Restart(int node, Func<int, Task> end)
        {
            await end(node);
            await cluster.WritesContinue();
            await cluster.Return(node, isReleased: !upgraded.Contains(node));
            await cluster.WritesContinue();
        }
    }
}
