using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class VoteCountSpecs
{
    [Fact]
    public void Only_the_first_answer_of_a_voter_counts()
    {
        var votes = new VoteCount(Voters(5), term: 4);
        foreach (var granted in new[] { true, true, true, false })
            votes.Note(Me, granted);
        Assert.Equal(VoteResult.Pending, votes.Result);

        votes.Note(Other, true);
        votes.Note(Third, true);

        Assert.Equal((4, VoteResult.Won), (votes.Term, votes.Result));
    }

    [Fact]
    public void Votes_of_nodes_that_are_not_voters_do_not_count()
    {
        var votes = new VoteCount(Voters(3), term: 4);
        votes.Note(Me, true);
        votes.Note(new NodeId("n8"), true);
        votes.Note(new NodeId("n9"), true);

        Assert.Equal(VoteResult.Pending, votes.Result);
    }

    [Fact]
    public void An_election_is_lost_when_a_majority_refuses()
    {
        var votes = new VoteCount(Voters(3), term: 4);
        votes.Note(Other, false);
        Assert.Equal(VoteResult.Pending, votes.Result);

        votes.Note(Third, false);

        Assert.Equal(VoteResult.Lost, votes.Result);
    }
}
