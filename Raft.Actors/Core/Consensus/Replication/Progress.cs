using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>How a leader replicates to one follower.</summary>
internal enum ProgressState
{
    /// <summary>The leader searches the last matching entry, with one message at a time.</summary>
    Probe,

    /// <summary>The logs match. The leader sends new entries at once, within the window.</summary>
    Replicate,

    /// <summary>The leader sends a snapshot, because its log no longer has the follower's next entry.</summary>
    Snapshot,
}

/// <summary>A leader's data about one follower. Always <c>0 &lt;= Match &lt; Next</c>.</summary>
/// <param name="next">The first index to send.</param>
/// <param name="firstRound">The round of the leader's first message to this follower.</param>
internal sealed class Progress(long next, long firstRound = 0)
{
    private readonly Queue<(long Last, long Bytes)> _inFlight = new();
    private long _inFlightBytes;
    private long _refusalsFrom;                 // refusals of requests before this one are late
    private long _matchedBefore;                // the last request that was sent before Match was known
    private Answerer _answerer;

    private enum Answerer
    {
        Member,
        OtherDisk,
        OtherHistory,
    }

    /// <summary>
    /// The matchIndex of the paper: the highest index that is known to be durable on the follower. It never decreases
    /// within a term.
    /// </summary>
    public long Match { get; private set; }

    /// <summary>
    /// The nextIndex of the paper: the next index to send. In state Replicate it grows before the follower
    /// acknowledges.
    /// </summary>
    public long Next { get; private set; } = next;

    /// <summary>
    /// The first round whose answers count. An earlier answer is from a removed member with the same name, which may
    /// have had another disk.
    /// </summary>
    public long FirstRound => firstRound;

    /// <summary>The incarnation of the follower's disk, or 0 if it has not answered yet.</summary>
    public long Incarnation { get; set; }

    /// <summary>The last entry that the follower has applied; null if its version does not tell.</summary>
    public long? Applied { get; set; } = 0;

    /// <summary>Why the follower has stopped, if it has said so and has not answered since; or null.</summary>
    public string? Failure { get; set; }

    /// <summary>For a learner that is to vote: the commit index at the time when its log had caught up, or 0.</summary>
    public long MustApply { get; set; }

    /// <summary>Whether its latest answer came from another disk than the member's, and so was ignored.</summary>
    public bool HasOtherDisk
    {
        get => _answerer == Answerer.OtherDisk;
        set => _answerer = value ? Answerer.OtherDisk : Answerer.Member;
    }

    /// <summary>Whether its latest answer says that it belongs to another history.</summary>
    public bool HasOtherHistory
    {
        get => _answerer == Answerer.OtherHistory;
        set => _answerer = value ? Answerer.OtherHistory : Answerer.Member;
    }

    /// <summary>How the leader replicates to the follower.</summary>
    public ProgressState State { get; private set; } = ProgressState.Probe;

    /// <summary>The number of the last AppendEntries to the follower.</summary>
    public long Request { get; private set; }

    /// <summary>The commit index in the last AppendEntries to the follower.</summary>
    public long SentCommitIndex { get; set; }

    /// <summary>The time of the follower's last answer, or null.</summary>
    public TimeSpan? AnsweredAt { get; set; }

    /// <summary>The signs of life of the follower.</summary>
    public Contact Contact { get; } = new();

    /// <summary>The time since which the follower answers without a break.</summary>
    public TimeSpan AnsweredSince { get; private set; }

    /// <summary>The snapshot that the leader sends, if <see cref="State"/> is Snapshot; otherwise null.</summary>
    public SnapshotTransfer? Transfer { get; private set; }

    /// <summary>The part of the archive from which the follower gets its entries now, or null.</summary>
    public EntryLog? Part { get; set; }

    /// <summary>The number of unanswered requests with entries.</summary>
    public int InFlight => _inFlight.Count;

