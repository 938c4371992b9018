using Raft.Actors;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups.Shards;

/// <summary>The shards of a process take their roles only when none of them can refuse the release any more.</summary>
public sealed class ReplayBarrierSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster;
    private IReadOnlyList<RaftGroup> _shards = [];
    private Func<Cafe> _release = () => new Cafe(price: 10);

    public ReplayBarrierSpecs()
    {
        _cluster = new(
            node => _shards = RaftGroups.Get(node.System).StartShards("cafe", 3, _release),
            nodes: 1);
        Sell(_shards[2]);
        _cluster.Advance(TimeSpan.FromSeconds(1));
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void One_refusal_stops_all_until_the_rollback()
    {
        Restart(() => new Cafe(price: 12));
        Assert.All(_shards, shard => Assert.False(shard.Link.Started.IsCompleted));
        Assert.Contains("cafe-3 refuses this release", _shards[0].Stopped.Exception?.Message);

        Restart(() => new Cafe(price: 10));
        Assert.Equal([10, 10, 20], _shards.Select(Sell).ToList());
    }

    [Fact]
    public void A_refusal_does_not_stop_the_node_that_a_restore_starts()
    {
        Restart(() => new Cafe(price: 12));

        Assert.Equal(12, Sell(RaftGroups.Get(_shards[0].System).Start(_shards[0].Recipe!)));
    }

    [Fact]
    public void A_shard_that_fails_for_another_reason_holds_nobody_up()
    {
        var created = 0;
        Restart(() => ++created == 1 ? throw new IOException("damaged") : new Cafe(price: 10));

        Assert.Equal(2, _shards.Count(shard => shard.Link.Started.IsCompletedSuccessfully));
    }

    [Fact]
    public void A_deleted_shard_holds_nobody_up()
    {
        _cluster.Wait(_cluster.Start(() => _shards[0].Stop()));
        _cluster.Wait(_cluster.Start(() => RaftGroups.Get(_shards[0].System).Destroy("cafe-1")));

        Restart(_release);

        Assert.Equal(20, Sell(_shards[2]));
    }

    private long Sell(RaftGroup shard) =>
        _cluster.Wait(_cluster.Start(() => shard.Client.For<Cafe>().Send(new Cafe.Sell())));

    private void Restart(Func<Cafe> release)
    {
        _release = release;
        _cluster.Restart(_cluster.Nodes[0]);
        _cluster.Advance(TimeSpan.FromSeconds(1));
    }
}
