using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Replicated;
using Raft.Specs.InProcess.Typed.Immutable;
using Raft.Testing;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>A process whose node needs long for each write, in virtual time.</summary>
public sealed class SlowDiskSpecs
{
    private const string PatientElections = "raft.election-timeout { min = 8s, max = 10s }";

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [InlineData(false, 0.2)]
    [InlineData(false, 0.5)]
    [InlineData(false, 4)]
    [InlineData(true, 1.5)]
    public void It_commits_through_the_others_and_keeps_its_lock(bool leads, double seconds)
    {
        using var cluster = Start();
        var own = leads ? cluster.WaitForLeader() : cluster.Follower();
        var client = own.Group().Client;
        var held = cluster.Wait(cluster.Start(() => new ReplicatedContainers(client).Lock("door").Acquire()));
        SlowDown(cluster, seconds, own);

        var times = Write(cluster, client, count: 250);

        Assert.InRange(times.Max(), 0, 3);
        Assert.InRange(times.TakeLast(100).Max(), 0, 0.1);
        Assert.True(held.IsValid);
        Assert.Equal(seconds >= 0.5, NodeChecks.Ready(own.Group()).Description!.Contains("disk is slow"));
    }

    [Fact]
    public void A_follower_forwards_the_commands_of_clients_that_have_no_other_node()
    {
        using var cluster = Start();
        var own = cluster.Follower();
        SlowDown(cluster, 1.5, own);
        Write(cluster, cluster.WaitForLeader().Group().Client, count: 60);

        Assert.InRange(Write(cluster, own.Group().Local, count: 50).Max(), 0, 0.1);
    }

    [Fact]
    public void A_leader_that_keeps_its_followers_hands_over()
    {
        using var cluster = Start(PatientElections);
        var own = cluster.WaitForLeader();
        SlowDown(cluster, 1.2, own);

        Assert.InRange(Write(cluster, own.Group().Client, count: 12)[^1], 0, 0.1);
        Assert.NotSame(own, cluster.WaitForLeader());
    }

    [Fact]
    public void If_all_disks_are_slow_the_leader_stays_and_all_nodes_are_ready()
    {
        using var cluster = Start(PatientElections);
        var leader = cluster.WaitForLeader().Group();
        var term = leader.Leadership.Term;
        cluster.Pass(1);
        SlowDown(cluster, 1.2, [.. cluster.Nodes]);

        Write(cluster, leader.Client, count: 12);

        Assert.Equal(term, leader.Leadership.Term);
        Assert.All(cluster.Nodes, node => Assert.Equal(HealthStatus.Degraded, NodeChecks.Ready(node.Group()).Status));
    }

    private static RaftTestCluster Start(string hocon = "") =>
        new(node => node.Start("slow", () => new ContainerMachine()), hocon: hocon);

    private static void SlowDown(RaftTestCluster cluster, double seconds, params TestNode[] nodes) =>
        cluster.World.Disk.Faults.Rule = (id, _) => nodes.Any(node => id == $"raft-slow-{node.Name}")
            ? Fault.Slow(TimeSpan.FromSeconds(seconds))
            : Fault.None;

    /// <summary>Returns the seconds that each command has taken.</summary>
    private static List<double> Write(RaftTestCluster cluster, RaftClient client, int count)
    {
        var counter = new ReplicatedContainers(client, DiaryCluster.Limit).Counter("count");
        List<double> times = [];
        while (times.Count < count)
        {
            var begun = cluster.Now;
            Assert.True(cluster.Wait(cluster.Start(() => counter.Add(1))).IsCommitted);
            times.Add((cluster.Now - begun).TotalSeconds);
            cluster.Pass(0.1);
        }

        return times;
    }
}
