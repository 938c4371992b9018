using Raft.Actors.Protocol;
using Raft.Specs.Processes.Scenarios;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>What only real node actors in virtual time can show, beyond <see cref="ScenarioSpecs"/>.</summary>
public sealed class ClusterSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_new_node_without_members_logs_what_it_waits_for()
    {
        using var cluster = Cluster(1, s => s with { InitialConfiguration = ClusterConfiguration.Empty });

        cluster.Run(Second);

        Assert.Single(cluster[1].LogLines, line => line.Contains("n1 has no members", StringComparison.Ordinal));
    }

    /// <summary>The leader sends an entry from its memory to a follower that was away.</summary>
    [Fact]
    public void A_caller_may_use_its_buffer_again_after_the_answer()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        var absent = cluster.But(leader).Last();
        cluster.Isolate(absent);
        foreach (var key in new[] { "x", "y" })
        {
            var buffer = KeyValues.Set(key, "1").Command.ToArray();
            var write = key == "x"
                ? leader.Group.Client.Execute(buffer, Second)
                : leader.Group.Client.Execute(new ClientCommand(buffer), Second);
            cluster.RunUntil(() => write.IsCompleted, "the write");
            Array.Clear(buffer);
        }

        cluster.Heal();

        cluster.Converge();
        Assert.Equal(["x", "y"], absent.Content().Keys.Order());
    }

    [Fact]
    public void Only_a_transfer_of_leadership_leaves_the_nodes_without_a_leader_as_planned()
    {
        using var cluster = Cluster(3);
        var first = cluster.ElectNode();
        cluster.Converge();

        first.Request(new TransferLeadership(null));
        var second = cluster.ElectNode(but: first);
        cluster.Converge();
        var planned = cluster.Nodes.SelectMany(node => node.Views).Where(view => view.IsPlanned).ToList();
        second.Crash();
        cluster.ElectNode();

        Assert.Equal(2, planned.Count);
        Assert.All(planned, view => Assert.Equal((NodeRole.Follower, null), (view.Role, view.Leader)));
        Assert.Equal(2, cluster.Nodes.Sum(node => node.Views.Count(view => view.IsPlanned)));
    }

    [Fact]
    public void An_isolated_leader_steps_down_within_two_election_timeouts_and_names_no_leader()
    {
        using var cluster = Cluster(3);
        var first = cluster.ElectNode();
        cluster.Isolate(first);

        cluster.RunUntil(
            () => !first.Leads, "the leader to step down", first.Settings.Consensus.ElectionTimeoutMax * 2);

        Assert.Null(first.Status()!.Leader);
    }

    [Fact]
    public void A_cluster_without_faults_keeps_its_leader_and_its_term()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        var term = leader.View!.Term;

        cluster.Run(60 * Second);

        Assert.True(leader.Leads);
        Assert.Equal(term, leader.View!.Term);
        Assert.All(cluster.Nodes, n => Assert.Equal((NodeId?)leader.Id, n.View!.Leader));
    }
}
