using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public class CandidacySpecs
{
    [Fact]
    public void A_follower_without_heartbeats_starts_a_pre_vote_in_its_term()
    {
        var (candidate, turn) = Candidate(term: 3, log: [3]);

        Assert.True(candidate.IsPreVote);
        Assert.Empty(turn.Events);
        Assert.Equal(new RequestVote(4, 1, 3, PreVote: true), turn.Sent<RequestVote>(Other));
    }

    [Fact]
    public void A_late_election_timeout_counts_only_if_its_time_has_passed()
    {
        var follower = Follower(term: 3, log: []);
        var turn = follower.On(ElectionTimeout.Instance, Start + Ms(100));
        Assert.False(turn.ChangesRole);
    }

    [Fact]
    public void A_won_pre_vote_starts_an_election_whose_requests_wait_for_the_durable_vote()
    {
        var (candidate, _) = Candidate(term: 3, log: [3]);
        var turn = candidate.Receive(Other, new VoteReply(3, 4, true, PreVote: true));

        Assert.Equal([new TermStarted(4), new VoteCast(4, Me)], turn.Unsaved());
        Assert.Empty(turn.Requests);
        Assert.Equal(new RequestVote(4, 1, 3), turn.Sent<RequestVote>(Third));
    }

    [Fact]
    public void Repeated_answers_of_one_voter_count_once()
    {
        var (candidate, _) = Candidate(term: 3, log: [], voters: 5, preVote: false);
        Role role = candidate;
        for (var i = 0; i < 4; i++)
            role = Done(role.Receive(Other, new VoteReply(4, 4, true)));
        Assert.IsType<Candidate>(role);
    }

    [Theory]
    [InlineData(4, 3, true)]    // two of four are not a majority
    [InlineData(4, 2, false)]
    public void A_majority_is_more_than_half(int voters, int votes, bool wins)
    {
        var (candidate, _) = Candidate(term: 3, log: [], voters, preVote: false);
        Role role = candidate;
        for (var voter = 2; voter <= votes; voter++)
            role = Done(role.Receive(new NodeId($"n{voter}"), new VoteReply(4, 4, true)));
        Assert.Equal(wins, role is Leader);
    }

    [Fact]
    public void An_answer_with_a_higher_term_is_not_a_vote()
    {
        var (candidate, _) = Candidate(term: 3, log: [], preVote: false);
        var role = Done(candidate.Receive(Other, new VoteReply(9, 9, true)));

        Assert.IsType<Follower>(role);
        Assert.Equal(9, role.Replica.Ledger.Term);
    }

    [Fact]
    public void An_answer_to_an_earlier_election_is_ignored()
    {
        var (candidate, _) = Candidate(term: 3, log: [], preVote: false);
        Assert.IsType<Candidate>(Done(candidate.Receive(Other, new VoteReply(3, 3, true))));
    }

    [Fact]
    public void A_late_pre_vote_does_not_count_as_a_vote()
    {
        var (canvass, _) = Candidate(term: 3, log: [], voters: 5);
        Role role = Done(canvass.Receive(Other, new VoteReply(3, 4, true, PreVote: true)));
        role = Done(role.Receive(Third, new VoteReply(3, 4, true, PreVote: true)));
        Assert.False(Assert.IsType<Candidate>(role).IsPreVote);

        role = Done(role.Receive(new NodeId("n4"), new VoteReply(3, 4, true, PreVote: true)));
        role = Done(role.Receive(new NodeId("n5"), new VoteReply(3, 4, true, PreVote: true)));

        Assert.IsType<Candidate>(role);
    }

    [Fact]
    public void A_candidate_follows_a_leader_of_the_same_term()
    {
        var (candidate, _) = Candidate(term: 3, log: [], preVote: false);
        var turn = candidate.Receive(Other, Append(4, 0, 0));

        Assert.IsType<Follower>(turn.Role);
        Assert.True(turn.Sent<AppendReply>(Other).Success);
        Assert.Equal(Other, turn.Role.Replica.Leader);
    }

    [Fact]
    public void A_lost_pre_vote_does_not_increase_the_term()
    {
        var (candidate, _) = Candidate(term: 3, log: []);
        var role = Done(candidate.Receive(Other, new VoteReply(3, 4, false, PreVote: true)));
        role = Done(role.Receive(Third, new VoteReply(3, 4, false, PreVote: true)));

        Assert.IsType<Follower>(role);
        Assert.Equal(3, role.Replica.Ledger.Term);
    }

    [Fact]
    public void A_single_voter_becomes_leader_when_its_vote_is_durable()
    {
        var (_, role) = (0, Done(Follower(term: 0, log: [], voters: 1).On(ElectionTimeout.Instance, Start + Ms(5000))));
        Assert.IsType<Leader>(role);
        Assert.Equal(1, role.Replica.CommitIndex);
    }

    [Fact]
    public void A_member_of_priority_zero_starts_no_election()
    {
        var ledger = new Ledger();
        ledger.Apply(
            new NodeBootstrapped(
                "c", Me, 1, ClusterConfiguration.Of(new Member(Me, "a:1", 0), new Member(Other, "b:1"))));
        var replica = new Replica(Me, new ConsensusSettings(), ledger, new Random(1), Start);
        var follower = new Follower(replica, Start);

        Assert.False(follower.On(ElectionTimeout.Instance, Start + Ms(9000)).ChangesRole);
        Assert.False(follower.Receive(Other, new TimeoutNow(0)).ChangesRole);
    }
}
