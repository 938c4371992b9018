using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The leader confirms reads with rounds of heartbeats. While its journal writes a batch it goes on doing so, and
/// commits the batches before it.
/// </summary>
internal sealed partial class Leader
{
    /// <summary>The state machine has reached the commit index, also during the write.</summary>
    public override bool ServesDuringWrite(ClientRead read) => true;

    /// <summary>
    /// This commits only commands that the leader's own disk has. The commit of its first entry, of a configuration or
    /// of the history's identity leads to more events, so those wait for the end of the write.
    /// </summary>
    public override Turn? CommitDuringWrite(Received received, TimeSpan now)
    {
        if (received.Message is not AppendReply { Success: true } reply || reply.Term != Ledger.Term
            || received.Incarnation != _replication.IncarnationOf(received.From)
            || received.Incarnation != IncarnationOf(received.From)
            || !_change.IsCommitted || _change.IsInProgress || Ledger.History is null)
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

    protected override void HandleDuringWrite(NodeId from, PeerMessage message, Turn turn)
    {
        if (message is ReadIndexRequest request)
            OnReadIndexRequest(from, request, turn);
        else if (_replication.RecordAnswer(from, ((AppendReply)message).Round, turn.Now) is not null)
            ConfirmReads(turn);
    }

    private void OnRead(Read read, Turn turn)
    {
        _reads.Add(read, HoldsLease(turn.Now), turn);
        ConfirmReads(turn);
    }

    private void OnReadIndexRequest(NodeId from, ReadIndexRequest request, Turn turn)
    {
        _reads.Add(from, request, turn);
        ConfirmReads(turn);
        _pace.Resume(turn.Now);
    }

    /// <summary>No timer fires during a write, so then a round does not wait for more reads.</summary>
    private void ConfirmReads(Turn turn)
    {
        _reads.Release(turn);
        if (_reads.RoundAt > turn.Now && !(turn.IsWritingBatch && _reads.NeedsRound))
            return;
        var isForMajority = _reads.BeginsRound(turn.Now);
        BeginRound(turn, isForMajority);
    }
}
