using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The leader of a term: appends proposed commands, replicates them, and commits what a majority has (§5.3, §5.4).
/// Other objects do parts of this work. The leader calls them, and they never call the leader.
/// </summary>
internal sealed partial class Leader : Role
{
    private readonly SortedList<NodeId, Progress> _peers = [];
    private readonly HeartbeatPace _pace;
    private readonly Rounds _rounds;
    private readonly Rounds _leases;            // the same rounds, with the answers of voters that keep this lease
    private readonly Replication _replication;
    private readonly ProposalQueue _proposals;
    private readonly ReadIndexQueue _reads;
    private readonly MembershipChange _change;
    private readonly LeadershipTransfer _transfer;
    private readonly ClusterClock _clock;
    private readonly LogAppender _appender;
    private readonly long _noOpIndex;
    private TimeSpan _commitIndexDueAt = TimeSpan.MaxValue;
    private TimeSpan _flushedAt;

    private Leader(Replica replica, TimeSpan now)
        : base(replica)
    {
        _clock = new ClusterClock(replica.Ledger, replica.IdleClock, now);
        _noOpIndex = replica.Ledger.Log.LastIndex + 1;
        _pace = new HeartbeatPace(replica.Settings, now);
        (_rounds, _leases) = (new Rounds(replica.Self, now), new Rounds(replica.Self, now));
        _replication = new Replication(replica, _rounds, _pace, _peers);
        var distance = new Distance();
        _proposals = new ProposalQueue(replica.Settings, distance);
        _reads = new ReadIndexQueue(replica, _rounds, _noOpIndex, distance);
        _change = new MembershipChange(replica, _peers, _noOpIndex, now, _clock.Ms);
        _transfer = new LeadershipTransfer(replica, _pace, now);
        _appender = new LogAppender(replica, _proposals, _replication, _change, _transfer, _clock, now);
    }

    public override NodeRole Kind => NodeRole.Leader;

    public override (Signal Signal, TimeSpan At) Wake
    {
        get
        {
            var flushAt = _appender.BatchAt < _reads.RoundAt ? _appender.BatchAt : _reads.RoundAt;
            // Under load a batch is always due, and must not starve the heartbeats. So it counts as due only since the
            // last flush, and a heartbeat that was due before that goes first.
            var since = Later(flushAt, _flushedAt);
            if (since < _pace.NextAt && since < _commitIndexDueAt)
                return (Flush.Instance, flushAt);
            return _commitIndexDueAt < _pace.NextAt
                ? (CommitIndexDue.Instance, _commitIndexDueAt)
                : (HeartbeatDue.Instance, _pace.NextAt);
        }
    }

    /// <summary>
    /// How long a follower may wait for a new commit index. Under load the next batch has it earlier, which saves a
    /// message and an answer for each write.
    /// </summary>
    private TimeSpan CommitIndexDelay => TimeSpan.FromMilliseconds(10) + Replica.LoadScaling.CommitIndexDelay(Settings);

    /// <summary>The progress of each follower.</summary>
    public IReadOnlyDictionary<NodeId, Progress> Peers => _peers;

    /// <summary>How many proposals wait for the next batch.</summary>
    public int PendingCount => _proposals.Count;

    /// <summary>The bytes of these proposals.</summary>
    internal long PendingBytes => _proposals.Bytes;

    /// <summary>
    /// Whether this leader has committed an entry of its own term. Only then does its commit index cover everything
    /// that earlier leaders committed.
    /// </summary>
    public bool IsEstablished => Replica.CommitIndex >= _noOpIndex;

    /// <summary>The ticket of the proposal at an index that is not committed yet, or 0.</summary>
    public long TicketOf(long index) => _proposals.TicketOf(index);

    /// <inheritdoc cref="LogAppender.Refuse"/>
    public CommandAnswer? Refuse(FeatureLevel level, TimeSpan now) => _appender.Refuse(level, now);

    /// <summary>The cluster's clock, in milliseconds.</summary>
    public long ClockMs(TimeSpan now) => _clock.Ms(now);

    internal override IReadOnlyCollection<SnapshotHeader> SentSnapshots => _replication.SentSnapshots;

