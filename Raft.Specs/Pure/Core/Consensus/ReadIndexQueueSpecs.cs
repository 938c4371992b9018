using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class ReadIndexQueueSpecs
{
    private readonly Replica _replica = Given.Node(
        term: 2, log: [1, 1, 2], settings: new ConsensusSettings { MaxPendingReads = 3 });
    private readonly Rounds _rounds = new(Me, Start);
    private readonly ReadIndexQueue _queue;

    public ReadIndexQueueSpecs() => _queue = new ReadIndexQueue(_replica, _rounds, noOpIndex: 3, new Distance());

    private void Add(long ticket) =>
        _queue.Add(new Read(ticket, ReadConsistency.Linearizable), holdsLease: false, Turn(_replica));

    private void Confirm(long round) => _rounds.Answered(Other, round, Voters(3));

    private long[] Released()
    {
        var turn = Turn(_replica);
        _queue.Release(turn);
        return [.. turn.Reads.Select(r => r.Ticket)];
    }

    [Fact]
    public void A_read_waits_for_a_round_that_began_after_it()
    {
        _replica.CommitTo(3, Turn(_replica));
        _rounds.Begin(Start, Voters(3));
        Add(7);
        Confirm(1);
        Assert.Empty(Released());
        Assert.Equal(TimeSpan.Zero, _queue.RoundAt);

        _rounds.Begin(Start, Voters(3));
        Assert.Equal(TimeSpan.MaxValue, _queue.RoundAt);
        Confirm(2);

        Assert.Equal([7L], Released());
    }

    [Fact]
    public void Reads_during_a_round_share_the_next_one()
    {
        _replica.CommitTo(3, Turn(_replica));
        Add(1);
        _rounds.Begin(Start, Voters(3));
        Add(2);
        Add(3);
        Assert.Equal(TimeSpan.MaxValue, _queue.RoundAt);

        Confirm(1);
        Assert.Equal([1L], Released());
        Assert.Equal(Start + Ms(5), _queue.RoundAt);        // the client of the first read may send another one
        _rounds.Begin(Start, Voters(3));
        Confirm(2);

        Assert.Equal([2L, 3], Released());
    }

    [Fact]
    public void A_new_leader_answers_no_read_before_its_first_entry_is_committed()
    {
        Add(7);
        _rounds.Begin(Start, Voters(3));
        Confirm(1);
        Assert.Empty(Released());

        _replica.CommitTo(3, Turn(_replica));

        Assert.Equal([7L], Released());
    }

    [Fact]
    public void Reads_over_the_limit_are_refused_and_a_closing_queue_answers_all_reads()
    {
        for (var ticket = 1; ticket <= 2; ticket++)
            Add(ticket);
        _queue.Add(Third, new ReadIndexRequest(2, 33), Turn(_replica));
        var (full, end) = (Turn(_replica), Turn(_replica));
        _queue.Add(new Read(4, ReadConsistency.Linearizable), holdsLease: false, full);
        _queue.Add(Third, new ReadIndexRequest(2, 34), full);

        _queue.Abandon(end);

        Assert.IsType<ReadAnswer.Busy>(Assert.Single(full.Answers).Outcome);
        Assert.Equal(new ReadIndexReply(2, 34, 0), Assert.Single(full.Promises).Message);
        Assert.Equal([1L, 2], end.Answers.Select(a => a.Ticket));
        Assert.Equal(new ReadIndexReply(2, 33, 0), Assert.Single(end.Promises).Message);
    }
}
