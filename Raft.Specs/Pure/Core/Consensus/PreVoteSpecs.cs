using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Some nodes use pre-vote and others do not, as during an upgrade of one node at a time.</summary>
public sealed class PreVoteSpecs
{
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Nodes_with_and_without_pre_vote_elect_one_leader_together(bool candidateAsks, bool voterAsks)
    {
        var (me, _) = Candidate(term: 4, log: [1, 4], preVote: candidateAsks);
        Role voter = Follower(term: 4, log: [1, 4], settings: new ConsensusSettings { PreVote = voterAsks });
        var at = Start + TimeSpan.FromSeconds(5);
        Role role = me;

        // The nodes answer until the pre-vote, if there is one, and the election are complete.
        for (var round = 0; round < 2 && role is Candidate candidate; round++)
        {
            var request = new RequestVote(5, 2, 4, PreVote: candidate.IsPreVote);
            var reply = voter.Receive(Me, request, at).Sent<VoteReply>(Me);
            Assert.True(reply.Granted);
            role = Done(role.Receive(Other, reply, at));
        }

        Assert.Equal(5, Assert.IsType<Leader>(role).Replica.Ledger.Term);
    }

    /// <summary>The voter took part in an election for the next term, which nobody won.</summary>
    [Fact]
    public void The_pre_vote_of_a_voter_that_is_one_term_ahead_counts()
    {
        var asking = Candidate(term: 4, log: [1, 4]).Candidate;
        var voter = Follower(term: 5, log: [1, 4]);

        var reply = voter.Receive(Me, new RequestVote(5, 2, 4, PreVote: true)).Sent<VoteReply>(Me);
        var role = Done(asking.Receive(Other, reply));

        Assert.Equal((true, 5), (reply.Granted, reply.Term));
        Assert.False(Assert.IsType<Candidate>(role).IsPreVote);
    }

    [Fact]
    public void A_node_with_pre_vote_adopts_the_term_of_a_candidate_without_it()
    {
        var asking = Candidate(term: 4, log: [1, 4]).Candidate;

        var turn = asking.Receive(Other, new RequestVote(9, 1, 1));

        Assert.False(turn.Sent<VoteReply>(Other).Granted);
        Assert.Equal((9, NodeRole.Follower), (turn.Role.Replica.Ledger.Term, turn.Role.Kind));
    }
}
