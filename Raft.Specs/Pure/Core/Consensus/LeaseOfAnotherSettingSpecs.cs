using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>
/// An operator changes a setting node by node, as upgrade.md describes. Until all nodes have it, the voters must still
/// respect the lease of the leader.
/// </summary>
public sealed class LeaseOfAnotherSettingSpecs
{
    private static readonly TimeSpan Now = Start + TimeSpan.FromSeconds(6);

    /// <summary>Only the leader was started again with <c>raft.lease-reads = on</c>.</summary>
    [Fact]
    public void A_voter_without_lease_reads_does_not_end_the_lease_of_a_leader_with_them() =>
        NoVoteDuringLease(new ConsensusSettings { LeaseReads = true }, new ConsensusSettings(), votesAfter: Ms(20));

    /// <summary>The voters have a shorter election timeout already.</summary>
    [Fact]
    public void A_voter_with_a_shorter_election_timeout_does_not_end_the_lease_of_the_leader()
    {
        var voters = new ConsensusSettings { LeaseReads = true };
        var leaders = voters with { ElectionTimeoutMin = Ms(2000), ElectionTimeoutMax = Ms(4000) };

        NoVoteDuringLease(leaders, voters, votesAfter: Ms(600));
    }

    /// <summary>The messages are those of the nodes. The voter was started again with its old settings.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_voter_keeps_the_lease_that_it_has_confirmed_also_after_its_restart(bool restarts)
    {
        var leader = Leader(term: 1, log: [], settings: new ConsensusSettings
        {
            LeaseReads = true,
            ElectionTimeoutMin = Ms(2000),
            ElectionTimeoutMax = Ms(4000),
        });
        var heartbeat = leader.On(HeartbeatDue.Instance, Now).Sent<AppendEntries>(Other);
        Role voter = new Follower(Given.Node(Other, Voters(3), term: 2, log: []), Now);
        var turn = voter.Receive(Me, heartbeat, Now);
        var answer = turn.Sent<AppendReply>(Me);
        voter = turn.Role;
        Done(leader.Receive(Other, answer, Now));
        Done(leader.Receive(Other, answer with { MatchIndex = 1, Success = true }, Now));
        Assert.Single(leader.On(new Read(9, ReadConsistency.Lease), Now + Ms(1700)).Reads);

        if (restarts)
        {
            var ledger = new Ledger();
            ledger.Apply(new NodeBootstrapped("c", Other, 1, Voters(3)));
            ledger.Apply(new TermStarted(2));
            foreach (var happened in turn.Events)
                ledger.Apply(happened);
            voter = new Follower(new Replica(Other, new ConsensusSettings(), ledger, new Random(1), Now), Now);
        }

        Assert.False(voter.Receive(Third, new RequestVote(3, 9, 2), Now + Ms(1900)).Sent<VoteReply>(Third).Granted);
        var order = new RequestVote(3, 9, 2, Transfer: true) { IsOrdered = true };
        Assert.False(voter.Receive(Third, order, Now + Ms(1900)).Sent<VoteReply>(Third).Granted);
        voter = Done(voter.On(ElectionTimeout.Instance, Now + Ms(1990)));
        Assert.IsType<Follower>(voter);         // its own vote too
        Assert.True(voter.Receive(Third, new RequestVote(3, 9, 2), Now + Ms(2001)).Sent<VoteReply>(Third).Granted);
    }

    private static void NoVoteDuringLease(ConsensusSettings leaders, ConsensusSettings voters, TimeSpan votesAfter)
    {
        var leader = Leader(term: 1, log: [], settings: leaders);
        var heartbeat = leader.On(HeartbeatDue.Instance, Now).Sent<AppendEntries>(Other);
        Done(leader.Receive(Other, new AppendReply(2, true, 1, 0, 0, heartbeat.Round, heartbeat.Request), Now));
        Role voter = new Follower(Given.Node(Other, Voters(3), term: 2, log: [], voters), Now);
        voter = Done(voter.Receive(Me, Append(2, 0, 0), Now));

        // The leader's network fails. The others notice that their connections broke.
        voter = Done(voter.On(new PeerLost(Me), Now + Ms(10)));
        var vote = voter.Receive(Third, new RequestVote(3, 9, 2), Now + votesAfter).Sent<VoteReply>(Third);
        var read = leader.On(new Read(9, ReadConsistency.Lease), Now + votesAfter + Ms(10));

        Assert.False(
            vote.Granted && read.Reads.Count > 0,
            "the voter elects another leader, and the old one still answers lease reads from its old state");
    }
}
