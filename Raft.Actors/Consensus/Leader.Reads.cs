using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>The leader confirms reads with rounds of heartbeats, also while its journal writes a batch.</summary>
internal sealed partial class Leader
{
    /// <summary>The commit index does not change during the write, and the state machine has reached it.</summary>
    public override bool ServesDuringWrite(ClientRead read) => true;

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
        _reads.BeginsRound(turn.Now);
        BeginRound(turn);
    }
}
