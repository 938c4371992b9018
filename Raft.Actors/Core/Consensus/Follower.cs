using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Follows a leader, or waits for one until its election timeout (§5.2). Appends the entries that the leader sends
/// (§5.3).
/// </summary>
internal sealed class Follower : Role
{
    // The upper bound for the idle pause and the lease length that a leader announces, and the limit of
    // raft.idle-pause. Without it, one message from a faulty leader could keep this node from ever campaigning.
    private const long MaxWaitMs = 10 * 60 * 1000;

    private readonly FollowerReads _reads;
    private TimeSpan _deadline;
    private long _writesAfter;                  // the batch in the journal follows this durable entry of the leader
    private long _answeredRound;
    private TimeSpan? _movedAt;                 // of the last bytes on a slow link with the leader
    private bool _isCutOff;

    /// <summary>Creates a follower.</summary>
    /// <param name="replica">The state that all roles of the node use.</param>
    /// <param name="now">The time.</param>
    /// <param name="deadline">
    /// The end of its election timeout, if the timer runs already; null starts the timer.
    /// </param>
    public Follower(Replica replica, TimeSpan now, TimeSpan? deadline = null)
        : base(replica)
    {
        _reads = new FollowerReads(replica);
        if (deadline is { } settled)
            _deadline = settled;
        else
            RestartElectionTimer(now);
    }

    public override NodeRole Kind => NodeRole.Follower;

    public override (Signal Signal, TimeSpan At) Wake => _reads.AskAt < _deadline
        ? (Flush.Instance, _reads.AskAt)
        : (ElectionTimeout.Instance, ElectionAt);

    /// <summary>The time at which it starts an election, unless it hears from a leader.</summary>
    internal TimeSpan ElectionAt => _deadline + Replica.LoadScaling.Patience;

    protected override TimeSpan? Deadline => _deadline;

    internal override void Handle(Signal signal, Turn turn)
    {
        switch (signal)
        {
            case ElectionTimeout: OnElectionTimeout(turn); break;
            case PeerLost lost: OnPeerLost(lost.Peer, turn); break;
            case PeerActive active: OnPeerActive(active.Peer, turn.Now); break;
            case CampaignNow: CampaignOnRequest(turn); break;
            case StepDownNow: RestartElectionTimer(turn.Now); break;
            case BootstrapGroup bootstrap: OnBootstrapGroup(bootstrap, turn); break;
            case FoundingAllowed: Replica.Founding.Allow(turn.Now); break;
            case GroupSeen seen: Replica.Founding.IsGroupSeen = seen.Exists; break;
            case ResumeCommit when !Replica.Installing: OnResumeCommit(turn); break;
            case Read read: _reads.Add(read, turn); break;
            case Flush: _reads.AskIfDue(turn); break;
            case Propose propose: turn.Answer(propose.Ticket, NotLeading()); break;
            case ChangeMembers change: turn.Answer(change.Ticket, NotLeading()); break;
            case StartTransfer transfer: turn.Answer(transfer.Ticket, NotLeading()); break;
            default: break;                     // from its time as leader
        }
    }

    internal override void Handle(NodeId from, PeerMessage message, Turn turn)
    {
        switch (message)
        {
            case AppendEntries append: OnAppendEntries(from, append, turn); break;
            case InstallSnapshot chunk: OnInstallSnapshot(from, chunk, turn); break;
            case VoteReply reply: OnVoteReply(from, reply, turn); break;
            case TimeoutNow order: TakeOver(from, order, turn); break;
            case ReadIndexReply reply: _reads.Confirm(reply, turn); break;
            default: break;                     // answers to requests from its time as candidate or leader
        }
    }

    /// <summary>
    /// During a journal write, the state machine can be behind the commit index. So a stale read is answered only if it
    /// demands no minimum index and no maximum age. Any other stale read waits for the write. A linearizable read can
    /// already ask the leader for its read index.
    /// </summary>
    public override bool ServesDuringWrite(ClientRead read) =>
        read.Consistency != ReadConsistency.Stale || read is { MaxStalenessMs: 0, MinIndex: null or 0 };

    protected override bool ConcernsReads(Received received) =>
        received.Message is AppendEntries append && append.Round > _answeredRound;

