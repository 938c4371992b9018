using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Empty nodes that start together ask each other for data, and then elect one leader.</summary>
public sealed class FirstElectionSpecs
{
    private static readonly VoteReply Empty = new(0, 1, false, PreVote: true) { LogEndTerm = 0, LogEndIndex = 0 };

    [Fact]
    public void A_node_campaigns_as_soon_as_the_last_member_has_said_that_it_is_empty() =>
        Assert.IsType<Candidate>(Done(WaitingForThird().Receive(Third, Empty)));

    [Fact]
    public void It_does_not_if_it_has_voted_for_another_founder_meanwhile()
    {
        var vote = WaitingForThird().Receive(Other, new RequestVote(1, 0, 0));
        Assert.True(vote.Sent<VoteReply>(Other).Granted);

        Assert.IsType<Follower>(Done(vote.Role.Receive(Third, Empty with { Term = 1 })));
    }

    private static Follower WaitingForThird()
    {
        var node = Follower(0, [], settings: new ConsensusSettings { Founders = Founders.Majority });
        var asked = Done(node.On(ElectionTimeout.Instance, Start + TimeSpan.FromSeconds(5)));
        return Assert.IsType<Follower>(Done(asked.Receive(Other, Empty)));
    }
}
