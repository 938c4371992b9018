using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>A lease read is correct only while no other leader can be elected. So only time may end a lease.</summary>
public class LeaseSpecs
{
    private static readonly ConsensusSettings Leases = new() { LeaseReads = true };

    [Fact]
    public void A_broken_connection_does_not_end_the_leaders_lease()
    {
        var follower = Following(Other);
        var patience = follower.Wake.At;

        Done(follower.On(new PeerLost(Other), Start + Ms(10)));

        Assert.Equal(patience, follower.Wake.At);
        Assert.False(follower.Receive(Third, new RequestVote(3, 0, 0), Start + Ms(100)).Sent<VoteReply>(Third).Granted);
    }

    [Fact]
    public void Without_lease_reads_a_broken_connection_ends_the_wait()
    {
        var follower = Following(Other, new ConsensusSettings());

        Done(follower.On(new PeerLost(Other), Start + Ms(10)));

        Assert.Equal(Start + Ms(10), follower.Wake.At);
    }

    [Fact]
    public void A_later_term_does_not_end_the_lease_of_the_earlier_leader()
    {
        var follower = Following(Other);
        var later = Done(follower.Receive(Third, new VoteReply(5, 5, false), Start + Ms(50)));

        Assert.Equal(5, later.Replica.Ledger.Term);
        Assert.False(later.Receive(Third, new RequestVote(6, 0, 0), Start + Ms(100)).Sent<VoteReply>(Third).Granted);
        Assert.True(later.Receive(Third, new RequestVote(6, 0, 0), Start + Ms(501)).Sent<VoteReply>(Third).Granted);
    }

    [Fact]
    public void A_leader_that_sent_TimeoutNow_serves_no_lease_read_in_that_term()
    {
        var at = Start + TimeSpan.FromSeconds(5);
        var leader = Leader(term: 1, log: [], settings: Leases);
        Done(leader.Receive(Other, Keeps(1, 1), at));
        Assert.Single(leader.On(new Read(1, ReadConsistency.Lease), at).Reads);

        Assert.Single(leader.On(new StartTransfer(2, Other), at).Requests, o => o.Message is TimeoutNow);
        Done(leader.Receive(Other, Keeps(1, 2), at + Ms(900)));
        // the leader gives up the transfer, but the message can still arrive
        Done(leader.On(HeartbeatDue.Instance, at + Ms(1001)));
        Done(leader.Receive(Other, Keeps(2, 3), at + Ms(1002)));

        Assert.Empty(leader.On(new Read(3, ReadConsistency.Lease), at + Ms(1003)).Reads);
    }

    [Fact]
    public void An_operator_cannot_end_the_lease_that_this_node_confirmed()
    {
        var follower = Following(Other);

        var turn = follower.On(CampaignNow.Instance, Start + Ms(499));

        Assert.Empty(turn.Events);
        Assert.Equal("Refuses the election that an operator requested: a leader may still have a lease. "
            + "Transfer leadership instead", Assert.Single(turn.Decisions).ToString());
        Assert.Equal(3, follower.On(CampaignNow.Instance, Start + Ms(500)).Sent<RequestVote>(Third).Term);
    }

    /// <summary>The answer of a follower that keeps the lease.</summary>
    private static AppendReply Keeps(long round, long request) =>
        new(2, true, 1, 0, 0, round, request) { LeaseMs = Leases.LeaseMs };

    private static Follower Following(NodeId leader, ConsensusSettings? settings = null)
    {
        var follower = Follower(term: 2, log: [], settings: settings ?? Leases);
        Done(follower.Receive(leader, Append(2, 0, 0), Start));
        return follower;
    }
}
