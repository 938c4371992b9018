using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>What a RaftMachine holds besides its state, and the share that it gets.</summary>
public sealed class MachineMemorySpecs
{
    private const string Warning = "With its timers and effects, the state is too large";

    [Fact]
    public void By_default_timers_beyond_the_share_are_counted_and_reported_and_nothing_is_refused()
    {
        using var cluster = WithManyTimers("raft.memory = 2MiB");

        Assert.Equal(2, cluster.Send(new Write("b")));
        Assert.Equal(3, cluster.Log.Count(line => line.Contains(Warning)));
        var node = cluster.Follower();
        var plan = MemoryPlans.Of(node.System).For(new(2 << 20));
        Assert.InRange(plan.Held(MemoryShare.State), 1 << 20, 2 << 20);
        cluster.Wait(node.Group().Stop());
        Assert.Equal(0, plan.Held(MemoryShare.State));
    }

    [Fact]
    public void With_a_fixed_share_they_stop_growth_but_still_fire_and_free_it()
    {
        using var cluster = WithManyTimers("raft.state-share = 1MiB");

        var answer = cluster.Wait(cluster.WaitForLeader().Client().TrySend(new Write("b")));
        cluster.Pass(15);

        Assert.IsType<CommandAnswer.StateFull>(answer.Outcome);
        Assert.Equal(802, cluster.Send(new Write("b")));
        Assert.DoesNotContain(cluster.Log, line => line.Contains(Warning));
    }

    [Theory]
    [InlineData("auto", 1344, 576, 0)]
    [InlineData("2GiB", 2048, 96, 0)]
    [InlineData("3GiB", 2252, 48, 1)]
    public void The_other_shares_come_from_what_the_state_leaves(string share, long stateMiB, long logMiB, int warnings)
    {
        var read = new SettingsReader(ConfigurationFactory.ParseString($"memory=3GiB, state-share={share}"), "raft");

        var amount = MemoryPlans.AmountOf(read);

        Assert.Equal(stateMiB, amount.LimitOf(MemoryShare.State) >> 20);
        Assert.Equal(logMiB, amount.LimitOf(MemoryShare.Log) >> 20);
        Assert.Equal(warnings, read.Warnings.Count);
    }

    [Fact]
    public async Task A_feed_skips_small_commands_with_large_states_but_only_if_its_reader_is_behind()
    {
        await using var hosts = new GroupHosts(hocon: "raft.memory = 256MiB");
        var group = hosts.Start("diary", () => new Diary(_ => GC.KeepAlive(new byte[20 << 20])))[0];
        var client = group.Client.For<Diary>(GroupHosts.MaxWait);
        await using var feed = client.Changes().GetAsyncEnumerator();
        await feed.MoveNextAsync();

        for (var count = 0; count < 6; count++)
        {
            await client.Send(new Write("a"));
            await feed.MoveNextAsync();
            Assert.NotNull(feed.Current.Command);
        }

        for (var count = 0; count < 6; count++)
            await client.Send(new Write("b"));
        await feed.MoveNextAsync();
        Assert.Null(feed.Current.Command);
    }

    [Fact]
    public void A_map_is_built_from_sorted_items_without_a_list_of_them()
    {
        const int count = 100_000, pairBytes = 16;
        var items = Enumerable.Range(0, count).Select(key => KeyValuePair.Create((long)key, 1L));
        _ = new RaftMap<long, long>(items.Take(100));

        var extra = Allocated(() => new RaftMap<long, long>(items)) - Allocated(() => SortedTree<long, long>.Of(items));

        Assert.True(extra < count * pairBytes / 2, $"The map has allocated {extra} bytes besides its tree");

        static long Allocated(Func<object> create)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            create();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static RaftTestCluster WithManyTimers(string hocon)
    {
        var cluster = DiaryCluster.Of(() => new Diary(), hocon: hocon);
        cluster.Send(new Write("a"));
        var client = cluster.WaitForLeader().Client();
        foreach (var some in Enumerable.Range(0, 800).Chunk(100))
            cluster.Wait(Task.WhenAll(some.Select(number => client.Send(new Later($"{number,250}", 10)))));
        cluster.Pass(1);
        return cluster;
    }
}