    /// <summary>
    /// Whether no other node can be the leader now, if the clocks differ by at most
    /// <see cref="ConsensusSettings.MaxClockDrift"/>.
    /// </summary>
    internal bool HoldsLease(TimeSpan now) =>
        Settings.LeaseMs > 0 && !_transfer.HasSentTimeoutNow && IsEstablished && _leases.Confirmed > 0
        && now - _leases.MajorityAt < Settings.ElectionTimeoutMin * (1 - Settings.MaxClockDrift);

    /// <summary>
    /// Becomes the leader, and appends a no-op of the new term. Its commit also commits the entries before it (§8).
    /// </summary>
    internal static void Elected(Replica replica, Turn turn)
    {
        var leader = new Leader(replica, turn.Now);
        turn.Become(leader);
        replica.Leader = replica.Self;
        replica.TimedOutElections = 0;
        turn.Note(new Decision.Elected(replica.Ledger.Term, leader.Log.LastIndex));
        leader._appender.Append([replica.History.FirstEntry(leader._clock.NewEntry(EntryKind.NoOp, turn.Now))], turn);
        leader.Heartbeat(turn);
    }

    internal override void Handle(Signal signal, Turn turn)
    {
        switch (signal)
        {
            case Propose propose: _appender.OnPropose(propose, turn); break;
            case RaiseLevel raise: _appender.OnRaiseLevel(raise.Level, turn); break;
            case ResumeCommit: OnResumeCommit(turn); break;
            case Flush: OnFlush(turn); break;
            case HeartbeatDue when turn.Now >= _pace.NextAt: OnHeartbeatDue(turn); break;
            case CommitIndexDue when turn.Now >= _commitIndexDueAt: SendCommitIndex(turn); break;
            case ArchiveRead part: _replication.Take(part.Entries, turn); break;
            case Read read: OnRead(read, turn); break;
            case ChangeMembers change: OnChangeMembers(change, turn); break;
            case StartTransfer transfer: _transfer.Begin(transfer, _peers, turn); break;
            case CampaignNow: StepDownAndCampaign(turn); break;
            case StepDownNow: StepDown(Ledger.Term, null, "an operator requested it", turn); break;
            case PeerActive active:
                _peers.GetValueOrDefault(active.Peer)?.Contact.Moved(turn.Now, Contact.LongestStall);
                return;
            default: return;                    // ElectionTimeout and PeerLost are for followers
        }

        if (signal is not (HeartbeatDue or CommitIndexDue))
            _pace.Resume(turn.Now);
    }

    internal override void Handle(NodeId from, PeerMessage message, Turn turn)
    {
        switch (message)
        {
            case AppendReply reply: OnAppendReply(from, reply, turn); break;
            case SnapshotReply reply: OnSnapshotReply(from, reply, turn); break;
            case AppendEntries or InstallSnapshot:
                throw new InvariantViolation($"term {Ledger.Term} has two leaders, {Replica.Self} and {from}");
            default: break;                     // late answers to vote requests
        }
    }

    internal override bool HasOtherLeader(NodeId candidate, TimeSpan now) =>
        now - Later(_rounds.MajorityAt, _pace.ExpectsAnswersSince(now)) < Settings.ElectionTimeoutMin + _pace.Delay;

    internal override bool IsCutOff(TimeSpan now) => SilenceOfMajority(now) > Contact.CutOffAfter(Settings);

    /// <summary>The candidate did not get this leader's heartbeats, so the next one follows at once.</summary>
    internal override void OnVoteRefused(TimeSpan now) => _pace.Resume(now);

    /// <summary>
    /// The incarnation of a member's disk. Until the configuration records one for a voter, the leader goes by the disk
    /// from which that voter has answered.
    /// </summary>
    internal override long IncarnationOf(NodeId member) => base.IncarnationOf(member) is var written && written == 0
        && Ledger.Configuration.IsVoter(member) ? _replication.IncarnationOf(member) : written;

    internal override void RecordSender(Received received, Turn turn)
    {
        if (_replication.RecordIncarnation(received.From, received.Message, received.Incarnation))
            BeginRound(turn);
        _change.RecordApplied(received);
    }

    internal override void OnReplyOfOtherDisk(NodeId from) => _peers.GetValueOrDefault(from)?.HasOtherDisk = true;