    /// <summary>
    /// Answers a new heartbeat round during a journal write. The reply acknowledges only the entries before the batch
    /// being written, because that batch is not durable yet.
    /// </summary>
    protected override void HandleDuringWrite(Received received, Turn turn)
    {
        var (from, append) = (received.From, (AppendEntries)received.Message);
        // A leader of an earlier version takes every answer to a round as a promise to keep its lease.
        (Replica.LeaderContactAt, Replica.LeaseSince, _answeredRound) = (turn.Now, turn.Now, append.Round);
        turn.Promise(from, new AppendReply(Ledger.Term, true, _writesAfter, 0, 0, append.Round, append.Request));
    }

    internal override bool HasOtherLeader(NodeId candidate, TimeSpan now)
    {
        return Replica.Leader is { } leader && leader != candidate
            && (_movedAt > Replica.LeaderContactAt ? _movedAt + Contact.LongestStall : Replica.LeaderContactAt)
                is { } contact
            && now - contact < Settings.ElectionTimeoutMin + Replica.LeaderPause;
    }

    internal override bool IsCutOff(TimeSpan now) => _isCutOff;

    internal override void Leave(Turn turn) =>
        _reads.Refuse("this node lost its leader before the leader confirmed the read", turn);

    /// <summary>Restarts the election timer.</summary>
    internal void RestartElectionTimer(TimeSpan now) => _deadline = now + Replica.DrawElectionTimeout();

    /// <summary>
    /// Called when this node has refused its vote to the target of a leadership transfer. That candidate has ended the
    /// old leader's term and may not win, so this node campaigns after one heartbeat interval, not a full timeout.
    /// </summary>
    internal void OnTransfereeRefused(TimeSpan now)
    {
        if (Replica.Leader is null && now + Settings.HeartbeatInterval < _deadline)
            _deadline = now + Settings.HeartbeatInterval;
    }

    private static CommandAnswer.NotCommitted NotLeading() => new("this node is not the leader");

    /// <summary>
    /// Starts a pre-vote if the election timeout has passed. The timer may fire too early, so this checks the clock.
    /// </summary>
    private void OnElectionTimeout(Turn turn)
    {
        if (turn.Now < _deadline)
            return;
        if (Replica.IsInLease(turn.Now))
        {
            RestartElectionTimer(turn.Now);     // this node's own vote respects the lease too
            return;
        }

        var reason = ElectionReason(turn.Now);
        _reads.Refuse("the leader does not send messages", turn);
        Replica.Leader = null;
        if (Replica.LacksEntries)
            Replica.Lost.Ask(turn);
        Replica.Founding.Ask(turn);
        if (Replica.MayLead && !Replica.Founding.Waits(turn.Now))
            Candidate.StartPreVote(Replica, reason, turn);
        else
            RestartElectionTimer(turn.Now);
    }

    /// <summary>
    /// Handles a voter's answer to the question of where its log ends. A follower asks that before it founds a cluster
    /// (<see cref="Founding"/>), and after its disk has lost entries (<see cref="LostEntries"/>).
    /// </summary>
    private void OnVoteReply(NodeId from, VoteReply reply, Turn turn)
    {
        // If an election has begun since the question, another one would only depose its winner.
        if (reply.LogEndIndex == 0 && reply.Asked > Ledger.Term
            && Replica is { Founding.IsOpen: true, Leader: null, MayLead: true }
            && !Replica.Founding.Waits(turn.Now) && !Replica.IsInLease(turn.Now))
            Candidate.StartPreVote(Replica, "no leader is known", turn);
        if (!Replica.LacksEntries)
            return;
        Replica.Lost.Answered(from, reply, turn);
        if (Replica.MayLead)
            Candidate.StartPreVote(Replica, "no voter has a longer log than this damaged one", turn);
    }

    private void OnResumeCommit(Turn turn)
    {
        Replica.CommitTo(Math.Min(Replica.HeldCommit, Log.LastIndex), turn);
        _reads.Release(turn);
    }

