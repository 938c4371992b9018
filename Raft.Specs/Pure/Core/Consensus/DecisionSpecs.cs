using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>The text of each decision has the reason and its numbers.</summary>
public sealed class DecisionSpecs
{
    private static string Line(Turn turn) => Assert.Single(turn.Decisions).ToString();

    [Theory]
    [InlineData(5, 3, 3, false, "Grants its vote to n2 for term 5")]
    [InlineData(5, 3, 3, true, "Grants its pre-vote to n2 for term 5")]
    [InlineData(3, 3, 3, false, "Refuses its vote to n2 for term 3: the current term is 4")]
    [InlineData(4, 3, 3, false, "Refuses its vote to n2 for term 4: this node voted for n3 in this term already")]
    [InlineData(5, 9, 2, false, "Refuses its vote to n2 for term 5: its last entry is 9 of term 2, "
        + "and this node's last entry is 3 of term 3")]
    public void A_vote_is_given_or_refused_with_its_reason(
        long term, long lastIndex, long lastTerm, bool preVote, string line)
    {
        var follower = Follower(term: 4, log: [1, 3, 3]);
        Done(follower.Receive(Third, new RequestVote(4, 3, 3)));

        Assert.Equal(line, Line(follower.Receive(Other, new RequestVote(term, lastIndex, lastTerm, preVote))));
    }

    [Fact]
    public void A_vote_is_refused_because_of_an_active_leader()
    {
        var follower = Follower(term: 4, log: [1]);
        follower.Receive(Third, Append(4, 1, 1), Start);

        var turn = follower.Receive(Other, new RequestVote(5, 3, 3), Start + Ms(100));

        Assert.Equal("Refuses its vote to n2 for term 5: n3 is the leader of term 4", Line(turn));
    }

    [Fact]
    public void An_election_reports_its_reason_and_its_result()
    {
        var follower = Follower(term: 4, log: [1]);
        follower.Receive(Third, Append(4, 1, 1), Start);
        var silent = follower.On(ElectionTimeout.Instance, Start + Ms(2000));
        var preVote = Done(silent).Receive(Other, new VoteReply(4, 5, true, PreVote: true));
        var vote = Done(preVote).Receive(Other, new VoteReply(5, 5, true));
        Done(vote);
        var cutOff = vote.Role.On(HeartbeatDue.Instance, Start + Ms(7000));

        Assert.Equal("Starts a pre-vote for term 5: leader n3 has sent no message for 2000 ms", Line(silent));
        Assert.Equal("Starts an election for term 5: a majority would vote for this node", Line(preVote));
        Assert.Equal("Is the leader of term 5; its last entry is 1", Line(vote));
        Assert.Equal("Steps down as leader of term 5: no majority has responded for 2000 ms", Line(cutOff));
    }

    [Fact]
    public void A_conflict_reports_the_refused_and_the_deleted_entries()
    {
        var follower = Follower(term: 4, log: [1, 1, 2, 2]);

        Assert.Equal(
            "Refuses entries from n2: they follow entry 9 of term 3, and on this node the log ends at 4",
            Line(follower.Receive(Other, Append(4, 9, 3))));
        Assert.Equal(
            "Refuses entries from n2: they follow entry 4 of term 3, and on this node that entry is of term 2",
            Line(follower.Receive(Other, Append(4, 4, 3))));
        Assert.Equal(
            "Deletes its uncommitted entries 3 to 4: n2 has another entry 3, of term 3",
            Line(follower.Receive(Other, Append(4, 2, 1, Entries(3, 3)))));
    }

    [Fact]
    public void A_member_with_another_disk_is_reported_once()
    {
        var known = ClusterConfiguration.Of(Voters(3).Members.Values.Select(m => m with { Incarnation = 40 }));
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 40, known));
        var follower = new Follower(new Replica(Me, new ConsensusSettings(), ledger, new Random(1), Start), Start);

        var first = follower.On(new Received(Third, new RequestVote(2, 9, 1), Incarnation: 41), Start);
        var second = follower.On(new Received(Third, new RequestVote(3, 9, 1), Incarnation: 41), Start);

        Assert.StartsWith("Ignores n3: its data folder was replaced", Line(first));
        Assert.Empty(second.Decisions);
    }

    [Fact]
    public void Ordinary_heartbeats_appends_and_commits_are_not_logged()
    {
        var leader = Leader(term: 0, log: []);
        var turns = new List<Turn> { leader.Receive(Other, new AppendReply(1, true, 1, 0, 0, 1, 1)) };
        turns.Add(leader.On(new Propose(1, EntryKind.Command, new byte[1]), Start + Ms(5001)));
        turns.Add(leader.On(Flush.Instance, Start + Ms(5001)));
        Done(turns[^1]);
        turns.Add(leader.Receive(Other, new AppendReply(1, true, 2, 0, 0, 1, 2)));
        turns.Add(leader.On(HeartbeatDue.Instance, Start + Ms(5200)));
        var follower = Follower(term: 4, log: [1]);
        turns.Add(follower.Receive(Other, Append(4, 1, 1, Entries(2, 4), commit: 2)));

        Assert.Equal(2, leader.Replica.CommitIndex);
        Assert.All(turns, turn => Assert.Empty(turn.Decisions));
    }
}
