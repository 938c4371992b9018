using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>
/// After the leader's crash all followers start elections at the same time. The votes must not split, because the next
/// try comes only after an election timeout.
/// </summary>
public sealed class LeaderCrashSpecs
{
    [Fact]
    public void One_of_two_nodes_that_start_elections_together_gives_up() =>
        Assert.Equal((NodeRole.Candidate, NodeRole.Follower), AfterCrash());

    [Fact]
    public void The_node_with_the_lower_priority_gives_up() =>
        Assert.Equal((NodeRole.Follower, NodeRole.Candidate), AfterCrash(priority: 2));

    [Fact]
    public void A_node_does_not_give_up_for_a_node_that_lacks_entries() =>
        Assert.Equal((NodeRole.Candidate, NodeRole.Candidate), AfterCrash(log: [1, 1]));

    [Fact]
    public void A_node_that_has_started_a_term_does_not_give_up()
    {
        var (role, _) = StartsElection(Follower(Other, Voters(3), log: [1]), Me);
        role = Done(role.Receive(Me, new VoteReply(1, 2, true, PreVote: true), Start));

        var after = Done(role.Receive(Me, new RequestVote(3, 1, 1, PreVote: true), Start));

        Assert.Equal((NodeRole.Candidate, 2), (after.Kind, after.Replica.Ledger.Term));
    }

    [Fact]
    public void Without_pre_vote_a_broken_connection_starts_no_election()
    {
        var follower = Follower(Other, Voters(3), log: [1], new ConsensusSettings { PreVote = false });

        Done(follower.On(new PeerLost(Third), Start));

        // It would end the term of a leader that still works.
        Assert.True(follower.Wake.At > Start + Ms(400));
    }

    /// <summary>
    /// The roles of the first and the second node, after the third one crashed and each got the other's request.
    /// </summary>
    private static (NodeRole First, NodeRole Second) AfterCrash(int priority = 1, long[]? log = null)
    {
        var group = ClusterConfiguration.Of(
            Voters(3).Members.Values.Select(m => m.Node == Other ? m with { Priority = priority } : m));
        var (first, ofFirst) = StartsElection(Follower(Me, group, log: [1]), Other);
        var (second, ofSecond) = StartsElection(Follower(Other, group, log ?? [1]), Me);
        return (Done(first.Receive(Other, ofSecond, Start)).Kind, Done(second.Receive(Me, ofFirst, Start)).Kind);
    }

    private static (Role Role, RequestVote Request) StartsElection(Follower follower, NodeId other)
    {
        Done(follower.On(new PeerLost(Third), Start));
        var turn = follower.On(follower.Wake.Signal, Start);
        var request = turn.Sent<RequestVote>(other);
        return (turn.Role, request);
    }

    /// <summary>A follower of the third node.</summary>
    private static Follower Follower(
        NodeId self, ClusterConfiguration group, long[] log, ConsensusSettings? settings = null)
    {
        var follower = new Follower(Given.Node(self, group, term: 1, log, settings), Start);
        return Assert.IsType<Follower>(Done(follower.Receive(Third, Append(1, log.Length, 1), Start)));
    }
}
