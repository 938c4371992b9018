using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Reads on a follower. The leader returns a read index, and the follower answers the read when it has applied that
/// index (§6.4 of the thesis). One request serves all reads that have arrived before it leaves. The follower answers a
/// stale read when its data is recent enough.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
internal sealed class FollowerReads(Replica replica)
{
    /// <summary>
    /// While a request is unanswered, further reads wait this long to share the next one. So a leader that is far away,
    /// or a lost request, delays them by no more.
    /// </summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMilliseconds(2);

    private readonly Queue<(long Number, WaitingRead Waiting)> _unconfirmed = new();
    private readonly List<(long Index, WaitingRead Waiting)> _uncommitted = [];
    private long _newest;                       // the number of the last linearizable read
    private (long Number, TimeSpan At) _asked;  // the last request, which has the number of its last read

    /// <summary>The time of the next request. Zero means at once.</summary>
    public TimeSpan AskAt => !_unconfirmed.TryPeek(out var first) || _newest == _asked.Number ? TimeSpan.MaxValue
        : first.Number > _asked.Number ? TimeSpan.Zero
        : _asked.At + LongestWait;

    private int Count => _unconfirmed.Count + _uncommitted.Count;

    /// <summary>
    /// Answers a read, or keeps it until the leader answers or until this node has the requested entry.
    /// </summary>
    public void Add(Read read, Turn turn)
    {
        if (read.Consistency == ReadConsistency.Stale && read.MinIndex <= replica.CommitIndex)
            AnswerStale(read, turn);
        else if (replica.Leader is null)
            turn.Answer(read.Ticket, new ReadAnswer.Unavailable("no leader is known"));
        else if (Count >= replica.Settings.MaxPendingReads)
            turn.Answer(read.Ticket, new ReadAnswer.Busy(
                $"{Count} reads are waiting already (raft.pending.max-reads)"));
        else if (read.Consistency == ReadConsistency.Stale)
            _uncommitted.Add((read.MinIndex, new(read, turn.Now)));
        else
        {
            _unconfirmed.Enqueue((_newest = replica.NextRead(), new(read, turn.Now)));
            AskIfDue(turn);
        }
    }

    /// <summary>Asks the leader for the read index of all reads that have arrived.</summary>
    public void AskIfDue(Turn turn)
    {
        if (turn.Now < AskAt)
            return;
        _asked = (_newest, turn.Now);
        if (replica.Leader is { } leader)
            turn.Request(leader, new ReadIndexRequest(replica.Ledger.Term, _newest));
    }

    /// <summary>Handles the leader's answer: the read index, or 0 if the leader could not confirm the reads.</summary>
    public void Confirm(ReadIndexReply reply, Turn turn)
    {
        if (reply.Read > _asked.Number)
            return;                             // it belongs to a request from before a restart

        // A later read may have begun after a write that the index lacks, so it needs the next request.
        while (_unconfirmed.TryPeek(out var first) && first.Number <= reply.Read)
        {
            _unconfirmed.Dequeue();
            if (reply.Index == 0)
                Refuse(first.Waiting, "the leader could not confirm its leadership", turn);
            else
                _uncommitted.Add((reply.Index, first.Waiting));
        }

        Release(turn);
        AskIfDue(turn);
    }

    /// <summary>Answers the reads whose read index is committed on this node.</summary>
    public void Release(Turn turn) =>
        _uncommitted.RemoveAll(one => AnswerIfCommitted(one.Index, one.Waiting.Read, turn));

    /// <summary>
    /// Refuses reads that have waited too long: a request, its answer or an entry was lost. If the leader stays the
    /// same, no other event ends these reads.
    /// </summary>
    public void Expire(Turn turn)
    {
        while (_unconfirmed.TryPeek(out var first) && IsOverdue(first.Waiting, turn))
            Refuse(_unconfirmed.Dequeue().Waiting, "the leader did not respond in time", turn);
        _uncommitted.RemoveAll(one => RefuseIfStaleAndOverdue(one.Index, one.Waiting, turn));
    }

    /// <summary>Refuses all waiting reads.</summary>
    public void Refuse(string reason, Turn turn)
    {
        _uncommitted.ForEach(one => Refuse(one.Waiting, reason, turn));
        _uncommitted.Clear();
        while (_unconfirmed.TryDequeue(out var first))
            Refuse(first.Waiting, reason, turn);
    }

    private static void Refuse(WaitingRead waiting, string reason, Turn turn) =>
        turn.Answer(waiting.Read.Ticket, new ReadAnswer.Unavailable(reason));

    private bool IsOverdue(WaitingRead waiting, Turn turn) =>
        turn.Now - waiting.At > replica.Settings.ElectionTimeoutMax;

    private bool AnswerIfCommitted(long index, Read read, Turn turn)
    {
        if (index > replica.CommitIndex)
            return false;
        if (read.Consistency == ReadConsistency.Stale)
            AnswerStale(read, turn);
        else
            turn.Grant(read.Ticket, index);
        return true;
    }

    private bool RefuseIfStaleAndOverdue(long index, WaitingRead waiting, Turn turn)
    {
        if (waiting.Read.Consistency != ReadConsistency.Stale || !IsOverdue(waiting, turn))
            return false;
        Refuse(waiting, $"entry {index} did not arrive in time", turn);
        return true;
    }

    private void AnswerStale(Read read, Turn turn)
    {
        if (read.MaxStaleness == TimeSpan.Zero || replica.Data.IsWithin(read.MaxStaleness, turn.Now))
            turn.Grant(read.Ticket, replica.CommitIndex);
        else
            turn.Answer(read.Ticket, new ReadAnswer.Unavailable("this node's data is older than allowed"));
    }

    /// <param name="Read">The read.</param>
    /// <param name="At">When the read arrived.</param>
    private readonly record struct WaitingRead(Read Read, TimeSpan At);
}
