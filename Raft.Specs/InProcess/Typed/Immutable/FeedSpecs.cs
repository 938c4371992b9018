using System.Collections.Immutable;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>The change feed on a follower.</summary>
public sealed class FeedSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster = DiaryCluster.Of(() => new Diary(Buggy));
    private readonly TestNode _node;
    private readonly IAsyncEnumerator<RaftChange<ImmutableList<string>>> _feed;

    public FeedSpecs()
    {
        _cluster.Send(new Write("a"));
        _node = _cluster.Follower();
        _feed = _node.Client().Changes().GetAsyncEnumerator();
        Assert.Equal((null, 1), Next());
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void It_has_each_successful_command_also_of_timers_and_ends_with_its_node()
    {
        Assert.Throws<CommandFailedException>(() => _cluster.Send(new Write("bad")));
        _cluster.Send(new Later("b", 1));

        Assert.Equal((new Later("b", 1), 1), Next());
        Assert.Equal((new Write("b"), 2), Next());
        Assert.Equal(2, _feed.Current.Reply);
        _cluster.Wait(_node.Group().Stop());
        Assert.False(_cluster.Wait(_feed.MoveNextAsync().AsTask()));
    }

    [Fact]
    public void A_slow_reader_continues_with_the_present_state()
    {
        var client = _cluster.WaitForLeader().Client();
        foreach (var some in Enumerable.Repeat(new Write("b"), StateFeed.MaxChanges + 1).Chunk(500))
            _cluster.Wait(Task.WhenAll(some.Select(write => client.Send(write))));
        _cluster.Pass(1);

        Assert.Equal((null, StateFeed.MaxChanges + 2), Next());
        _cluster.Send(new Write("c"));
        Assert.Equal(new Write("c"), Next().Command);
    }

    [Fact]
    public void After_a_snapshot_of_the_leader_it_has_the_whole_state()
    {
        _cluster.Isolate(_node);
        _cluster.Pass(5);
        _cluster.Send(new Write("b"));
        _cluster.Snapshot(_cluster.WaitForLeader());

        _cluster.Heal();

        Assert.Equal((null, 2), Next());
    }

    [Fact]
    public void It_does_not_go_back_when_its_node_replays_the_log()
    {
        _node.Group().Suspend();
        _cluster.Pass(1);

        _node.Group().Resume();

        Assert.Equal((null, 1), Next());
    }

    private (IAnyRaftCommand? Command, int Count) Next()
    {
        Assert.True(_cluster.Wait(_cluster.Start(() => _feed.MoveNextAsync().AsTask())));
        return (_feed.Current.Command, _feed.Current.State.Count);
    }
}
