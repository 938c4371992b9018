using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public class LeadingSpecs
{
    private static AppendReply Holds(long term, long match, long round = 1) => new(term, true, match, 0, 0, round, 1);

    /// <summary>Writes one entry. Returns the turn in which the second node acknowledges it.</summary>
    private static Turn Commit(Leader leader, long index, TimeSpan at)
    {
        leader.On(new Propose(1, EntryKind.Command, new byte[] { 1 }), at);
        Done(leader.On(Flush.Instance, at));
        return leader.Receive(Other, Holds(1, index), at);
    }

    [Fact]
    public void A_new_leader_appends_a_no_op_and_sends_it_immediately()
    {
        var leader = Leader(term: 3, log: [1, 3]);
        var noOp = leader.Replica.Ledger.Log[3];
        Assert.Equal((EntryKind.NoOp, 4), (noOp.Kind, noOp.Term));
    }

    [Fact]
    public void The_cluster_clock_continues_from_the_last_entry_of_the_leader()
    {
        var replica = Given.Node(term: 3, log: [], voters: 1);
        var last = Given.Entry(1, 3) with { ClockMs = 70_000 };
        replica.Ledger.Apply(new EntriesAppended(0, [last]));
        var leader = Assert.IsType<Leader>(
            Done(new Follower(replica, Start).On(ElectionTimeout.Instance, Start + Ms(5000))));

        Assert.Equal(70_000, leader.Replica.Ledger.Log[2].ClockMs);
        Assert.Equal(70_250, leader.ClockMs(Start + Ms(5250)));
    }

    [Fact]
    public void Entries_of_an_earlier_term_are_not_committed_by_counting()
    {
        // Figure 8: a majority has entry 2 of term 2. It is committed only with an entry of the leader's own term.
        var leader = Leader(term: 3, log: [1, 2]);
        var turn = leader.Receive(Other, Holds(4, 2));
        Assert.Empty(turn.Committed);

        turn = leader.Receive(Other, Holds(4, 3));
        Assert.Equal([1L, 2, 3], turn.Committed.Select(c => c.Entry.Index));
    }

    [Fact]
    public void The_leader_sends_entries_before_its_own_write_ends_but_its_copy_counts_only_when_durable()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        Done(leader.On(new Propose(7, EntryKind.Command, new byte[] { 1 }), Start + Ms(6000)));

        var turn = leader.On(Flush.Instance, Start + Ms(6000));
        Assert.Contains(turn.Requests, m => m.To == Other && m.Message is AppendEntries { Entries.Count: 1 });
        Assert.Empty(turn.Committed);
        Done(turn);
        Assert.Empty(turn.Committed);

        turn = leader.Receive(Other, Holds(1, 2));
        Assert.Equal(7, Assert.Single(turn.Committed).Ticket);
    }

    [Fact]
    public void Several_proposals_become_one_event_and_one_message()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        for (var i = 1; i <= 50; i++)
            leader.On(new Propose(i, EntryKind.Command, new byte[] { 1 }), Start + Ms(6000));
        Assert.Equal((Flush.Instance, TimeSpan.Zero), leader.Wake);
        var turn = leader.On(Flush.Instance, Start + Ms(6000));

        Assert.Equal(50, Assert.IsType<EntriesAppended>(Assert.Single(turn.Events)).Entries.Count);
        Assert.Single(turn.Requests, m => m.To == Other);
    }

    [Fact]
    public void The_next_batch_waits_until_the_one_before_is_committed()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        Done(leader.On(HeartbeatDue.Instance, Start + Ms(6000)));
        leader.On(new Propose(1, EntryKind.Command, new byte[] { 1 }), Start + Ms(6000));
        Done(leader.On(Flush.Instance, Start + Ms(6000)));
        leader.On(new Propose(2, EntryKind.Command, new byte[] { 2 }), Start + Ms(6001));
        Assert.IsNotType<Flush>(leader.Wake.Signal);
        Assert.Empty(leader.On(Flush.Instance, Start + Ms(6001)).Events);

        leader.Receive(Other, Holds(1, 2), Start + Ms(6002));

        Assert.IsType<Flush>(leader.Wake.Signal);
    }

    /// <summary>Under load the next batch is always due.</summary>
    [Fact]
    public void A_heartbeat_that_is_due_comes_before_the_next_batch()
    {
        var leader = Leader(term: 0, log: [], settings: new ConsensusSettings { MaxUncommittedBatches = 100 });
        Done(leader.Receive(Other, Holds(1, 1)));
        var at = leader.Wake.At + Ms(1);
        for (var ticket = 1; ticket <= 2; ticket++)
        {
            leader.On(new Propose(ticket, EntryKind.Command, new byte[] { 1 }), at);
            if (ticket == 1)
                Done(leader.On(Flush.Instance, at));
        }

        Assert.IsType<HeartbeatDue>(leader.Wake.Signal);
        Done(leader.On(HeartbeatDue.Instance, at));
        Assert.IsType<Flush>(leader.Wake.Signal);
    }

    [Fact]
    public void A_new_commit_index_follows_within_10_ms_if_no_batch_carries_it()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        var at = Start + Ms(5010);

        var committed = Commit(leader, index: 2, at);
        Assert.Single(committed.Committed);
        Assert.Empty(committed.Requests);
        Assert.Equal((CommitIndexDue.Instance, at + Ms(10)), leader.Wake);
        Assert.Equal(2, leader.On(CommitIndexDue.Instance, at + Ms(10)).Sent<AppendEntries>(Other).LeaderCommit);
        Assert.IsType<HeartbeatDue>(leader.Wake.Signal);
    }

    [Fact]
    public void A_commit_index_that_the_next_batch_carries_needs_no_other_message()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        var at = Start + Ms(6000);

        Commit(leader, index: 2, at);
        leader.On(new Propose(2, EntryKind.Command, new byte[] { 1 }), at + Ms(1));
        Assert.Equal(2, leader.On(Flush.Instance, at + Ms(1)).Sent<AppendEntries>(Other).LeaderCommit);

        Assert.Empty(leader.On(CommitIndexDue.Instance, at + Ms(10)).Requests);
    }

    [Fact]
    public void A_client_that_writes_without_a_pause_causes_no_message_for_the_commit_index()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        var at = Start + Ms(5010);

        for (var index = 2; index < 10; index++, at += Ms(3))
        {
            Commit(leader, index, at);

            Assert.Equal((CommitIndexDue.Instance, at + Ms(10)), leader.Wake);
        }
    }

    [Fact]
    public void The_matching_index_of_a_follower_is_found_one_term_at_a_time()
    {
        var leader = Leader(term: 5, log: [1, 1, 2, 2, 5, 5]);
        var refusal = new AppendReply(6, false, 6, 2, 2, 1, leader.Peers[Other].Request);
        var next = leader.Receive(Other, refusal).Sent<AppendEntries>(Other);
        Assert.Equal((4, 2), (next.PrevLogIndex, next.PrevLogTerm));
    }

    [Fact]
    public void A_late_refusal_is_ignored()
    {
        var leader = Leader(term: 5, log: [1, 1, 2]);
        Done(leader.Receive(Other, Holds(6, 4)));
        var turn = leader.Receive(Other, new AppendReply(6, false, 3, 0, 1, 1, 1));
        Assert.Empty(turn.Requests);
        Assert.Equal(4, leader.Peers[Other].Match);
    }

    [Fact]
    public void A_leader_without_a_majority_steps_down_and_answers_its_pending_writes_with_unknown()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        var at = Start + Ms(5100);
        Done(leader.On(HeartbeatDue.Instance, at));
        leader.On(new Propose(1, EntryKind.Command, new byte[] { 1 }), at);
        Done(leader.On(Flush.Instance, at));
        leader.On(new Propose(2, EntryKind.Command, new byte[] { 2 }), at);

        var turn = leader.On(HeartbeatDue.Instance, at + Ms(2000));

        Assert.IsType<Follower>(turn.Role);
        Assert.IsType<CommandAnswer.Unknown>(turn.Answers.Single(a => a.Ticket == 1).Outcome);
        Assert.IsType<CommandAnswer.NotCommitted>(turn.Answers.Single(a => a.Ticket == 2).Outcome);
    }

    [Fact]
    public void A_proposal_over_the_limit_is_answered_with_Busy()
    {
        var leader = Leader(term: 0, log: [], settings: new ConsensusSettings { MaxPendingProposals = 2 });
        for (var i = 1; i <= 2; i++)
            Assert.Empty(leader.On(new Propose(i, EntryKind.Command, new byte[] { 1 }), Start).Answers);
        var turn = leader.On(new Propose(3, EntryKind.Command, new byte[] { 1 }), Start);
        Assert.IsType<CommandAnswer.Busy>(Assert.Single(turn.Answers).Outcome);
    }

    [Fact]
    public void Two_leaders_of_one_term_stop_the_node()
    {
        var leader = Leader(term: 0, log: []);
        Assert.Throws<InvariantViolation>(() => leader.Receive(Other, Append(1, 0, 0)));
    }
}