    private void OnBootstrapGroup(BootstrapGroup bootstrap, Turn turn)
    {
        if (!Ledger.Configuration.Members.IsEmpty || !Ledger.IsEmpty || !Replica.Founding.MayBootstrap)
            return;
        var epoch = ClusterConfiguration.FirstEpoch(Ledger.Bootstrap!.Incarnation);
        var first = GroupBootstrap.Entry(Ledger, Replica.Self, bootstrap.Members, epoch);
        turn.Record(new TermStarted(first.Term));
        turn.Record(new EntriesAppended(0, [first]));
        Campaign("it bootstraps the group", ElectionTrigger.None, turn);
    }

    /// <summary>The connection to the leader broke: starts a pre-vote at once, or soon among many groups.</summary>
    private void OnPeerLost(NodeId peer, Turn turn)
    {
        if (Replica.Leader != peer)
            return;
        if (Replica.LeaderPause > TimeSpan.Zero)
        {
            Replica.LeaderPause = TimeSpan.Zero;
            RestartElectionTimer(turn.Now);
        }

        if (Replica.IsInLease(turn.Now))
            return;                             // the lease does not end with the connection
        Replica.LeaderContactAt = null;
        // An election without pre-vote would end the term of a leader that still works.
        if (Settings.PreVote)
            _deadline = turn.Now + Replica.DrawDelay();
    }

    /// <summary>
    /// Bytes are moving on a slow link to the leader, so its heartbeats may be queued behind a large message. This
    /// postpones the election timeout.
    /// </summary>
    private void OnPeerActive(NodeId peer, TimeSpan now)
    {
        if (Replica.Leader == peer && now - Replica.LeaderContactAt < Contact.LongestMessage + Replica.LeaderPause)
        {
            _movedAt = now;
            RestartElectionTimer(now + Contact.LongestStall + Replica.LeaderPause);
        }
    }

    private string ElectionReason(TimeSpan now)
    {
        if (Replica.Leader is not { } leader)
            return "no leader is known";
        return Replica.LeaderContactAt is { } contact
            ? $"leader {leader} has sent no message for {(now - contact).TotalMilliseconds:0} ms"
            : $"the connection to leader {leader} broke";
    }

    /// <summary>Records that the leader of this term sent a message, and restarts the election timer.</summary>
    private void RecordLeader(NodeId leader, TimeSpan pause, Turn turn)
    {
        InvariantViolation.Unless(
            Replica.Leader is null || Replica.Leader == leader,
            $"term {Ledger.Term} has two leaders, {Replica.Leader} and {leader}");
        if (Replica.Leader is null)
            Replica.Offers.LeaderElected(leader);
        Replica.Leader = leader;
        Replica.LeaderContactAt = turn.Now;
        Replica.LeaseSince = turn.Now;
        Replica.LeaderPause = pause;
        Replica.TimedOutElections = 0;
        RestartElectionTimer(turn.Now + pause);
    }

    private void OnAppendEntries(NodeId leader, AppendEntries append, Turn turn)
    {
        RecordLeader(leader, TimeSpan.FromMilliseconds(Math.Clamp(append.PauseMs, 0, MaxWaitMs)), turn);
        _isCutOff = append.IsCutOff;
        Replica.AnnouncedCommit = Math.Max(Replica.AnnouncedCommit, append.LeaderCommit);
        Replica.Lost.LeaderHeard(append.Term, append.LeaderCommit);
        Replica.IdleClock.Heard(append.Term, append.IdleClockMs);
        _reads.Expire(turn);
        if (Replica.Installing)
        {
            // A snapshot replaces the log soon, and only committed entries stay. So this acknowledges no others.
            var known = Math.Min(append.PrevLogIndex, Replica.CommitIndex);
            Answer(leader, new AppendReply(Ledger.Term, true, known, 0, 0, append.Round, append.Request), turn);
            return;
        }

        RecordLease(Math.Clamp(append.LeaseMs, 0, MaxWaitMs), turn);
        InvariantViolation.Unless(
            append.PrevLogIndex > Log.BaseIndex || append.PrevLogTerm <= Log.BaseTerm,
            $"{leader} has entry {append.PrevLogIndex} of term {append.PrevLogTerm}, and here the committed entry "
                + $"{Log.BaseIndex} is of term {Log.BaseTerm}: the cluster was restored from a backup, and this node "
                + $"has data from before. Remove it, and add it again with an empty data folder");
        if (append.PrevLogIndex > Log.BaseIndex && Log.TermAt(append.PrevLogIndex) != append.PrevLogTerm)
        {
            turn.Note(new Decision.AppendRefused(
                leader, append.PrevLogIndex, append.PrevLogTerm, Log.TermAt(append.PrevLogIndex), Log.LastIndex));
            Answer(leader, Refusal(append), turn);
            return;
        }

        TakeEntries(leader, append, turn);
        var proven = append.PrevLogIndex + append.Entries.Count;
        Replica.CommitTo(Math.Min(append.LeaderCommit, proven), turn);
        Replica.Data.Announced(append.LeaderCommit, Replica, turn.Now);
        _reads.Release(turn);
        Answer(leader, new AppendReply(Ledger.Term, true, proven, 0, 0, append.Round, append.Request), turn);
    }

