using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Reads on a follower. The leader returns a read index, and the follower answers the read when it has applied that
/// index (§6.4 of the thesis). The follower answers a stale read when its data is recent enough.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
internal sealed class FollowerReads(Replica replica)
{
    private readonly Dictionary<long, WaitingRead> _waiting = [];

    /// <summary>
    /// Answers a read, or keeps it until the leader answers or until this node has the requested entry.
    /// </summary>
    public void Add(Read read, Turn turn)
    {
        if (read.Consistency == ReadConsistency.Stale && read.MinIndex <= replica.CommitIndex)
            AnswerStale(read, turn);
        else if (replica.Leader is not { } leader)
            turn.Answer(read.Ticket, new ReadAnswer.Unavailable("no leader is known"));
        else if (_waiting.Count >= replica.Settings.MaxPendingReads)
            turn.Answer(read.Ticket, new ReadAnswer.Busy(
                $"{_waiting.Count} reads are waiting already (raft.pending.max-reads)"));
        else
        {
            var number = replica.NextRead();
            var isStale = read.Consistency == ReadConsistency.Stale;
            _waiting[number] = new WaitingRead(read, turn.Now, isStale ? read.MinIndex : null);
            if (!isStale)
                turn.Request(leader, new ReadIndexRequest(replica.Ledger.Term, number));
        }
    }

    /// <summary>Handles the leader's answer: the read index, or 0 if the leader could not confirm the read.</summary>
    public void Confirm(ReadIndexReply reply, Turn turn)
    {
        if (!_waiting.TryGetValue(reply.Read, out var waiting) || waiting.Index is not null)
            return;
        if (reply.Index == 0)
        {
            _waiting.Remove(reply.Read);
            turn.Answer(
                waiting.Read.Ticket, new ReadAnswer.Unavailable("the leader could not confirm its leadership"));
            return;
        }

        _waiting[reply.Read] = waiting with { Index = reply.Index };
        Release(turn);
    }

    /// <summary>Answers the reads whose read index is committed on this node.</summary>
    public void Release(Turn turn)
    {
        if (_waiting.Count == 0)
            return;
        foreach (var (number, waiting) in Find(w => w.Index <= replica.CommitIndex))
        {
            _waiting.Remove(number);
            if (waiting.Read.Consistency == ReadConsistency.Stale)
                AnswerStale(waiting.Read, turn);
            else
                turn.Grant(waiting.Read.Ticket, waiting.Index!.Value);
        }
    }

    /// <summary>
    /// Refuses reads that have waited too long: a request, its answer or an entry was lost. If the leader stays the
    /// same, no other event ends these reads.
    /// </summary>
    public void Expire(Turn turn)
    {
        if (_waiting.Count == 0)
            return;
        foreach (var (number, waiting) in Find(w => turn.Now - w.At > replica.Settings.ElectionTimeoutMax
            && (w.Index is null || w.Read.Consistency == ReadConsistency.Stale)))
        {
            _waiting.Remove(number);
            turn.Answer(waiting.Read.Ticket, new ReadAnswer.Unavailable(waiting.Index is { } index
                ? $"entry {index} did not arrive in time"
                : "the leader did not respond in time"));
        }
    }

    /// <summary>Refuses all waiting reads.</summary>
    public void Refuse(string reason, Turn turn)
    {
        foreach (var waiting in _waiting.OrderBy(r => r.Key))
            turn.Answer(waiting.Value.Read.Ticket, new ReadAnswer.Unavailable(reason));
        _waiting.Clear();
    }

    private List<KeyValuePair<long, WaitingRead>> Find(Func<WaitingRead, bool> which)
    {
        List<KeyValuePair<long, WaitingRead>> found = [];
        foreach (var waiting in _waiting)
        {
            if (which(waiting.Value))
                found.Add(waiting);
        }

        found.Sort((one, other) => one.Key.CompareTo(other.Key));
        return found;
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
    /// <param name="Index">
    /// The index that must be committed before the answer, or null until the leader returns it.
    /// </param>
    private readonly record struct WaitingRead(Read Read, TimeSpan At, long? Index);
}
