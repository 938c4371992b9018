using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>An operator tells a node to campaign or to step down.</summary>
public sealed class OrderSpecs
{
    [Fact]
    public void A_campaign_command_starts_an_election_on_a_follower_that_gets_votes_despite_the_leader()
    {
        var turn = Follower(4, [1, 4]).On(CampaignNow.Instance, Start);

        var request = turn.Sent<RequestVote>(Other);
        Assert.Equal(new RequestVote(5, 2, 4, PreVote: false, Transfer: true) { IsOrdered = true }, request);
    }

    [Fact]
    public void With_lease_reads_the_leader_does_not_transfer_leadership_to_a_higher_priority()
    {
        var turn = Follower(4, [1, 4], settings: new ConsensusSettings { LeaseReads = true }).On(
            CampaignNow.Instance, Start);

        Assert.False(turn.Sent<RequestVote>(Other).Transfer);
    }

    [Fact]
    public void A_campaign_command_starts_an_election_on_a_leader_in_the_next_term()
    {
        var turn = Leader(4, [1]).On(CampaignNow.Instance, Start + Ms(6000));

        Assert.Equal(6, turn.Sent<RequestVote>(Other).Term);
        Assert.Equal(NodeRole.Candidate, turn.Role.Kind);
    }

    [Fact]
    public void A_step_down_command_makes_a_leader_a_follower_of_its_term_without_a_leader()
    {
        var leader = Leader(4, [1]);

        var turn = leader.On(StepDownNow.Instance, Start + Ms(6000));

        Assert.Equal(
            (NodeRole.Follower, 5L, null), (Done(turn).Kind, leader.Replica.Ledger.Term, leader.Replica.Leader));
    }

    [Fact]
    public void A_step_down_command_resets_the_election_timer_of_a_follower()
    {
        var follower = Follower(4, [1]);

        follower.On(StepDownNow.Instance, Start + Ms(400));

        Assert.InRange(follower.Wake.At, Start + Ms(900), Start + Ms(1400));
    }
    [Fact]
    public void A_node_that_finds_no_group_bootstraps_one_and_the_others_join_it()
    {
        var nonMember = Follower(term: 0, log: [], voters: 0);

        var leader = Done(nonMember.On(new BootstrapGroup([.. Voters(3).Members.Values]), Start));

        var members = leader.Replica.Ledger.Configuration;
        Assert.Equal(NodeRole.Leader, leader.Kind);
        Assert.Equal([Me], members.Voters);
        Assert.Equal(Voters(3).Voters, members.Target!);
        Assert.NotEqual(0, members.Epoch);
    }

    [Fact]
    public void A_member_of_a_group_does_not_bootstrap_another_one()
    {
        var turn = Follower(4, [1, 4]).On(new BootstrapGroup([new Member(Me, "host1:1")]), Start);

        Assert.Empty(turn.Events);
    }
}
