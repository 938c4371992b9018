using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>The state that all roles of a node use: its name, its ledger, its commit index and its leader.</summary>
internal sealed class Replica
{
    private readonly Random _random;
    private readonly Dictionary<NodeId, long> _mismatches = [];
    private readonly long _heldAtStart;
    private long _lastRead;
    private NodeId? _leader;

    /// <summary>Creates the state of a node that starts.</summary>
    /// <param name="self">The node's name.</param>
    /// <param name="settings">The settings of the consensus.</param>
    /// <param name="ledger">The durable state, after recovery.</param>
    /// <param name="random">The source of random election timeouts.</param>
    /// <param name="startedAt">The time of the start, on the node's monotonic clock.</param>
    /// <param name="snapshot">The snapshot from which the node recovered, or null.</param>
    /// <param name="receiving">The part of a leader's snapshot that arrived before the restart, or null.</param>
    /// <param name="level">The feature level of this node.</param>
    public Replica(
        NodeId self, ConsensusSettings settings, Ledger ledger, Random random, TimeSpan startedAt,
        SnapshotHeader? snapshot = null, SnapshotAssembly? receiving = null, FeatureLevel level = default)
    {
        (Snapshot, Image) = (snapshot, snapshot);
        Receiver = new SnapshotReceiver(this, receiving);
        (Lost, Founding) = (new LostEntries(this), new Founding(this));
        // After a restart, stale reads wait until the node has replayed its log up to here, so that they never go back
        // in time. A node that is still joining has only a prefix of the cluster's data, so it waits until it has
        // caught up.
        _heldAtStart = ledger is { Log.LastIndex: 0 } or { History.Awaited: > 0 }
            ? long.MaxValue
            : ledger.Log.LastIndex;
        Self = self;
        Settings = settings;
        Ledger = ledger;
        Archived = new ArchivedLog(ledger.Log);
        CommitIndex = ledger.Log.BaseIndex;
        StartedAt = startedAt;
        // Before the restart this node may have confirmed a lease that has not ended yet.
        LeaseSince = startedAt;
        _random = random;
        Offers = new PriorityOffers(settings);
        _lastRead = random.NextInt64(long.MaxValue / 2);
        IdleClock = new IdleClock(ledger);
        Levels = new FeatureLevels(self, ledger, level);
        History = new HistoryIdentity(this, _lastRead);
    }

    /// <summary>This node's name.</summary>
    public NodeId Self { get; }

    /// <summary>The settings of the consensus.</summary>
    public ConsensusSettings Settings { get; }

    /// <summary>The durable state.</summary>
    public Ledger Ledger { get; }

    /// <summary>The log together with its archive on the disk.</summary>
    public ArchivedLog Archived { get; init; }

    /// <summary>How far the cluster's clock has advanced since the last entry.</summary>
    public IdleClock IdleClock { get; }

    /// <summary>
    /// Lets the state machine run a batch on the leader before it is appended, and rewrite the payloads; or null. The
    /// function may accept only a prefix of the batch. If the next command needs a higher feature level than the log
    /// has, it also returns that level.
    /// </summary>
    public Func<IReadOnlyList<LogEntry>, (IReadOnlyList<LogEntry> Ready, FeatureLevel Needed)>? Rehearse { get; init; }

    /// <summary>
    /// Returns true for a committed entry that the state machine is not ready to apply, such as the switch to a
    /// successor whose state is still being converted; or null if that never happens. The commit index then stops
    /// before that entry. This is safe, because Raft allows a node to learn of a commit arbitrarily late.
    /// </summary>
    public Func<LogEntry, bool>? Holds { get; init; }

    /// <summary>The index of the latest entry that <see cref="Holds"/> has held back, or 0.</summary>
    public long HeldAt { get; private set; }

    /// <summary>The commit index that this node would have reached without <see cref="Holds"/>.</summary>
    public long HeldCommit { get; private set; }

    /// <summary>Whether a leader keeps its proposals waiting, because the state machine changes its version.</summary>
    public bool HoldsCommands { get; set; }

