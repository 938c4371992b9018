using Akka.Actor;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.InProcess.Typed.Immutable;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using Raft.Testing.VirtualTime;
using static Raft.Specs.Pure.Typed.Diary;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>The client of a process whose own node cannot serve, in virtual time.</summary>
public sealed class FailoverRouteSpecs : IDisposable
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

    [Fact]
    public void Requests_about_the_own_node_and_those_of_its_local_client_end_with_it()
    {
        var own = _cluster.Follower();
        var (group, limit) = (own.Group(), DiaryCluster.Limit);
        _cluster.Wait(Send(ClientOf(own), "a"));
        _cluster.Isolate(own);
        var open = group.Client.Barrier(TimeSpan.FromHours(1));
        _cluster.Wait(_cluster.Start(() => group.Stop()));
        _cluster.Heal();

        Assert.Equal(2, _cluster.Wait(Send(ClientOf(own), "b")));

        Assert.IsType<ReadAnswer.Unavailable>(_cluster.Wait(open));
        Assert.Equal(new ReadAnswer.Unavailable("this node has stopped"), _cluster.Wait(group.Client.Barrier(limit)));
        Assert.False(_cluster.Wait(ClientOf(own).TryRead(new Texts(), ReadConsistency.Stale)).IsAnswered);
        Assert.Throws<TimeoutException>(() => _cluster.Wait(group.Client.Status(limit)));
        Assert.Throws<TimeoutException>(() => _cluster.Wait(group.Client.Backup(limit)));
        Assert.False(_cluster.Wait(group.Local.For<Diary>().TrySend(new Write("c"))).IsCommitted);
    }

    [Fact]
    public void The_local_client_of_a_removed_node_stays_there_while_the_other_one_goes_around_it()
    {
        var (own, leader) = (_cluster.Follower(), _cluster.WaitForLeader());
        _cluster.Wait(_cluster.Start(() => leader.Group().Client.Members.Remove(new(own.Name), DiaryCluster.Limit)));
        _cluster.Pass(5);

        var local = own.Group().Local.For<Diary>().TrySend(new Write("local"));

        Assert.Equal(1, _cluster.Wait(Send(ClientOf(own), "a")));
        Assert.Equal(RefusalCode.Removed, Assert.IsType<CommandAnswer.NotCommitted>(_cluster.Wait(local).Outcome).Code);
    }

    [Fact]
    public void The_actor_of_a_removed_node_sends_plain_commands_and_queries_away()
    {
        using var cluster = new RaftTestCluster(node => node.Start("bytes", Ballast.Create));
        var (own, leader) = (cluster.Follower(), cluster.WaitForLeader());
        cluster.Wait(cluster.Start(() => leader.Group().Client.Members.Remove(new(own.Name), DiaryCluster.Limit)));
        cluster.Pass(5);
        var (actor, seven) = (own.Group().Node, BitConverter.GetBytes(7));

        Assert.IsType<CommandAnswer.Committed>(cluster.Wait(actor.Ask(new ClientCommand(seven))));

        var read = cluster.Wait(actor.Ask<ReadAnswer.Value>(new ClientRead(seven, ReadConsistency.Linearizable)));
        Assert.Equal(seven, read.Result.ToArray());
    }

    /// <summary>In the new history another client has a session with that id, and has used its numbers.</summary>
    [Fact]
    public void The_session_of_an_earlier_history_is_not_used_with_a_node_that_starts_with_another()
    {
        using var cluster = new RaftTestCluster(node => node.Start("diary", () => new Diary()), nodes: 1);
        var node = cluster.WaitForLeader();
        var client = ClientOf(node);
        cluster.Wait(Send(client, "a"));
        cluster.Wait(cluster.Start(() => node.Group().Stop()));
        cluster.World.Disk.Erase($"raft-diary-{node.Name}");
        cluster.Wait(cluster.Start(() => Task.FromResult(node.Start("diary", () => new Diary()))));

        var other = ClientFactory.Through(node.System, "diary", node.Group().Node).For<Diary>();
        Assert.Equal(1, cluster.Wait(Send(other, "b")));
        Assert.Equal(2, cluster.Wait(Send(other, "c")));
        Assert.Equal(3, cluster.Wait(Send(client, "d")));

        Assert.Equal("b c d", cluster.Agreed());
    }

    [Fact]
    public void The_serving_check_tells_a_process_that_goes_around_its_node_from_one_that_is_cut_off()
    {
        var (own, leader) = (_cluster.Follower(), _cluster.WaitForLeader());
        _cluster.Pass(1);
        Assert.Equal((HealthStatus.Healthy, HealthStatus.Healthy), ReadyAndServing());

        _cluster.World.Network.Cut(own.Name, leader.Name);
        _cluster.Pass(5);
        Assert.Equal((HealthStatus.Unhealthy, HealthStatus.Degraded), ReadyAndServing());

        _cluster.Isolate(own);
        Assert.Equal((HealthStatus.Unhealthy, HealthStatus.Unhealthy), ReadyAndServing());

        _cluster.Heal();
        _cluster.Wait(_cluster.Start(() => own.Group().Stop()));
        Assert.Equal((HealthStatus.Unhealthy, HealthStatus.Degraded), ReadyAndServing());

        (HealthStatus, HealthStatus) ReadyAndServing() => (
            NodeChecks.Ready(own.Group()).Status,
            _cluster.Wait(_cluster.Start(() => NodeChecks.Of(HealthProbe.Serving, [own.Group()], false))).Status);
    }

    private static Task<int> Send(IRaftClient<Diary> client, string text) => client.Send(new Write(text));

    private static IRaftClient<Diary> ClientOf(TestNode node) => node.Client();
}
