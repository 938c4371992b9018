using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The leader confirms reads with rounds of heartbeats. While its journal writes a batch it goes on doing so, and
/// commits the batches before it.
/// </summary>
internal sealed partial class Leader
{
    /// <summary>
    /// Always true: a leader's state machine has applied all committed entries, even during a journal write.
    /// </summary>
    public override bool ServesDuringWrite(ClientRead read) => true;

    /// <summary>
    /// Commits earlier batches while the journal writes a later one, but only entries that the leader's own disk has.
    /// Committing the leader's first entry, a configuration or the history's identity would cause further journal
    /// events, so in those cases it does nothing, and the commit waits for the write.
    /// </summary>
    public override Turn? CommitDuringWrite(Received received, TimeSpan now)
    {
        if (received.Message is not AppendReply { Success: true } reply || reply.Term != Ledger.Term
            || !IsFromKnownDisk(received) || !_change.IsCommitted || _change.IsInProgress || Ledger.History is null)
            return null;
        var reached = _replication.DurableWith(received.From, reply, now);
        if (!MayCommit(reached))
            return null;
        var turn = new Turn(this, now) { IsWritingBatch = true };
        Replica.CommitTo(reached, turn, _proposals);
        _reads.Release(turn);
        if (_commitIndexDueAt == TimeSpan.MaxValue)
            _commitIndexDueAt = now + CommitIndexDelay;
        return turn;
    }

    protected override bool ConcernsReads(Received received) => received.Message switch
    {
        ReadIndexRequest => true,
        AppendReply reply => reply.Round > _rounds.Confirmed && _reads.Count > 0
            && received.Incarnation == _replication.IncarnationOf(received.From),
        _ => false,
    };

    protected override void HandleDuringWrite(Received received, Turn turn)
    {
        if (received.Message is ReadIndexRequest request)
            OnReadIndexRequest(received, request, turn);
        else if (_replication.RecordAnswer(received.From, ((AppendReply)received.Message).Round, turn.Now) is not null)
            ConfirmReads(turn);
    }

    internal override void OnReadIndexRequest(Received received, ReadIndexRequest request, Turn turn)
    {
        if (ConfirmsLeadership(received))
        {
            _replication.SendCommitIndex(received.From, turn);      // its reads would wait for the next message
            turn.Promise(received.From, new ReadIndexReply(Ledger.Term, request.Read, Replica.CommitIndex));
        }
        else
        {
            _reads.Add(received.From, request, turn);
            ConfirmReads(turn);
        }

        _pace.Resume(turn.Now);
    }

    /// <summary>
    /// Whether a request for a read index makes a round needless. It has left after its reads had arrived, so its
    /// sender was still in this term then, and so was this node. If the two are a majority, no later leader existed. A
    /// sender with a new disk proves nothing, because it has forgotten its terms.
    /// </summary>
    private bool ConfirmsLeadership(Received request) =>
        IsEstablished && request.Incarnation != 0 && IsFromKnownDisk(request)
        && Quorum.Reached(Ledger.Configuration, voter => voter == request.From || voter == Replica.Self ? 1 : 0) == 1;

    private bool IsFromKnownDisk(Received received) =>
        received.Incarnation == _replication.IncarnationOf(received.From)
        && received.Incarnation == IncarnationOf(received.From);

    private void OnRead(Read read, Turn turn)
    {
        _reads.Add(read, HoldsLease(turn.Now), turn);
        ConfirmReads(turn);
    }

    /// <summary>
    /// Answers the confirmed reads, and begins a heartbeat round for the others if one is due. A round normally waits a
    /// moment to gather more reads. During a journal write it begins at once, because no timer would end that wait.
    /// </summary>
    private void ConfirmReads(Turn turn)
    {
        _reads.Release(turn);
        if (_reads.RoundAt > turn.Now && !(turn.IsWritingBatch && _reads.NeedsRound))
            return;
        var isForMajority = _reads.BeginsRound(turn.Now);
        BeginRound(turn, isForMajority);
    }
}
