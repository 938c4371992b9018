using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class ProposalQueueSpecs
{
    private static Propose Command(long ticket, int bytes = 1) => new(ticket, EntryKind.Command, new byte[bytes]);

    private static ProposalQueue Holding(int proposals, ConsensusSettings settings)
    {
        var queue = new ProposalQueue(settings);
        for (var ticket = 1; ticket <= proposals; ticket++)
            queue.Add(Command(ticket), isTransferring: false, Turn());
        return queue;
    }

    [Fact]
    public void Proposals_become_entries_in_order_and_keep_their_tickets()
    {
        var queue = Holding(5, new ConsensusSettings { MaxBatchEntries = 3 });

        var batch = queue.TakeBatch(first: 8, term: 4, clockMs: 70, Start)!;

        Assert.Equal([(8L, 4L, 70L), (9, 4, 70), (10, 4, 70)], batch.Select(e => (e.Index, e.Term, e.ClockMs)));
        Assert.Equal([1, 2, 3, 0], Enumerable.Range(8, 4).Select(i => queue.TicketOf(i)));
        Assert.Equal((2, 2), (queue.Count, queue.Committed(9, Start)));
        Assert.Equal(0, queue.TicketOf(9));
    }

    [Fact]
    public void No_batch_begins_at_the_limit_of_uncommitted_entries()
    {
        var queue = Holding(3, new ConsensusSettings { MaxBatchEntries = 1, MaxUncommittedBatches = 2 });
        for (var index = 1; index <= 2; index++)
        {
            Assert.NotNull(queue.TakeBatch(index, 1, 0, Start));
            queue.Appended(index);
        }

        Assert.Null(queue.TakeBatch(3, 1, 0, Start));
        queue.Committed(1, Start);
        Assert.NotNull(queue.TakeBatch(3, 1, 0, Start));
    }

    [Fact]
    public void A_batch_begins_after_the_messages_in_the_mailbox()
    {
        var queue = new ProposalQueue(new ConsensusSettings());
        Assert.Equal(TimeSpan.MaxValue, queue.BatchAt);

        queue.Add(Command(1), isTransferring: false, Turn());

        Assert.Equal(TimeSpan.Zero, queue.BatchAt);
    }

    [Fact]
    public void A_full_batch_does_not_wait_for_the_clients_with_an_answer()
    {
        var queue = Holding(4, new ConsensusSettings { MaxBatchEntries = 4 });
        queue.TakeBatch(first: 1, term: 1, clockMs: 0, Start);
        queue.Appended(4);
        for (var index = 1; index <= 4; index++)
            queue.Committed(index, Start);
        queue.Add(Command(5), isTransferring: false, Turn());
        Assert.Equal(Start + Ms(5), queue.BatchAt);
        Assert.Null(queue.TakeBatch(first: 5, term: 1, clockMs: 0, Start + Ms(4)));

        queue.Add(Command(6, bytes: 1 << 20), isTransferring: false, Turn());

        Assert.Equal(TimeSpan.Zero, queue.BatchAt);
    }

    [Fact]
    public void A_rejected_request_is_answered_immediately()
    {
        var settings = new ConsensusSettings { MaxPendingBytes = 10, MaxCommandBytes = 20 };
        var (queue, turn) = (new ProposalQueue(settings), Turn());
        queue.Add(Command(1, bytes: 21), isTransferring: false, turn);
        queue.Add(Command(2), isTransferring: true, turn);
        queue.Add(Command(3, bytes: 10), isTransferring: false, turn);
        queue.Add(Command(4), isTransferring: false, turn);

        Assert.Equal(
            [
                (1, typeof(CommandAnswer.Refused)), (2, typeof(CommandAnswer.NotCommitted)),
                (4, typeof(CommandAnswer.Busy)),
            ],
            turn.Answers.Select(a => (a.Ticket, a.Outcome.GetType())));
    }

    [Fact]
    public void A_leader_that_steps_down_answers_every_pending_request()
    {
        var queue = Holding(3, new ConsensusSettings { MaxBatchEntries = 2 });
        queue.TakeBatch(first: 1, term: 1, clockMs: 0, Start);
        var turn = Turn();

        queue.Abandon(turn);

        Assert.Equal(
            [
                (1, typeof(CommandAnswer.Unknown)), (2, typeof(CommandAnswer.Unknown)),
                (3, typeof(CommandAnswer.NotCommitted)),
            ],
            turn.Answers.Select(a => (a.Ticket, a.Outcome.GetType())));
        Assert.Equal(0, queue.Count);
    }
}
