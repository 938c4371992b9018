using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Reads that wait until this node has confirmed its leadership (§6.4 of the thesis). Each read waits for a round that
/// begins after the read arrived. If a majority answers that round, this node was the leader when the read arrived.
/// </summary>
/// <param name="replica">The state that all roles of the node use.</param>
/// <param name="rounds">The leader's rounds of heartbeats.</param>
/// <param name="noOpIndex">
/// The first entry of this leader's term. Until it is committed, the leader's commit index may be too low.
/// </param>
/// <param name="distance">Measures the round trip to a majority. If that is long, several rounds run at once.</param>
internal sealed class ReadIndexQueue(Replica replica, Rounds rounds, long noOpIndex, Distance distance)
{
    private readonly Queue<WaitingRead> _waiting = new();
    private readonly List<(Read Read, TimeSpan Until)> _early = [];     // for entries that the log does not have yet
    private readonly BatchPace _pace = new();
    private readonly BusyRounds _busy = new(rounds);
    private readonly Overlap _overlap = new(distance);
    private long _measured;                     // the last round whose time is known
    private long _newest;                       // the round that the latest read waits for

    /// <summary>
    /// The time at which the waiting reads need a new round. Zero means at once. During a round new reads wait, and the
    /// next round confirms them all, unless the majority is far away.
    /// </summary>
    public TimeSpan RoundAt => _busy.RepeatAt is { } late ? late
        : NeedsRound ? (_overlap.IsUseful ? TimeSpan.Zero : GatheredAt)
        : _newest > rounds.Latest ? _overlap.NextAt((int)(rounds.Latest - rounds.Confirmed))
        : TimeSpan.MaxValue;

    /// <summary>The number of waiting reads.</summary>
    public int Count => _waiting.Count;

    /// <summary>Whether reads wait for a round that has not begun, and no round for others is in progress.</summary>
    public bool NeedsRound => _newest > rounds.Latest && _waiting.TryPeek(out var next)
        && (next.Round > rounds.Latest || rounds.Confirmed == rounds.Latest);

    private TimeSpan GatheredAt => new(Math.Max(_pace.BeginAt(Count).Ticks, _busy.BeginAt(Count).Ticks));

    private bool IsFull => _waiting.Count + _early.Count >= replica.Settings.MaxPendingReads;

    private ReadAnswer.Busy Busy =>
        new($"{_waiting.Count + _early.Count} reads are waiting already (raft.pending.max-reads)");

    /// <summary>Answers a read of this node's clients, or keeps it until it is confirmed.</summary>
    public void Add(Read read, bool holdsLease, Turn turn)
    {
        if (read.Consistency == ReadConsistency.Stale && IsRecentEnough(read, turn.Now))
            turn.Grant(read.Ticket, replica.CommitIndex);
        else if (IsFull)
            turn.Answer(read.Ticket, Busy);
        else if (read.MinIndex > replica.Ledger.Log.LastIndex)
            _early.Add((read, turn.Now + replica.Settings.ElectionTimeoutMax));
        else if (read.Consistency == ReadConsistency.Lease && holdsLease)
            turn.Grant(read.Ticket, replica.CommitIndex);
        else
            Enqueue(read.Ticket, null, read.MinIndex);
    }

    /// <summary>Keeps a follower's read until it is confirmed, or refuses it if too many reads wait.</summary>
    public void Add(NodeId from, ReadIndexRequest request, Turn turn)
    {
        if (IsFull)
            turn.Promise(from, new ReadIndexReply(replica.Ledger.Term, request.Read, 0));
        else
            Enqueue(request.Read, from);
    }

    /// <summary>A round begins for the waiting reads. Returns whether only the fastest majority needs it.</summary>
    public bool BeginsRound(TimeSpan now)
    {
        _pace.Began(_waiting.Count);
        _overlap.Began(now);
        return !_overlap.IsFar && _busy.Begins(_waiting.Count, now);
    }

    /// <summary>Answers the reads whose round a majority has answered.</summary>
    public void Release(Turn turn)
    {
        if (rounds.Confirmed > _measured)
        {
            _measured = rounds.Confirmed;
            distance.Measured(turn.Now - rounds.MajorityAt, turn.Now);
            _overlap.Ended(turn.Now - rounds.MajorityAt);
        }

        if (_early.Count > 0)
            _early.RemoveAll(early => EndsWait(early.Read, early.Until, turn));
        var before = _waiting.Count;
        while (_waiting.TryPeek(out var read) && read.Round <= rounds.Confirmed && read.Index <= replica.CommitIndex)
        {
            _waiting.Dequeue();
            if (read.Follower is { } follower)
                turn.Promise(follower, new ReadIndexReply(replica.Ledger.Term, read.Ticket, read.Index));
            else
                turn.Grant(read.Ticket, read.Index);
        }

        if (_waiting.Count == before || rounds.Confirmed < rounds.Latest)
            return;
        _pace.Answered(before - _waiting.Count, _waiting.Count, turn.Now);
        _busy.Answered(before - _waiting.Count, _waiting.Count, turn.Now);
    }

    /// <summary>This node is not the leader any more: refuses all waiting reads.</summary>
    public void Abandon(Turn turn)
    {
        foreach (var read in _waiting)
        {
            if (read.Follower is { } follower)
                turn.Promise(follower, new ReadIndexReply(replica.Ledger.Term, read.Ticket, 0));
            else
                turn.Answer(read.Ticket,
                    new ReadAnswer.Unavailable("this node lost its leadership before the read was confirmed"));
        }

        _waiting.Clear();
        _early.RemoveAll(early => EndsWait(early.Read, turn.Now, turn, canEnqueue: false));
    }

    /// <summary>
    /// Checks a read whose minimum index was not in the log when it arrived. Queues it if the entry is there now, or
    /// refuses it after an election timeout, as a follower would. Returns false if it keeps waiting.
    /// </summary>
    private bool EndsWait(Read read, TimeSpan until, Turn turn, bool canEnqueue = true)
    {
        if (canEnqueue && read.MinIndex <= replica.Ledger.Log.LastIndex)
            Enqueue(read.Ticket, null, read.MinIndex);
        else if (turn.Now >= until)
            turn.Answer(read.Ticket, new ReadAnswer.Unavailable($"the log has no entry {read.MinIndex} yet"));
        else
            return false;
        return true;
    }

    /// <summary>
    /// Computes the read index: the answer must include everything that was committed when the read arrived.
    /// </summary>
    private void Enqueue(long ticket, NodeId? follower, long minIndex = 0)
    {
        _newest = rounds.Latest + 1;
        var index = Math.Max(minIndex, Math.Max(replica.CommitIndex, noOpIndex));
        _waiting.Enqueue(new WaitingRead(_newest, index, ticket, follower));
    }

    /// <summary>
    /// Whether this node can answer a stale read at once. Up to the last round that a majority answered, it had every
    /// committed entry.
    /// </summary>
    private bool IsRecentEnough(Read read, TimeSpan now) => read.MinIndex <= replica.CommitIndex
        && (read.MaxStaleness == TimeSpan.Zero
            || (replica.CommitIndex >= noOpIndex && now - rounds.MajorityAt <= read.MaxStaleness));

    /// <param name="Round">The first round that begins after the read arrived.</param>
    /// <param name="Index">The read index: it must be committed before the answer.</param>
    /// <param name="Ticket">The read's ticket, or the follower's number for the read.</param>
    /// <param name="Follower">The follower that sent the read, or null if it is from a client of this node.</param>
    private readonly record struct WaitingRead(long Round, long Index, long Ticket, NodeId? Follower);
}
