using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The commands that a leader has accepted and not committed. They wait until the batch before them is committed, and
/// then become one batch: one journal event, and one AppendEntries per follower. This is what makes writes fast.
/// </summary>
/// <param name="settings">The bounds.</param>
/// <param name="distance">The round trip to a majority. If it is long, several batches are in flight at once.</param>
internal sealed class ProposalQueue(ConsensusSettings settings, Distance? distance = null)
{
    private readonly Queue<Propose> _pending = new();
    private readonly Dictionary<long, long> _tickets = [];          // index -> ticket, until the entry is committed
    private readonly Queue<(long Last, TimeSpan At)> _batches = new();      // the uncommitted ones
    private readonly Overlap _overlap = new((settings.FixedUncommittedBatches is null ? distance : null) ?? new());
    private readonly BatchPace _pace = new();
    private int _answered;                                          // commands since the last call of _pace

    /// <summary>The number of proposals that wait for the next batch.</summary>
    public int Count => _pending.Count;

    /// <summary>The bytes of these proposals.</summary>
    public long Bytes { get; private set; }

    /// <summary>
    /// The time at which the next batch begins. Zero means at once, after the messages that are in the mailbox now.
    /// </summary>
    public TimeSpan BatchAt =>
        _pending.Count == 0 ? TimeSpan.MaxValue
        : _batches.Count >= settings.MaxUncommittedBatches ? _overlap.NextAt(_batches.Count, IsBatchFull)
        : IsBatchFull || _overlap.IsUseful ? TimeSpan.Zero
        : _pace.BeginAt(_pending.Count);

    private bool IsBatchFull => _pending.Count >= settings.MaxBatchEntries || Bytes >= settings.MaxBatchBytes;

    /// <summary>The ticket of the proposal at an uncommitted index, or 0.</summary>
    public long TicketOf(long index) => _tickets.GetValueOrDefault(index);

    /// <summary>Accepts a proposal, or refuses it at once with the reason. Returns whether it is accepted.</summary>
    /// <param name="proposal">The proposal.</param>
    /// <param name="isTransferring">
    /// Whether a leadership transfer is in progress. The leader accepts no proposals then.
    /// </param>
    /// <param name="turn">Gets the refusal.</param>
    public bool Add(Propose proposal, bool isTransferring, Turn turn)
    {
        if (proposal.Payload.Length > settings.MaxCommandBytes)
        {
            turn.Answer(proposal.Ticket, new CommandAnswer.Refused(
                $"the command has {proposal.Payload.Length} bytes, and the limit is {settings.MaxCommandBytes} "
                + "(raft.max-command-size)")
            {
                Code = RefusalCode.TooLarge,
            });
        }
        else if (isTransferring)
            turn.Answer(proposal.Ticket, new CommandAnswer.NotCommitted("a leadership transfer is in progress"));
        else if (_pending.Count >= settings.MaxPendingProposals || Bytes >= settings.MaxPendingBytes)
        {
            turn.Answer(proposal.Ticket, new CommandAnswer.Busy(
                $"{_pending.Count} commands of {Bytes} bytes are waiting already "
                + "(raft.pending.max-commands and raft.pending.max-size)"));
        }
        else
        {
            _pending.Enqueue(proposal);
            Bytes += proposal.Payload.Length;
            return true;
        }

        return false;
    }

    /// <summary>
    /// The next batch as log entries from <paramref name="first"/> on, or null if no batch may begin yet.
    /// </summary>
    public IReadOnlyList<LogEntry>? TakeBatch(long first, long term, long clockMs, TimeSpan now)
    {
        if (now < BatchAt)
            return null;
        _pace.Began(_pending.Count);
        var batch = new List<LogEntry>(Math.Min(_pending.Count, settings.MaxBatchEntries));
        for (long bytes = 0; batch.Count < settings.MaxBatchEntries && _pending.TryPeek(out var next);)
        {
            bytes += next.Payload.Length + LogEntry.OverheadBytes;
            if (bytes > settings.MaxBatchBytes && batch.Count > 0)
                break;
            _pending.Dequeue();
            Bytes -= next.Payload.Length;
            batch.Add(Entry(next, first + batch.Count, term, clockMs));
        }

        return batch;
    }

    /// <summary>Turns the entries at the end of a batch back into proposals, because they were not appended.</summary>
    /// <param name="batch">The batch that was taken last.</param>
    /// <param name="from">How many of its entries were appended.</param>
    /// <param name="needed">The feature level that the first of the others needs.</param>
    public Propose[] TakeBack(IReadOnlyList<LogEntry> batch, int from, FeatureLevel needed)
    {
        var rest = from == batch.Count ? [] : new Propose[batch.Count - from];
        for (var i = 0; i < rest.Length; i++)
        {
            var entry = batch[from + i];
            _tickets.Remove(entry.Index, out var ticket);
            rest[i] = new Propose(
                ticket, entry.Kind, entry.Payload, entry.Session, entry.Sequence, entry.Acknowledged,
                Level: i == 0 ? needed.Machine : 0, LibraryLevel: i == 0 ? needed.Library : 0);
        }

        return rest;
    }

    /// <summary>
    /// Lets proposals that were taken back begin the next batch, so that no later one overtakes them.
    /// </summary>
    public void PutFirst(Propose[] rest)
    {
        var later = rest.Length == 0 ? 0 : _pending.Count;
        foreach (var proposal in rest)
        {
            _pending.Enqueue(proposal);
            Bytes += proposal.Payload.Length;
        }

        for (; later > 0; later--)
            _pending.Enqueue(_pending.Dequeue());
    }

    /// <summary>
    /// Records a batch that ends at <paramref name="last"/>. It counts as uncommitted until that entry is committed.
    /// </summary>
    public void Appended(long last, TimeSpan now = default)
    {
        _batches.Enqueue((last, now));
        _overlap.Began(now);
    }

    /// <summary>
    /// Records that the entry at <paramref name="index"/> is committed. Removes and returns its ticket, or returns 0.
    /// </summary>
    public long Committed(long index, TimeSpan now)
    {
        if (_tickets.Remove(index, out var ticket))
            _answered++;
        while (_batches.TryPeek(out var batch) && batch.Last <= index)
        {
            _overlap.Ended(now - _batches.Dequeue().At);
            if (_batches.Count > 0)
                continue;
            _pace.Answered(_answered, _pending.Count, now);
            _answered = 0;
        }

        return ticket;
    }

    /// <summary>
    /// This node is not the leader any more. Another leader may still commit the commands in the log; the waiting ones
    /// are not committed.
    /// </summary>
    public void Abandon(Turn turn)
    {
        foreach (var (_, ticket) in _tickets.OrderBy(t => t.Key))
            turn.Answer(
                ticket, new CommandAnswer.Unknown("this node lost its leadership before the command was committed"));
        foreach (var proposal in _pending)
            turn.Answer(proposal.Ticket,
                new CommandAnswer.NotCommitted("this node lost its leadership before it appended the command"));
        _tickets.Clear();
        _pending.Clear();
        Bytes = 0;
    }

    private LogEntry Entry(Propose proposal, long index, long term, long clockMs)
    {
        _tickets[index] = proposal.Ticket;
        return new LogEntry
        {
            Index = index,
            Term = term,
            Kind = proposal.Kind,
            ClockMs = clockMs,
            Session = proposal.Session,
            Sequence = proposal.Sequence,
            Acknowledged = proposal.Acknowledged,
            Payload = proposal.Payload,
        };
    }
}