    /// <summary>
    /// Stores the length of the leader's read lease. This node then withholds its vote for that long after each message
    /// from the leader, whatever its own settings say, and also after a restart.
    /// </summary>
    private void RecordLease(long lengthMs, Turn turn)
    {
        if (lengthMs != Ledger.LeaseMs)
            turn.Record(new EntriesAppended(Log.LastIndex, []) { LeaseMs = lengthMs });
    }

    private void Answer(NodeId leader, AppendReply reply, Turn turn) =>
        turn.Promise(leader, Ledger.LeaseMs == 0 ? reply : reply with { LeaseMs = Ledger.LeaseMs });

    private void OnInstallSnapshot(NodeId leader, InstallSnapshot chunk, Turn turn)
    {
        RecordLeader(leader, TimeSpan.Zero, turn);
        if (WouldLoseHold(leader))
        {
            var header = chunk.Snapshot;
            chunk = chunk with { Snapshot = header with { Configuration = header.Configuration.WithHold(true) } };
        }

        Replica.Receiver.Take(leader, chunk, turn);
    }

    /// <summary>
    /// Appends the entries that the log does not have. Deletes entries only if their terms conflict, so a late request
    /// with fewer entries does no harm (§5.3).
    /// </summary>
    private void TakeEntries(NodeId leader, AppendEntries append, Turn turn)
    {
        var skip = 0;
        while (skip < append.Entries.Count && IsHere(append.Entries[skip]))
            skip++;
        if (skip == append.Entries.Count)
            return;
        var fresh = skip == 0 ? append.Entries : [.. append.Entries.Skip(skip)];
        if (WouldLoseHold(leader))
            fresh = [.. fresh.Select(entry => entry with { Configuration = entry.Configuration?.WithHold(true) })];
        var after = fresh[0].Index - 1;
        InvariantViolation.Unless(
            after >= Replica.CommitIndex,
            $"a leader would overwrite entry {after + 1}, but all entries up to {Replica.CommitIndex} are committed. "
                + $"If other nodes lost their data, keep this node's data: a new cluster can start from it");
        if (after < Log.LastIndex)
            turn.Note(new Decision.EntriesDropped(leader, after + 1, Log.LastIndex, fresh[0].Term));
        turn.Record(new EntriesAppended(after, fresh));
        (_writesAfter, _answeredRound, turn.IsWritingBatch) = (after, append.Round, true);
    }

    /// <summary>A leader with version 0.8.0 cannot read the hold, so its configurations always lack it.</summary>
    private bool WouldLoseHold(NodeId leader) =>
        Ledger.Configuration.IsOnHold && Replica.Levels.Reported(leader).Library < FeatureLevel.SafeDefaults;

    private bool IsHere(LogEntry entry) => entry.Index <= Log.BaseIndex || Log.TermAt(entry.Index) == entry.Term;

    /// <summary>
    /// The refusal of AppendEntries. It has the first index of the conflicting term, so that the leader can skip the
    /// whole term (§5.3, last paragraphs).
    /// </summary>
    private AppendReply Refusal(AppendEntries append)
    {
        var term = Log.TermAt(append.PrevLogIndex);
        var (conflictTerm, conflictIndex) = term is { } there
            ? (there, Math.Max(Log.FirstOfTermAt(append.PrevLogIndex), Replica.CommitIndex + 1))
            : (0, Log.LastIndex + 1);
        return new AppendReply(
            Ledger.Term, false, append.PrevLogIndex, conflictTerm, conflictIndex, append.Round, append.Request);
    }
}
