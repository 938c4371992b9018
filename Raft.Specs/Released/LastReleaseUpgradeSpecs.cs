using Raft.Specs.Tools.Released;
using Xunit.Abstractions;

namespace Raft.Specs.Released;

/// <summary>
/// Three processes of the last release and of this build replace each other under load, in each use: with an old
/// leader, with a new one, back to the release, and then for good.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class LastReleaseUpgradeSpecs(ITestOutputHelper output)
{
    [Fact]
    public Task The_store_keeps_every_write() => Upgrade(WritingStore.Start(Release.Last));

    [Fact]
    public Task A_machine_keeps_every_write_timer_and_effect() =>
        Upgrade(WritingPrograms.Start(Release.Last, WritingNode.Kind.Machine));

    [Fact]
    public Task The_journal_keeps_every_event() =>
        Upgrade(WritingPrograms.Start(Release.Last, WritingNode.Kind.Journal));

    [Fact]
    public Task Tables_keep_every_row_receipt_timer_and_effect() =>
        Upgrade(WritingPrograms.Start(Release.Last, WritingNode.Kind.Tables));

    [Fact]
    public Task A_placed_set_keeps_every_row_receipt_timer_and_effect() =>
        Upgrade(WritingPrograms.Start(Release.Last, WritingNode.Kind.Placed));

    private async Task Upgrade(Task<IWritingCluster> start)
    {
        await using var cluster = await start;
        await cluster.WritesContinue();
        var leader = (await cluster.Leaders())[0];
        var order = MixedCluster.Members.OrderBy(node => node == leader).ToList();
        HashSet<int> upgraded = [];

        await Replace(order[0], isReleased: false);
        await WriteUnderALeader(isReleased: true);
        await Replace(order[1], isReleased: false);
        await WriteUnderALeader(isReleased: false);
        await Replace(order[1], isReleased: true);
        await Replace(order[0], isReleased: true);
        foreach (var node in order)
            await Replace(node, isReleased: false);
        await Restart((await cluster.Leaders())[0], cluster.Kill);

        output.WriteLine($"{await cluster.AssertNothingIsLost()} writes are on all nodes");

        Task Replace(int node, bool isReleased)
        {
            _ = isReleased ? upgraded.Remove(node) : upgraded.Add(node);
            return Restart(node, cluster.Stop);
        }

        // Two nodes have that version, so one of them takes over if the third is killed.
        Task WriteUnderALeader(bool isReleased) => Wait.Until("that version leads the other", async () =>
        {
            var before = await cluster.Leaders();
            await cluster.WritesContinue();
            if (before.Intersect(await cluster.Leaders()).Any(node => upgraded.Contains(node) != isReleased))
                return true;
            await Restart(before[0], cluster.Kill);
            return false;
        });

        async Task Restart(int node, Func<int, Task> end)
        {
            await end(node);
            await cluster.WritesContinue();
            await cluster.Return(node, isReleased: !upgraded.Contains(node));
            await cluster.WritesContinue();
        }
    }
}