    /// <summary>The leader's own entries are durable now, so they count for the majority.</summary>
    internal override void Durable(Turn turn)
    {
        _replication.OwnCopyIsDurable();
        Advance(turn);
        ConcludeChange(turn);
    }

    internal override void Leave(Turn turn)
    {
        _proposals.Abandon(turn);
        _reads.Abandon(turn);
        _change.Abandon(turn);
        _transfer.Abandon(turn);
        Replica.Leader = null;
    }

    /// <summary>Asks the best voter to start an election. This leader must step down in the same turn.</summary>
    internal void AskSuccessor(string reason, Turn turn) => _transfer.AskBestVoter(_peers, reason, turn);

    /// <summary>Steps down and starts an election in the next term.</summary>
    private void StepDownAndCampaign(Turn turn)
    {
        StepDown(Ledger.Term, null, "an operator requested an election", turn);
        turn.Role.Handle(CampaignNow.Instance, turn);
    }

    private void OnResumeCommit(Turn turn)
    {
        Advance(turn);
        ConcludeChange(turn);
    }

    private void OnFlush(Turn turn)
    {
        _flushedAt = turn.Now;
        if (_appender.AppendBatch(turn) && !_replication.OwesCommitIndex)
            _commitIndexDueAt = TimeSpan.MaxValue;
        ConfirmReads(turn);
    }

    private void OnHeartbeatDue(Turn turn)
    {
        var silence = SilenceOfMajority(turn.Now);
        if (Settings.CheckQuorum && silence > Settings.ElectionTimeoutMax + Replica.LoadScaling.Spread
            && !_replication.HasMovedSince(turn.Now - Settings.ElectionTimeoutMax))
        {
            StepDown(Ledger.Term, null, $"no majority has responded for {silence.TotalMilliseconds:0} ms", turn);
            return;
        }

        _transfer.EndWhenOverdue(turn);
        if (!_transfer.IsInProgress && _change.Identify(_replication, turn.Now) is { } identified)
            Install(identified, turn);
        if (!_transfer.IsInProgress && _change.RefuseUnfit(turn) is { } withoutUnfit)
            Install(withoutUnfit, turn);
        if (!_transfer.IsInProgress && Replica.History.Missing() is { } id)
            _appender.Append([_clock.NewEntry(EntryKind.NoOp, turn.Now).Proposing(id)], turn);
        _appender.RaiseIfDue(turn);
        // A transfer starts only after the appends above, because a transferee that lacks an entry would lose the
        // election.
        _transfer.OfferToHigherPriority(_peers, turn);
        Heartbeat(turn);
    }

    private void Heartbeat(Turn turn)
    {
        Replica.IdleClock.Heard(Ledger.Term, ClockMs(turn.Now));
        _pace.Plan(turn.Now, HasWork(turn.Now), Replica.LoadScaling.HeartbeatDelay(Settings));
        BeginRound(turn);
    }

    /// <summary>Whether entries, reads, members or followers still need messages of this leader.</summary>
    private bool HasWork(TimeSpan now) =>
        Replica.CommitIndex < Log.LastIndex || _rounds.Confirmed < _rounds.Latest || _proposals.Count > 0
        || _change.IsInProgress || _transfer.IsInProgress
        || _peers.Values.Any(peer => peer.Match < Log.LastIndex && _pace.IsAnswered(peer, now));

