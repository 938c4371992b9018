using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using static Raft.Specs.InProcess.Typed.Immutable.Succession.Rollout;

namespace Raft.Specs.InProcess.Typed.Immutable.Succession;

/// <summary>A release whose new version is not active yet.</summary>
public sealed class BeforeActivationSpecs : IDisposable
{
    private readonly Rollout _rollout = new(() => new Cafe(10));
    private int _conversions;

    public BeforeActivationSpecs() => _rollout.SellFive();

    public void Dispose() => _rollout.Dispose();

    [Fact]
    public void Readers_share_one_conversion_and_skip_a_state_on_which_it_throws()
    {
        var node = _rollout.Follower;
        _rollout.Deploy(() => new Cafe.Successor(10, sum => ++_conversions * 1000 / (60 - sum)), node);
        var feeds = Enumerable.Range(0, 3)
            .Select(_ => node.Group().Client.For<Cafe.Successor>().Changes().GetAsyncEnumerator()).ToList();
        _rollout.Cluster.Wait(Next());
        Assert.All(feeds, feed => Assert.Equal(100, feed.Current.State));

        var next = Next();
        _rollout.Send(new Cafe.Sell());
        _rollout.Settle();
        Assert.False(next.IsCompleted);
        Assert.Equal([ProblemCode.ConversionFails], ProblemsOf(node));

        _rollout.Send(new Cafe.Sell());
        _rollout.Settle();
        Assert.All(feeds, feed => Assert.Equal(-300, feed.Current.State));
        Assert.Empty(ProblemsOf(node));

        Task Next() => _rollout.Cluster.Start(() => Task.WhenAll(feeds.Select(one => one.MoveNextAsync().AsTask())));
    }

    [Fact]
    public void A_conversion_that_varies_is_neither_approved_nor_activated()
    {
        _rollout.Deploy(() => new Cafe.Successor(10, sum => sum + ++_conversions), _rollout.Nodes);

        Assert.Contains("different results", FailureOf(_rollout.Client.RehearseActivation(2)));
        Assert.Contains("different results", FailureOf(_rollout.Client.Activate(2)));
        Assert.Equal(60, _rollout.Send(new Cafe.Sell()));

        string FailureOf(Task call) => Assert.Throws<CommandFailedException>(() => _rollout.Cluster.Wait(call)).Message;
    }

    [Fact]
    public void An_addition_is_active_while_all_members_have_it()
    {
        var last = _rollout.Follower;
        _rollout.Deploy(() => new Cafe.WithTips(10), _rollout.Nodes.Except([last]));
        var client = ClientOf(_rollout.Nodes.First(node => node != last));
        Assert.False(IsActive(2));

        _rollout.Deploy(() => new Cafe.WithTips(10), last);
        Assert.Equal((true, false), (IsActive(2), IsActive(3)));

        _rollout.Deploy(() => new Cafe(10), last);
        Assert.False(IsActive(2));

        bool IsActive(int version) => _rollout.Cluster.Wait(client.IsActive(version).AsTask());
    }

    [Fact]
    public void With_an_old_leader_the_answers_name_only_old_members()
    {
        var node = _rollout.Follower;
        _rollout.Deploy(() => new Cafe.Successor(10), node);

        var command = _rollout.Cluster.Wait(ClientOf(node).TrySend(new Cafe.Close())).Outcome;
        var order = Assert.Throws<RaftRequestException>(() => _rollout.Cluster.Wait(_rollout.Client.Activate(2)));

        Assert.IsType<CommandAnswer.NeedsUpgrade>(command);
        Assert.All(_rollout.Nodes, one => Assert.Equal(one != node, order.Message.Contains(one.Name)));
    }
}