    /// <summary>Whether a probe is unanswered.</summary>
    public bool IsProbing { get; private set; }

    /// <summary>Records an answer.</summary>
    /// <param name="now">The time.</param>
    /// <param name="longestBreak">After a longer time without an answer, the follower may have restarted.</param>
    public void Answered(TimeSpan now, TimeSpan longestBreak)
    {
        if (AnsweredAt is not { } last || now - last > longestBreak)
            AnsweredSince = now;
        (AnsweredAt, _answerer) = (now, Answerer.Member);
        Contact.Answered();
    }

    /// <summary>Whether the follower responds with the member's disk; null if it is too early to say.</summary>
    public bool? Responds(TimeSpan now, ConsensusSettings settings) => Contact.Responds(now, settings) switch
    {
        _ when _answerer != Answerer.Member => false,
        true when AnsweredAt is null => null,
        var known => known,
    };

    /// <summary>Whether the leader may send entries now.</summary>
    public bool IsOpen(ConsensusSettings settings) => State switch
    {
        ProgressState.Probe => !IsProbing,
        ProgressState.Replicate => _inFlight.Count < settings.WindowMessages && _inFlightBytes < settings.WindowBytes,
        _ => false,
    };

    /// <summary>
    /// Records a request with entries up to <paramref name="last"/>; a heartbeat has none. Returns the request's
    /// number.
    /// </summary>
    public long Sent(long last, long bytes)
    {
        if (State == ProgressState.Probe)
            IsProbing = true;
        else if (last >= Next)
        {
            _inFlight.Enqueue((last, bytes));
            _inFlightBytes += bytes;
            Next = last + 1;
        }

        return ++Request;
    }

    /// <summary>
    /// The follower has all entries up to <paramref name="match"/>. Within a term this is also true for a late answer.
    /// </summary>
    public void Matches(long match)
    {
        if (match > Match)
            (Match, _matchedBefore) = (match, Request);
        Next = Math.Max(Next, Match + 1);
        while (_inFlight.TryPeek(out var oldest) && oldest.Last <= Match)
            _inFlightBytes -= _inFlight.Dequeue().Bytes;
        if (State == ProgressState.Replicate || (State == ProgressState.Snapshot && Match < Transfer!.Snapshot.Index))
            return;

        (State, Transfer, IsProbing) = (ProgressState.Replicate, null, false);
        Next = Match + 1;
    }

    /// <summary>
    /// Whether a refusal proves that the follower lost entries that it had acknowledged: it refuses an index that
    /// matched, in a request that the leader sent after it knew of the match. Within a term there is no other cause.
    /// </summary>
    public bool HasLost(long request, long at) => at <= Match && request > _matchedBefore;

    /// <summary>
    /// The follower refused a request. A late refusal does not count: the leader probes another index now, or the index
    /// is known to match. Returns whether the refusal counts, so that the leader probes at <paramref name="next"/>.
    /// </summary>
    public bool Refused(long request, long at, long next)
    {
        if (request < _refusalsFrom || at <= Match || State == ProgressState.Snapshot)
            return false;
        Probe(Math.Max(Match + 1, Math.Min(next, at)));
        return true;
    }

    /// <summary>Starts to probe at <paramref name="next"/>.</summary>
    public void Probe(long next)
    {
        InvariantViolation.Unless(next > Match, $"entry {next} is not the next one of a follower that has {Match}");
        (State, Transfer, IsProbing) = (ProgressState.Probe, null, false);
        Next = next;
        _inFlight.Clear();
        _inFlightBytes = 0;
        _refusalsFrom = Request + 1;
    }

    /// <summary>Starts to send a snapshot.</summary>
    public void NeedsSnapshot(SnapshotHeader snapshot, TimeSpan now)
    {
        Probe(Next);
        (State, Transfer, Part) = (ProgressState.Snapshot, new SnapshotTransfer(snapshot, now), null);
    }
}