    /// <summary>The time at which this node started.</summary>
    public TimeSpan StartedAt { get; }

    /// <summary>The entries that the disk lost.</summary>
    internal LostEntries Lost { get; }

    /// <summary>Whether an empty node may found a cluster.</summary>
    internal Founding Founding { get; }

    /// <summary>
    /// Whether the state is recent enough for stale reads after a start: the node has committed the whole log that it
    /// started with, or has caught up with a leader at least once.
    /// </summary>
    internal bool HasReplayed => CommitIndex >= _heldAtStart || Data.CurrentAt is not null;

    /// <summary>
    /// Whether the node has joined a cluster but has not yet received all of its data. Reaching the commit index that
    /// was announced at the join is not enough, because a newly started leader announces too low a one. So a node that
    /// began empty must also have caught up once.
    /// </summary>
    internal bool IsJoining => Ledger.History is { } joined
        && (joined.Awaited > 0 || (_heldAtStart == long.MaxValue && !HasReplayed));

    /// <summary>The end of the log before the disk lost entries, or (0, 0) if no loss is known.</summary>
    public (long Term, long Index) LostEnd
    {
        get => Lost.End;
        init => Lost.End = value;
    }

    /// <summary>Whether the node knows that it is no member any more, and so has no leader to wait for.</summary>
    internal bool IsRemoved => Leader is null && Ledger.Configuration is { Members.IsEmpty: false } members
        && !members.IsMember(Self) && Ledger.History is not { Awaited: > 0 } && !LacksEntries;

    /// <summary>Whether the log may still lack entries that the disk lost, and a leader can send them.</summary>
    public bool LacksEntries => Lost.MayBeMissing;

    /// <summary>
    /// The last entry that this node may have acknowledged, also if the disk lost it. A leader must have this entry
    /// (§5.4.1).
    /// </summary>
    public (long Term, long Index) PromisedEnd =>
        !LacksEntries ? Ledger.Log.End : EntryLog.Covers(LostEnd, Lost.Bound) ? LostEnd : Lost.Bound;

    /// <summary>
    /// The highest index that is known to be committed. It never decreases. It is not durable: after a restart a leader
    /// sends it again.
    /// </summary>
    public long CommitIndex { get; private set; }

    /// <summary>
    /// The highest commit index that a leader announced. This node's log may end before it. No rule of the
    /// consensus uses it.
    /// </summary>
    public long AnnouncedCommit { get; internal set; }

    /// <summary>The leader of the current term, or null.</summary>
    public NodeId? Leader
    {
        get => _leader;
        internal set => (_leader, IsElectionPlanned, HasNewerLog) = (value, false, HasNewerLog && value is null);
    }

    /// <summary>
    /// Whether there is no leader because the earlier leader or an operator requested an election. It is only for
    /// display: no decision uses it.
    /// </summary>
    internal bool IsElectionPlanned { get; set; }

    /// <summary>
    /// Whether this node has seen, since it last had a leader, a candidate whose log is behind its own. It may then be
    /// the only node that can win, so it may campaign even with priority 0 or a diverged state. It hands leadership on
    /// once the others have its entries.
    /// </summary>
    internal bool HasNewerLog { get; set; }

    /// <summary>The time of the last message from the current leader, or null.</summary>
    public TimeSpan? LeaderContactAt { get; internal set; }

    /// <summary>
    /// The additional time that the leader announced before its next heartbeat, because it is idle.
    /// </summary>
    internal TimeSpan LeaderPause { get; set; }

    /// <summary>The groups of this node's process. The driver keeps it up to date.</summary>
    internal LoadScaling LoadScaling { get; set; }

    /// <summary>The elections of this node that have timed out since it last followed a leader or led.</summary>
    internal int TimedOutElections { get; set; }

    /// <summary>Whether this node stops soon, so that it must not become the leader.</summary>
    internal bool IsStopping { get; set; }

    /// <summary>Whether its process has begun to stop. It still stands for election: the others may stop too.</summary>
    internal bool IsLeaving { get => field || IsStopping; set; }