    /// <summary>
    /// How long the oldest heartbeat round has been waiting for a majority. It is zero if all rounds are confirmed, so
    /// a leader that was itself too slow to send heartbeats does not blame its followers.
    /// </summary>
    private TimeSpan SilenceOfMajority(TimeSpan now)
    {
        if (_rounds.UnansweredSince is not { } sentAt)
            return TimeSpan.Zero;
        return now - Later(sentAt, _pace.ExpectsAnswersSince(now));
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>
    /// Starts a new round, and sends the followers a message with its number. A single voter confirms the round itself.
    /// </summary>
    private void BeginRound(Turn turn, bool isForMajority = false)
    {
        _rounds.Begin(turn.Now, Ledger.Configuration);
        if (Settings.LeaseMs > 0)
            _leases.Begin(turn.Now, Ledger.Configuration);
        _replication.SendRound(turn, isForMajority);
        _reads.Release(turn);
    }

    private void OnAppendReply(NodeId from, AppendReply reply, Turn turn)
    {
        if (_replication.RecordAnswer(from, reply.Round, turn.Now) is not { } progress)
            return;
        if (Settings.LeaseMs > 0 && reply.LeaseMs >= Settings.LeaseMs)
            _leases.Answered(from, reply.Round, Ledger.Configuration);
        ConfirmReads(turn);
        if (reply.Success)
        {
            if (reply.MatchIndex > progress.Match)
                progress.Contact.Moved(turn.Now);
            progress.Matches(reply.MatchIndex);
            Advance(turn);
            _transfer.Continue(from, progress, turn);
        }
        else if (_replication.HasLost(from, progress, reply, turn))
        {
            BeginRound(turn);
            return;
        }
        else if (!progress.Refused(reply.Request, reply.MatchIndex, _replication.NextAfter(reply)))
            return;                             // late: the leader probes another index now
        _replication.SendMissing(from, progress, turn);
        ConcludeChange(turn);
    }

    private void OnSnapshotReply(NodeId from, SnapshotReply reply, Turn turn)
    {
        if (_replication.RecordAnswer(from, reply.Round, turn.Now) is not { } progress)
            return;
        ConfirmReads(turn);
        _replication.Take(from, progress, reply, turn);
    }

    /// <summary>
    /// A node has more durable entries: commits what a majority has, and continues a membership change.
    /// </summary>
    private void Advance(Turn turn)
    {
        var hasCommitted = TryCommit(turn);
        if (!_transfer.HasAsked && _change.Next(turn.Now) is { } next)
            Install(next, turn);
        else if (hasCommitted && _change.IsInProgress)
            SendCommitIndex(turn);
        else if (hasCommitted && _commitIndexDueAt == TimeSpan.MaxValue)
            _commitIndexDueAt = turn.Now + CommitIndexDelay;
    }

    private void SendCommitIndex(Turn turn)
    {
        _commitIndexDueAt = TimeSpan.MaxValue;
        _replication.SendCommitIndex(turn);
    }

    /// <summary>A majority commits only an entry of this term, and with it all entries before it (§5.4.2).</summary>
    private bool MayCommit(long reached) => reached > Replica.CommitIndex && Log.TermAt(reached) == Ledger.Term;

    private bool TryCommit(Turn turn)
    {
        var reached = _replication.HeldByMajority;
        if (!MayCommit(reached))
            return false;
        Replica.CommitTo(reached, turn, _proposals);
        if (Log.TermAt(Replica.CommitIndex) != Ledger.Term)
            return false;                       // an earlier leader's entry waits for the state machine
        Replica.History.Committed(turn);
        Replica.Data.Led(turn.Now);
        ConfirmReads(turn);
        return true;
    }

    private void OnChangeMembers(ChangeMembers change, Turn turn)
    {
        if (_change.Begin(change, turn) is { } first)
            Install(first, turn);
    }

    /// <summary>Appends a configuration. A node uses the latest one in its log, committed or not (§6).</summary>
    private void Install(ClusterConfiguration configuration, Turn turn)
    {
        configuration = configuration.After(Ledger.Configuration);
        _appender.Append([_clock.NewEntry(EntryKind.Configuration, turn.Now, configuration)], turn);
        turn.Note(new Decision.ConfigurationAppended(Log.LastIndex, configuration));
        if (_replication.AddNewMembers())
            BeginRound(turn);
        else
            _replication.SendEntries(turn);
    }

    /// <summary>
    /// Removes the peers that are not in the committed configuration. Ends the membership change if that was its last
    /// configuration. The leader steps down if it is not a voter any more, so the caller must not continue as leader.
    /// </summary>
    private void ConcludeChange(Turn turn)
    {
        if (!_change.MayContinue)
            return;
        _replication.RemoveFormerMembers();
        _change.Conclude(turn);
        var isVoter = Ledger.Configuration.IsVoter(Replica.Self);
        if (isVoter && !_transfer.HasAsked && _change.Readmit() is { } readmitted)
            Install(readmitted, turn);
        if (isVoter)
            return;
        AskSuccessor("this node is not a voter any more", turn);
        StepDown(Ledger.Term, null, "it is not a voter any more", turn);
    }
}
