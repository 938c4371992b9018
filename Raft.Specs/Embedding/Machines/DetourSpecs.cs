using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using Raft.Testing.VirtualTime;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.Embedding.Machines;

/// <summary>The injected client of a process whose own node cannot serve, in virtual time.</summary>
public sealed class DetourSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster = DiaryCluster.Of(() => new Diary());

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true, FaultKind.Fail)]
    [InlineData(true, FaultKind.FailButStored)]
    [InlineData(false, FaultKind.Fail)]
    internal void Commands_in_progress_are_applied_once_when_the_own_disk_fails(bool leads, FaultKind fault)
    {
        var own = leads ? _cluster.WaitForLeader() : _cluster.Follower();
        var client = ClientOf(own);
        _cluster.Wait(client.Send(new Write("a")));
        _cluster.World.Disk.Faults.Next($"raft-diary-{own.Name}", DiskOperation.Write, fault);

        var counts = _cluster.Wait(_cluster.Start(() => Task.WhenAll("bcd".Select(one => Send(client, $"{one}")))));

        Assert.True(own.Group().Stopped.IsFaulted);
        Assert.Equal([2, 3, 4], counts.Order());
        Assert.Equal(["a", "b", "c", "d"], _cluster.Wait(client.Read(new Texts())).Split(' ').Order());
    }

    [Fact]
    public void A_removed_node_sends_commands_and_queries_away_and_keeps_stale_reads()
    {
        var (own, leader) = (_cluster.Follower(), _cluster.WaitForLeader());
        var client = ClientOf(own);
        _cluster.Wait(client.Send(new Write("a")));
        _cluster.Wait(_cluster.Start(() => leader.Group().Client.Members.Remove(new(own.Name), DiaryCluster.Limit)));

        Assert.Equal(2, _cluster.Wait(client.Send(new Write("b"))));
        Assert.Equal("a b", _cluster.Wait(client.Read(new Texts())));
        Assert.Equal("a", _cluster.Wait(client.TryRead(new Texts(), ReadConsistency.Stale)).Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_has_lost_its_disk_and_is_removed_sends_commands_away(bool isRemovedFirst)
    {
        var (own, leader) = (_cluster.Follower(), _cluster.WaitForLeader());
        _cluster.Send(new Write("a"));
        _cluster.Crash(own);
        _cluster.World.Disk.Erase($"raft-diary-{own.Name}");
        if (!isRemovedFirst)
            _cluster.Restart(own);
        _cluster.Pass(2);
        _cluster.Wait(_cluster.Start(() => leader.Group().Client.Members.Remove(new(own.Name), DiaryCluster.Limit)));
        _cluster.Pass(30);
        _cluster.Restart(own);

        Assert.Equal(2, _cluster.Wait(Send(ClientOf(own), "b")));
    }

    [Fact]
    public void A_suspended_leader_sends_commands_away()
    {
        var own = _cluster.WaitForLeader();
        _cluster.Wait(Send(ClientOf(own), "a"));

        own.Group().Suspend();

        Assert.Equal(2, _cluster.Wait(Send(ClientOf(own), "b")));
    }

    [Fact]
    public void The_client_follows_when_its_member_fails_and_returns_to_a_restarted_node()
    {
        using var cluster = new RaftTestCluster(node => node.Start("diary", () => new Diary()), nodes: 5);
        cluster.WaitForLeader();
        var own = cluster.Nodes[0];
        var client = ClientOf(own);
        cluster.Wait(client.Send(new Write("a")));
        cluster.Wait(cluster.Start(() => own.Group().Stop()));
        foreach (var other in cluster.Nodes.Skip(1))
        {
            cluster.Isolate(other);
            cluster.Wait(client.Send(new Write(other.Name)));
            cluster.Heal();
        }

        cluster.Wait(cluster.Start(() => Task.FromResult(own.Start("diary", () => new Diary()))));

        Assert.Equal(6, cluster.Wait(client.Send(new Write("b"))));
        cluster.Pass(1);
        Assert.EndsWith("node-5 b", cluster.Wait(client.TryRead(new Texts(), ReadConsistency.Stale)).Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Without_any_serving_member_the_outcome_stays_known(bool isStopped)
    {
        var own = _cluster.Follower();
        var client = ClientOf(own);
        _cluster.Wait(client.Send(new Write("a")));
        _cluster.Isolate(own);
        if (isStopped)
            _cluster.Wait(_cluster.Start(() => own.Group().Stop()));
        _cluster.Pass(10);

        Assert.False(Assert.Throws<RaftRequestException>(() => _cluster.Wait(Send(client, "b"))).MayBeApplied);
    }

    [Fact]
    public void The_members_of_another_history_get_no_request()
    {
        var own = _cluster.Follower();
        var client = ClientOf(own);
        _cluster.Wait(client.Send(new Write("a")));
        _cluster.Wait(_cluster.Start(() => own.Group().Stop()));
        own.Group().Link.History = own.Group().Link.History! with { Epoch = 1L << 48 };

        var answer = _cluster.Wait(client.TrySend(new Write("b")));

        Assert.Contains("no other member serves", Assert.IsType<CommandAnswer.NotCommitted>(answer.Outcome).Reason);
    }

    [Fact]
    public void A_group_of_one_refuses_at_once_when_its_node_has_stopped()
    {
        using var cluster = new RaftTestCluster(node => node.Start("diary", () => new Diary()), nodes: 1);
        var client = ClientOf(cluster.WaitForLeader());
        cluster.Wait(client.Send(new Write("a")));
        cluster.Wait(cluster.Start(() => cluster.Nodes[0].Group().Stop()));

        var answer = cluster.Wait(client.TrySend(new Write("b")), TimeSpan.FromMilliseconds(1));

        Assert.Equal(new CommandAnswer.NotCommitted("this node has stopped"), answer.Outcome);
    }

    private static Task<int> Send(IRaftClient<Diary> client, string text) => client.Send(new Write(text));

    private static IRaftClient<Diary> ClientOf(TestNode node) => node.Group().Detour.For<Diary>();
}
