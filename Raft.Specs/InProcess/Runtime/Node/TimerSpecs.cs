using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Protocol;
using Raft.Specs.Processes.Scenarios;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>Heartbeats, the election timeout, and the reaction to a broken connection.</summary>
public sealed class TimerSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_node_without_a_leader_starts_a_pre_vote_after_its_election_timeout_and_not_before()
    {
        using var single = StartNode();
        var settings = single.Node.Settings.Consensus;

        single.World.Run(settings.ElectionTimeoutMin - TimeSpan.FromMilliseconds(2));
        Assert.Empty(single.Sent<RequestVote>(2));
        single.World.Run(settings.ElectionTimeoutMax - settings.ElectionTimeoutMin + TimeSpan.FromMilliseconds(2));

        Assert.True(Assert.Single(single.Sent<RequestVote>(2)).PreVote);
        Assert.Equal(0, single.Node.OnDisk.Term);
    }

    [Fact]
    public void A_node_that_gets_heartbeats_stays_a_follower()
    {
        using var single = StartNode();
        for (var i = 0; i < 100; i++)
        {
            single.Receive(2, SingleNode.Append(1, 0, 0, 0));
            single.World.Run(TimeSpan.FromMilliseconds(100));
        }

        Assert.Equal(NodeRole.Follower, single.Status.Role);
        Assert.Empty(single.Sent<RequestVote>(2));
    }

    [Fact]
    public void A_leader_sends_a_heartbeat_at_every_interval()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        cluster.Run(Second);
        var before = cluster.World.Network.Delivered;

        cluster.Run(10 * Second);

        var rounds = 10 * Second / leader.Settings.Consensus.HeartbeatInterval;
        // one request and one answer for each of two followers
        Assert.InRange(cluster.World.Network.Delivered - before, (rounds - 1) * 4, (rounds + 1) * 4);
    }

    [Fact]
    public void A_broken_connection_to_the_leader_starts_an_election_immediately()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        leader.Crash();

        foreach (var node in cluster.But(leader))
            Break(node, leader);

        cluster.RunUntil(
            () => cluster.Leader is not null, "a new leader, long before its followers' patience ends",
            leader.Settings.Consensus.ElectionTimeoutMin / 2);
    }

    [Fact]
    public void A_short_loss_of_a_connection_does_not_end_the_term_of_a_leader()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        var term = leader.View!.Term;
        cluster.Converge();

        Break(cluster.But(leader).First(), leader);
        cluster.Run(5 * Second);

        Assert.True(leader.Leads);
        Assert.Equal(term, leader.View!.Term);
    }

    [Fact]
    public void A_follower_with_a_disk_slower_than_the_election_timeout_causes_no_election()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var (term, slow) = (leader.View!.Term, cluster.But(leader).First());
        cluster.World.Disk.Faults.Next(
            slow.PersistenceId, DiskOperation.Write, FaultKind.None, slow.Settings.Consensus.ElectionTimeoutMax * 2);

        Assert.Equal(Written.Yes, cluster.Set("x", "1", via: cluster.NumberOf(leader)));
        cluster.Run(5 * Second);

        Assert.True(leader.Leads);
        Assert.Equal(term, leader.View!.Term);
        cluster.Converge();
    }

    [Fact]
    public void A_message_of_another_cluster_is_ignored()
    {
        using var single = StartNode();

        single.Receive(2, SingleNode.Append(9, 0, 0, 0), clusterId: "another");

        Assert.Equal(0, single.Status.Term);
        Assert.Contains(single.Node.LogLines, l => l.Contains("they are for n1 of cluster another"));
    }

    [Fact]
    public void A_message_for_another_node_is_ignored()
    {
        using var single = StartNode();

        single.Receive(2, SingleNode.Append(9, 0, 0, 0), to: "n3");

        Assert.Equal(0, single.Status.Term);
    }

    private static void Break(VirtualNode node, VirtualNode gone)
    {
        var there = new Address("akka.tcp", gone.Id.Value, $"host{gone.Id.Value[1..]}", 1);
        var here = new Address("akka.tcp", node.Id.Value, $"host{node.Id.Value[1..]}", 1);
        node.System.EventStream.Publish(new DisassociatedEvent(here, there, inbound: false));
    }
}
