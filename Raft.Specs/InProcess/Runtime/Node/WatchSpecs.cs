using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>An observer gets the pictures of a node, and does not change the node.</summary>
public sealed class WatchSpecs : NodeSpecs
{
    [Fact]
    public void The_events_of_an_election_name_the_candidate_the_voters_and_the_leader()
    {
        using var cluster = Watched(seed: 3);

        var leader = cluster.ElectNode();

        var term = leader.View!.Term;
        Assert.Contains(leader.Observer.Pictures, picture => picture.IsPreVote);
        Assert.Contains(
            leader.Observer.Pictures, p => p.Sent.Any(sent => sent.Message is RequestVote { PreVote: false }));
        Assert.Contains(
            cluster.But(leader).SelectMany(node => node.Observer.Pictures),
            picture => picture.VotedFor == leader.Id && picture.Term == term
                && picture.Sent.Any(sent =>
                    sent.To == leader.Id && sent.Message is VoteReply { Granted: true, PreVote: false }));
        Assert.Equal((NodeRole.Leader, term, leader.Id), Latest(leader));
    }

    [Fact]
    public void A_write_has_the_events_appended_committed_and_applied()
    {
        using var cluster = Watched(seed: 4);
        var leader = cluster.ElectNode();

        cluster.Set("ana", "4");

        var index = leader.Status()!.LastIndex;
        var appended = leader.Observer.Pictures.First(picture => picture.LastIndex == index);
        Assert.Equal(index, appended.Tail[^1].Index);
        Assert.True(appended.CommitIndex < index);
        Assert.Contains(leader.Observer.Pictures, p => p.CommitIndex == index && p.AppliedIndex == index);
    }

    [Fact]
    public void The_state_of_a_follower_shows_its_election_timeout()
    {
        using var cluster = Watched(seed: 5);
        var leader = cluster.ElectNode();
        cluster.Converge();

        var follower = cluster.But(leader).First();

        Assert.InRange(
            follower.Observer.Pictures[^1].WakesIn!.Value,
            TimeSpan.Zero,
            follower.Settings.Consensus.ElectionTimeoutMax);
    }

    [Fact]
    public void A_node_without_watchers_builds_no_state_reports()
    {
        using var cluster = Cluster(3);

        cluster.ElectNode();

        Assert.All(cluster.Nodes, node => Assert.Empty(node.Observer.Pictures));
    }

    [Fact]
    public void A_watcher_does_not_change_the_behaviour()
    {
        using var watched = Watched(seed: 6);
        using var alone = new VirtualRaft(3, seed: 6);

        foreach (var cluster in new[] { watched, alone })
        {
            cluster.ElectNode();
            cluster.Run(TimeSpan.FromSeconds(5));
        }

        Assert.Equal(alone.World.Network.Delivered, watched.World.Network.Delivered);
        Assert.Equal(alone.Nodes.SelectMany(node => node.Views), watched.Nodes.SelectMany(node => node.Views));
    }

    private static VirtualRaft Watched(int seed)
    {
        var cluster = new VirtualRaft(3, seed);
        foreach (var node in cluster.Nodes)
            node.Observer.IsWatched = true;
        return cluster;
    }

    private static (NodeRole Role, long Term, NodeId? Leader) Latest(VirtualNode node) =>
        (node.Observer.Pictures[^1].Role, node.Observer.Pictures[^1].Term, node.Observer.Pictures[^1].Leader);
}
