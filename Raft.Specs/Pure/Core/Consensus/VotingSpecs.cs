using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public class VotingSpecs
{
    [Fact]
    public void A_vote_is_on_disk_before_it_is_sent()
    {
        var turn = Follower(term: 1, log: []).Receive(Other, new RequestVote(2, 0, 0));

        Assert.Equal([new TermStarted(2), new VoteCast(2, Other)], turn.Unsaved());
        Assert.Empty(turn.Requests);
        Assert.True(turn.Sent<VoteReply>(Other).Granted);
    }

    [Fact]
    public void A_node_votes_for_only_one_candidate_in_a_term()
    {
        var follower = Follower(term: 1, log: []);
        var voted = Done(follower.Receive(Other, new RequestVote(2, 0, 0)));

        Assert.False(voted.Receive(Third, new RequestVote(2, 0, 0)).Sent<VoteReply>(Third).Granted);
        Assert.True(voted.Receive(Other, new RequestVote(2, 0, 0)).Sent<VoteReply>(Other).Granted);
    }

    [Theory]
    [InlineData(2, 3, false)]   // shorter, same term
    [InlineData(3, 3, true)]
    [InlineData(9, 2, false)]   // longer, but of an earlier term: the term counts first
    [InlineData(1, 4, true)]
    public void The_candidates_log_must_be_at_least_as_up_to_date(long lastIndex, long lastTerm, bool granted)
    {
        var turn = Follower(term: 3, log: [1, 3, 3]).Receive(Other, new RequestVote(5, lastIndex, lastTerm));
        Assert.Equal(granted, turn.Sent<VoteReply>(Other).Granted);
    }

    [Fact]
    public void A_follower_with_an_active_leader_refuses_its_vote_and_keeps_its_term()
    {
        var follower = Follower(term: 2, log: []);
        Done(follower.Receive(Other, Append(2, 0, 0), Start));

        var turn = follower.Receive(Third, new RequestVote(7, 0, 0), Start + Ms(100));

        Assert.False(turn.Sent<VoteReply>(Third).Granted);
        Assert.Empty(turn.Events);
        Assert.Equal(2, follower.Replica.Ledger.Term);
    }

    [Fact]
    public void A_follower_grants_its_vote_to_its_own_leader()
    {
        var follower = Follower(term: 2, log: []);
        Done(follower.Receive(Other, Append(2, 0, 0), Start));

        var turn = follower.Receive(Other, new RequestVote(3, 0, 0, PreVote: true), Start + Ms(100));
        Assert.True(turn.Sent<VoteReply>(Other).Granted);
    }

    [Fact]
    public void A_follower_grants_its_vote_in_a_leadership_transfer()
    {
        var follower = Follower(term: 2, log: []);
        Done(follower.Receive(Other, Append(2, 0, 0), Start));

        var turn = follower.Receive(Third, new RequestVote(3, 0, 0, Transfer: true), Start + Ms(100));
        Assert.True(turn.Sent<VoteReply>(Third).Granted);
    }

    [Fact]
    public void A_pre_vote_changes_neither_term_nor_vote_nor_deadline()
    {
        var follower = Follower(term: 2, log: []);
        var wake = follower.Wake.At;

        var turn = follower.Receive(Other, new RequestVote(3, 0, 0, PreVote: true), Start + Ms(300));

        Assert.True(turn.Sent<VoteReply>(Other).Granted);
        Assert.Empty(turn.Events);
        Assert.Equal(wake, follower.Wake.At);
    }

    [Fact]
    public void A_node_that_grants_its_vote_resets_its_election_timer()
    {
        var follower = Follower(term: 1, log: []);
        var role = Done(follower.Receive(Other, new RequestVote(2, 0, 0), Start + Ms(400)));
        Assert.True(role.Wake.At >= Start + Ms(900));
    }

    [Fact]
    public void A_request_of_an_earlier_term_is_refused_with_the_current_one()
    {
        var reply = Follower(term: 5, log: []).Receive(Other, new RequestVote(4, 9, 4)).Sent<VoteReply>(Other);
        Assert.Equal((5, false), (reply.Term, reply.Granted));
    }
}