    /// <summary>
    /// The members that would rather not lead, because they are leaving, or have a slow disk or a blocked thread pool.
    /// A leader avoids them as successors.
    /// </summary>
    internal HashSet<NodeId> Reluctant { get; } = [];

    /// <summary>Whether a member's time of day is wrong. A leader avoids such a successor too.</summary>
    internal Func<NodeId, bool> HasWrongClock { get; init; } = _ => false;

    /// <summary>Whether a member has shown that its release can use the state, so that it may vote or lead.</summary>
    internal Func<NodeId, bool> IsCompatible { get; init; } = _ => true;

    /// <summary>
    /// Whether a member's release understands all that this node's does. A leader prefers such a successor, and gives
    /// way to a higher priority only for one, since any other might hand the lead back.
    /// </summary>
    internal Func<NodeId, bool> KnowsAsMuch { get; init; } = _ => true;

    /// <summary>The term for which an operator has made this node the leader, or 0.</summary>
    internal long ChosenTerm { get; set; }

    /// <summary>The members that must not lead, because their state differs from the majority.</summary>
    internal IReadOnlyList<NodeId> Diverged { get; set; } = [];

    /// <summary>
    /// The index at which this node's state was found to differ from the majority's, or 0. To keep the difference from
    /// spreading, it sends no snapshot, and no entries up to that index: it may have skipped one of them.
    /// </summary>
    internal long OutvotedAt { get; set; }

    /// <summary>Limits transfers of leadership to voters with a higher priority.</summary>
    internal PriorityOffers Offers { get; }

    /// <summary>The feature levels of the members.</summary>
    internal FeatureLevels Levels { get; }

    /// <summary>The identity of the history.</summary>
    internal HistoryIdentity History { get; }

    /// <summary>The staleness of this node's data.</summary>
    internal DataAge Data { get; } = new();

    /// <summary>
    /// The time of the last message from any leader, in any term. Until the lease of that leader has ended, this node
    /// votes for no candidate.
    /// </summary>
    internal TimeSpan LeaseSince { get; set; }

    /// <summary>The latest durable snapshot.</summary>
    public SnapshotHeader? Snapshot { get; internal set; }

    /// <summary>
    /// The latest snapshot with a whole image on the disk, or null. A leader sends it to followers that lack older
    /// entries.
    /// </summary>
    public SnapshotHeader? Image { get; internal set; }

    /// <summary>Receives the snapshot that a leader sends, also if the leader changes.</summary>
    internal SnapshotReceiver Receiver { get; }

    /// <summary>Whether a leader's complete snapshot is replacing the log now.</summary>
    public bool Installing => Receiver.IsInstalling;

    /// <summary>
    /// Whether this node may start an election. It must be a voter. If the latest configuration removes it, it may
    /// still do so until that configuration is committed: perhaps only this node has a log that can win (§4.2.2 of the
    /// thesis).
    /// </summary>
    public bool MayLead =>
        (!Diverged.Contains(Self) || HasNewerLog) && !IsStopping && !Installing && !LacksEntries
        && !History.IsTooShort(Ledger.Log.LastIndex) && !Founding.Forbids
        && (Votes(Ledger.Configuration)
            || (Ledger.ConfigurationIndex > CommitIndex
                && Votes(Ledger.ConfigurationAt(Ledger.ConfigurationIndex - 1))));

    /// <summary>
    /// A random election timeout (§5.2). If another voter has a higher priority, the timeout is longer by the
    /// difference between maximum and minimum, so that the other voter starts its election first.
    /// </summary>
    internal TimeSpan DrawElectionTimeout()
    {
        var span = Settings.ElectionTimeoutMax - Settings.ElectionTimeoutMin + LoadScaling.Spread;
        var drawn = Settings.ElectionTimeoutMin + TimeSpan.FromTicks(_random.NextInt64(span.Ticks + 1));
        return HasLowerPriority() ? drawn + span : drawn;
    }

