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
    [Fact]
    public void Timers_count_towards_the_share_until_their_node_stops()
    {
        using var cluster = WithManyTimers("raft.memory = 2MiB");

        var node = cluster.Follower();
        var plan = MemoryPlans.Of(node.System).For(new(2 << 20));
        Assert.InRange(plan.Used(MemoryShare.State), 1 << 20, 2 << 20);
        cluster.Wait(node.Group().Stop());
        Assert.Equal(0, plan.Used(MemoryShare.State));
    }

    [Theory]
    [InlineData("raft.memory = 2MiB")]
    [InlineData("raft.state-share = 1MiB")]
    public void Beyond_the_share_they_stop_growth_but_still_fire_and_free_it(string hocon)
    {
        using var cluster = WithManyTimers(hocon);

        var answer = cluster.Wait(cluster.WaitForLeader().Client().TrySend(new Write("b")));
        cluster.Pass(15);

        Assert.IsType<CommandAnswer.StateFull>(answer.Outcome);
        Assert.Equal(802, cluster.Send(new Write("b")));
    }

    [Fact]
    public void A_state_without_a_reported_size_counts_by_its_snapshot()
    {
        using var cluster = new RaftTestCluster(
            node => node.Start("pile", () => new Pile()), nodes: 1, hocon: "raft.memory = 1MiB");
        var client = cluster.WaitForLeader().Group().Client.For<Pile>();

        Assert.IsType<CommandAnswer.Committed>(Keep(400_000));
        Assert.Contains("raft snapshot", Assert.IsType<CommandAnswer.StateFull>(Keep(1)).Reason);
        Assert.IsType<CommandAnswer.Committed>(Keep(0));
        Assert.IsType<CommandAnswer.Committed>(Keep(1));

        CommandAnswer Keep(int length)
        {
            var outcome = cluster.Wait(client.TrySend(new Pile.Keep(length))).Outcome;
            cluster.Snapshot(cluster.Nodes[0]);
            cluster.Pass(1);
            return outcome;
        }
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

    private sealed class Pile : RaftMachine<string>
    {
        public Pile() : base("") => Command((Keep keep) => { State = new string('x', keep.Length); });

        protected override bool MayGrow(IAnyRaftCommand command) => command is not Keep { Length: 0 };

        [RaftType("keep")] public sealed record Keep(int Length) : IRaftCommand;
    }
}
