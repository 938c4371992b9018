using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Stale reads: the maximum age of the data, and the entry that the answer must include.</summary>
public sealed class StaleReadSpecs
{
    private readonly Follower _follower = Follower(term: 1, log: [1, 1]);

    private static Read Within(double ms) => new(7, ReadConsistency.Stale, Ms(ms));

    private static Read AtLeast(long index) => new(7, ReadConsistency.Stale, MinIndex: index);

    private Turn Receive(AppendEntries append, double ms)
    {
        var turn = _follower.Receive(Other, append, Start + Ms(ms));
        Done(turn);
        return turn;
    }

    private bool IsAnswered(Read read, double ms)
    {
        var turn = _follower.On(read, Start + Ms(ms));
        if (turn.Reads.Count == 1)
            return true;
        Assert.IsType<ReadAnswer.Unavailable>(Assert.Single(turn.Answers).Outcome);
        return false;
    }

    [Fact]
    public void The_staleness_limit_is_the_age_of_the_data()
    {
        Receive(Append(1, 2, 1, commit: 2), 0);
        Assert.True(IsAnswered(Within(200), 150));
        Assert.False(IsAnswered(Within(200), 250));

        // the leader is active, but its entries have not arrived
        Receive(Append(1, 9, 1, commit: 9), 300);
        Assert.False(IsAnswered(Within(200), 300));
        Assert.True(IsAnswered(Within(400), 300));
    }

    [Fact]
    public void A_follower_that_is_always_slightly_behind_reports_the_age_of_its_data()
    {
        var last = 2L;
        for (var ms = 0; ms <= 1000; ms += 10, last++)
            Receive(Append(1, last, 1, Entries(last + 1, 1), commit: last + 5), ms);

        Assert.True(IsAnswered(Within(110), 1010));
        Assert.False(IsAnswered(Within(40), 1010));
    }

    [Fact]
    public void A_new_leader_without_a_committed_entry_does_not_refresh_the_age_of_the_data()
    {
        Receive(Append(1, 2, 1, commit: 2), 0);
        Receive(Append(2, 2, 1, commit: 2), 900);     // term 1 may have committed more entries than this leader knows
        Assert.False(IsAnswered(Within(200), 900));

        Receive(Append(2, 2, 1, Entries(3, 2), commit: 3), 910);
        Assert.True(IsAnswered(Within(200), 910));
    }

    [Fact]
    public void Reaching_the_low_commit_index_of_a_new_leader_later_does_not_make_the_data_recent()
    {
        Receive(Append(2, 2, 1, commit: 3), 0);
        Receive(Append(2, 2, 1, Entries(3, 1), commit: 3), 10);

        Assert.False(IsAnswered(Within(200), 10));
    }

    [Fact]
    public void An_empty_node_is_joining_until_it_has_the_commit_of_its_leaders_own_term()
    {
        var empty = Follower(term: 1, log: []);
        empty.Replica.Ledger.Apply(new EntriesAppended(0, []) { History = new JoinedHistory(7, Awaited: 0) });

        Done(empty.Receive(Other, Append(2, 0, 0, Entries(1, 1, 1), commit: 2), Start));
        Assert.Equal((2, true), (empty.Replica.CommitIndex, empty.Replica.IsJoining));

        Done(empty.Receive(Other, Append(2, 2, 1, Entries(3, 2), commit: 3), Start));
        Assert.False(empty.Replica.IsJoining);
    }

    [Fact]
    public void A_read_with_a_minimum_index_waits_until_that_entry_is_applied()
    {
        Receive(Append(1, 2, 1, commit: 2), 0);
        Assert.True(IsAnswered(AtLeast(2), 10));
        Assert.Empty(_follower.On(AtLeast(3), Start + Ms(10)).Reads);

        var turn = Receive(Append(1, 2, 1, Entries(3, 1), commit: 3), 20);

        Assert.Equal(new ReadGrant(7, 3), Assert.Single(turn.Reads));
    }

    [Fact]
    public void A_read_with_a_minimum_index_that_does_not_arrive_is_answered_with_Unavailable()
    {
        Receive(Append(1, 2, 1, commit: 2), 0);
        _follower.On(AtLeast(3), Start + Ms(10));
        Assert.Empty(Receive(Append(1, 2, 1, commit: 2), 900).Answers);

        var turn = Receive(Append(1, 2, 1, commit: 2), 1100);

        Assert.IsType<ReadAnswer.Unavailable>(Assert.Single(turn.Answers).Outcome);
    }

    [Fact]
    public void A_leader_confirms_with_a_round_that_its_data_is_recent()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, new AppendReply(1, true, 1, 0, 0, 1, 1)));
        Assert.Single(leader.On(Within(200), Start + Ms(5100)).Reads);

        var asks = leader.On(Within(200), Start + Ms(5300));
        Assert.Empty(asks.Reads);
        var round = asks.Sent<AppendEntries>(Other).Round;

        Assert.Single(leader.Receive(Other, new AppendReply(1, true, 1, 0, 0, round, 2), Start + Ms(5310)).Reads);
        Assert.Empty(leader.On(AtLeast(99), Start + Ms(5320)).Answers);
        var late = leader.Receive(Other, new AppendReply(1, true, 1, 0, 0, round, 2), Start + Ms(6320));
        Assert.IsType<ReadAnswer.Unavailable>(Assert.Single(late.Answers).Outcome);
    }
}