    /// <summary>A random delay within <see cref="LoadScaling.Spread"/>; zero in a process with few groups.</summary>
    internal TimeSpan DrawDelay() => LoadScaling.IsMany ? LoadScaling.Spread * _random.NextDouble() : TimeSpan.Zero;

    /// <summary>
    /// Whether a leader may still have a lease. Only time ends a lease: a new term, another role or a broken connection
    /// does not (§6.4.1 of the thesis).
    /// </summary>
    internal bool IsInLease(TimeSpan now) => now - LeaseSince < Lease;

    /// <summary>
    /// The length of the lease that a leader may have: what the last leader announced. A leader of an older version
    /// announces none, so with lease reads it is at least the one of this node's settings.
    /// </summary>
    internal TimeSpan Lease => TimeSpan.FromMilliseconds(Math.Max(Ledger.LeaseMs, Settings.LeaseMs));

    /// <summary>
    /// A new number for a read. Reads before the last restart had other numbers, so their late answers do not match.
    /// </summary>
    internal long NextRead() => ++_lastRead;

    /// <summary>
    /// Whether this is the first message from a member with this wrong disk, so that the log has one line for it.
    /// </summary>
    internal bool IsFirstMismatch(NodeId member, long incarnation)
    {
        var isFirst = _mismatches.GetValueOrDefault(member) != incarnation;
        _mismatches[member] = incarnation;
        return isFirst;
    }

    /// <summary>
    /// Whether <paramref name="candidate"/> comes before this node in elections: it has a higher priority, or the same
    /// priority and a lower name.
    /// </summary>
    internal bool IsAfter(NodeId candidate)
    {
        var members = Ledger.Configuration.Members;
        return members.TryGetValue(candidate, out var other) && members.TryGetValue(Self, out var me)
            && (other.Priority == me.Priority ? candidate < Self : other.Priority > me.Priority);
    }

    /// <summary>Commits all entries up to <paramref name="index"/>.</summary>
    /// <param name="index">The last committed entry.</param>
    /// <param name="turn">Gets the committed entries, to apply them.</param>
    /// <param name="proposals">On a leader: the queue with the tickets of these entries; otherwise null.</param>
    internal void CommitTo(long index, Turn turn, ProposalQueue? proposals = null)
    {
        InvariantViolation.Unless(index <= Ledger.Log.LastIndex,
            $"entry {index} cannot be committed, because the log ends at entry {Ledger.Log.LastIndex}");
        for (var i = CommitIndex + 1; Holds is not null && i <= index; i++)
        {
            if (Holds(Ledger.Log[i]))
                (HeldAt, HeldCommit, index) = (i, Math.Max(HeldCommit, index), i - 1);
        }

        turn.ExpectCommits((int)Math.Max(0, index - CommitIndex));
        for (var i = CommitIndex + 1; i <= index; i++)
            turn.Commit(Ledger.Log[i], proposals?.Committed(i, turn.Now) ?? 0);
        CommitIndex = Math.Max(CommitIndex, index);
    }

    /// <summary>
    /// Adds the term before the entries and the commit index. Recovery checks them when it replays the event.
    /// </summary>
    internal EntriesAppended Complete(EntriesAppended appended)
    {
        // A single voter commits its entries as soon as this event is durable.
        var isLoneLeader = Leader == Self && Ledger.Configuration is { IsJoint: false, Voters: [var voter] }
            && voter == Self;
        return appended with
        {
            AfterTerm = Ledger.Log.TermAt(appended.After) ?? 0,
            Committed = isLoneLeader ? appended.After + appended.Entries.Count : CommitIndex,
        };
    }

    /// <summary>Records that the state has all entries up to <paramref name="index"/> already.</summary>
    internal void CommittedBySnapshot(long index) => CommitIndex = Math.Max(CommitIndex, index);

    private bool Votes(ClusterConfiguration configuration) =>
        configuration.IsVoter(Self) && (configuration.Members[Self].Priority > 0 || HasNewerLog);

    private bool HasLowerPriority()
    {
        var configuration = Ledger.Configuration;
        return configuration.Members.TryGetValue(Self, out var me) && configuration.HighestPriority > me.Priority;
    }
}
