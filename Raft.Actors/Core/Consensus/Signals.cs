using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>The input of a role: a peer's message, a client's request, or a signal of the node itself.</summary>
internal abstract record Signal;

/// <summary>A peer's message, after the check of its envelope.</summary>
/// <param name="From">The sender.</param>
/// <param name="Message">The message.</param>
/// <param name="Incarnation">The incarnation of the sender's disk, or 0 for no check.</param>
internal sealed record Received(NodeId From, PeerMessage Message, long Incarnation = 0) : Signal
{
    /// <summary>The epoch of the sender's configuration, or null if the message has none.</summary>
    public long? Epoch { get; init; }

    /// <summary>The feature level that the sender tells, or null.</summary>
    public int? Level { get; init; }

    /// <summary>The feature level of the library that the sender tells.</summary>
    public int LibraryLevel { get; init; } = FeatureLevel.KnownLibrary;

    /// <summary>The sender's time of day in Unix milliseconds, or 0.</summary>
    public long UtcMs { get; init; }

    /// <summary>The sender's history, or null if the message has none.</summary>
    public HistoryClaim? History { get; init; }

    /// <summary>The shares of its memory that the sender has exceeded.</summary>
    public Memory.Shortage Shortage { get; init; }

    /// <summary>See <see cref="PeerEnvelope.MachineReport"/>.</summary>
    public int MachineReport { get; init; }

    /// <summary>See <see cref="PeerEnvelope.Knowledge"/>.</summary>
    public ReadOnlyMemory<byte> Knowledge { get; init; }

    /// <summary>See <see cref="PeerEnvelope.HasApplied"/>.</summary>
    public long? HasApplied { get; init; }

    /// <summary>See <see cref="PeerEnvelope.Failure"/>.</summary>
    public string? Failure { get; init; }

    /// <summary>See <see cref="PeerEnvelope.Classes"/>.</summary>
    public IReadOnlyList<int>? Classes { get; init; }

    /// <summary>
    /// An opaque handle for the sender's connection. Only the actor, or the simulation, interprets it.
    /// </summary>
    public object? Origin { get; init; }

    /// <summary>The message's W3C traceparent, or null.</summary>
    public string? TraceParent { get; init; }

    /// <summary>Opens an envelope.</summary>
    public static Received Of(PeerEnvelope envelope, object? origin) =>
        new(envelope.From, envelope.Message, envelope.FromIncarnation)
        {
            Epoch = envelope.Epoch,
            Level = envelope.Level,
            LibraryLevel = envelope.LibraryLevel,
            UtcMs = envelope.UtcMs,
            History = envelope.History,
            Shortage = envelope.Shortage,
            MachineReport = envelope.MachineReport,
            Knowledge = envelope.Knowledge,
            Classes = envelope.Classes,
            HasApplied = envelope.HasApplied,
            Failure = envelope.Failure,
            Origin = origin,
            TraceParent = envelope.TraceParent,
        };
}

/// <summary>The election timeout may have passed. The role checks the clock.</summary>
internal sealed record ElectionTimeout : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly ElectionTimeout Instance = new();
}

/// <summary>The next heartbeat may be due. The role checks the clock.</summary>
internal sealed record HeartbeatDue : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly HeartbeatDue Instance = new();
}

/// <summary>The followers may need the commit index. The leader checks the clock.</summary>
internal sealed record CommitIndexDue : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly CommitIndexDue Instance = new();
}

/// <summary>
/// The leader makes a batch of the waiting proposals, and begins a round for the waiting reads. A follower asks the
/// leader for the read index of its own.
/// </summary>
internal sealed record Flush : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly Flush Instance = new();
}

/// <summary>The connection to a peer broke, so the peer may be dead. If it is not, a pre-vote does no harm.</summary>
/// <param name="Peer">The peer.</param>
internal sealed record PeerLost(NodeId Peer) : Signal;

/// <summary>Bytes move on a slow link with a peer, so its heartbeats or answers may wait behind them.</summary>
/// <param name="Peer">The peer.</param>
internal sealed record PeerActive(NodeId Peer) : Signal;

/// <summary>An operator's order: start an election now, also if there is a leader.</summary>
internal sealed record CampaignNow : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly CampaignNow Instance = new();
}

/// <summary>An operator's order: become a follower now and restart the election timer.</summary>
internal sealed record StepDownNow : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly StepDownNow Instance = new();
}

/// <summary>The node gives up its state: it ends its role, and a leader names a successor.</summary>
internal sealed record Resign : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly Resign Instance = new();
}

/// <summary>The node's process has begun to stop: see <see cref="Replica.IsLeaving"/>.</summary>
internal sealed record StopAnnounced : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly StopAnnounced Instance = new();
}

/// <summary>
/// The node stops soon. From now on it starts no election: it would be a leader that soon stops.
/// </summary>
internal sealed record PrepareStop : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly PrepareStop Instance = new();
}

/// <summary>The comparison of the members' states has a new result.</summary>
/// <param name="Diverged">The members that must not lead, because they differ from the majority.</param>
internal sealed record StatesCompared(IReadOnlyList<NodeId> Diverged) : Signal;

/// <summary>
/// An order to a node without a group: bootstrap one. The node is the only voter until the others have caught up. A
/// node that has members or entries ignores the order.
/// </summary>
/// <param name="Members">The future voters. This node is one of them.</param>
internal sealed record BootstrapGroup(IReadOnlyList<Member> Members) : Signal;

/// <summary>An operator's order lets this node take part in a founding: see <see cref="AllowFounding"/>.</summary>
internal sealed record FoundingAllowed : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly FoundingAllowed Instance = new();
}

/// <summary>Autopilot tells a node that waits for the order whether it should wait to be added instead.</summary>
/// <param name="Exists">Whether another member of Akka.Cluster has the group.</param>
internal sealed record GroupSeen(bool Exists) : Signal;

/// <summary>
/// Autopilot has found nodes that belong to another history ("strangers"). This node would not notice them otherwise,
/// because they send it no Raft messages.
/// </summary>
/// <param name="Voters">Those that are voters in their own cluster.</param>
internal sealed record ForeignNodesSeen(IReadOnlyList<NodeId> Voters) : Signal;

/// <summary>A client's command, to replicate it.</summary>
/// <param name="Ticket">Returned with the answer; not 0.</param>
/// <param name="Kind"><c>Command</c> or <c>OpenSession</c>.</param>
/// <param name="Payload">The command's bytes.</param>
/// <param name="Session">Its session, or 0.</param>
/// <param name="Sequence">Its number within the session, or 0.</param>
/// <param name="Acknowledged">All answers of the session below this number have arrived.</param>
/// <param name="Level">The feature level that it needs.</param>
/// <param name="WantedLevel">A level that the log should get as soon as all members know it, or 0.</param>
/// <param name="LibraryLevel">The feature level of the library that it needs.</param>
internal sealed record Propose(
    long Ticket, EntryKind Kind, ReadOnlyMemory<byte> Payload, long Session = 0, long Sequence = 0,
    long Acknowledged = 0, int Level = 0, int WantedLevel = 0, int LibraryLevel = 0) : Signal
{
    /// <summary>
    /// A feature level that the command needs only if it succeeds when the leader runs it in advance. All members must
    /// support the level, but the log is raised to it only on success. A rejected command therefore does not rule out a
    /// rollback to an older version.
    /// </summary>
    public int TrialLevel { get; init; }

    /// <summary>The hold that an entry before this one sets or releases; null to leave it.</summary>
    public bool? Hold { get; init; }
}

/// <summary>
/// Asks the leader to raise the log to a feature level, in order to activate a successor of the state machine. The
/// leader ignores this if it cannot do so now.
/// </summary>
/// <param name="Level">The level.</param>
internal sealed record RaiseLevel(FeatureLevel Level) : Signal;

/// <summary>The entry at <see cref="Replica.HeldAt"/> may be ready to be applied now.</summary>
internal sealed record ResumeCommit : Signal
{
    /// <summary>The single instance.</summary>
    public static readonly ResumeCommit Instance = new();
}

/// <summary>A client's read. The role only decides when the state machine may answer it.</summary>
/// <param name="Ticket">Returned with the permission; not 0.</param>
/// <param name="Consistency">The consistency of the answer.</param>
/// <param name="MaxStaleness">
/// For stale reads: the largest staleness of the data, or zero for no limit. It does not include the time that a
/// leader's message takes.
/// </param>
/// <param name="MinIndex">
/// For stale reads: an entry that the answer must include, or 0. If this node does not get the entry within an election
/// timeout, the answer is Unavailable.
/// </param>
internal sealed record Read(
    long Ticket, ReadConsistency Consistency, TimeSpan MaxStaleness = default, long MinIndex = 0) : Signal;

/// <summary>Starts a membership change.</summary>
/// <param name="Ticket">Returned with the answer; not 0.</param>
/// <param name="Change">The requested members.</param>
internal sealed record ChangeMembers(long Ticket, ChangeMembership Change) : Signal;

/// <summary>Transfers leadership to a voter.</summary>
/// <param name="Ticket">Returned with the answer; 0 if nobody waits for it.</param>
/// <param name="To">The next leader, or null for the best voter.</param>
/// <param name="Reason">The reason, as a clause for the log.</param>
internal sealed record StartTransfer(long Ticket, NodeId? To, string Reason = StartTransfer.Ordered) : Signal
{
    /// <summary>The reason of each transfer that the node has not decided by itself.</summary>
    public const string Ordered = "an operator requested it";
}

/// <summary>
/// A snapshot is durable, so the entries up to <paramref name="RetainFrom"/> can be deleted from memory.
/// </summary>
/// <param name="Header">The snapshot.</param>
/// <param name="RetainFrom">The entries after this index stay in memory, for slow followers.</param>
internal sealed record SnapshotSaved(SnapshotHeader Header, long RetainFrom) : Signal
{
    /// <summary>The latest snapshot with a whole image, or null. A leader sends it to followers.</summary>
    public SnapshotHeader? Image { get; init; } = Header;
}

/// <summary>The whole image of a snapshot is on the disk now, or was deleted.</summary>
/// <param name="Image">The latest snapshot with a whole image, or null.</param>
internal sealed record ImageWritten(SnapshotHeader? Image) : Signal;

/// <summary>A part of the archive that a follower needs is in memory now.</summary>
/// <param name="Entries">Its entries.</param>
internal sealed record ArchiveRead(EntryLog Entries) : Signal;

/// <summary>A part of the leader's image is stored on this node. A complete image is durable.</summary>
/// <param name="Header">The snapshot that has the image.</param>
/// <param name="NextOffset">
/// The position of the first byte that is not stored, or <see cref="Failed"/> if the image cannot be stored.
/// </param>
internal sealed record PartStored(SnapshotHeader Header, long NextOffset) : Signal
{
    /// <summary>The store failed, so the transfer must begin again.</summary>
    public const long Failed = -1;
}

/// <summary>The leader's snapshot is durable on this node, and the state machine is restored from it.</summary>
/// <param name="Header">The snapshot.</param>
/// <param name="Tail">The entries after the snapshot that the log keeps.</param>
internal sealed record SnapshotInstalled(SnapshotHeader Header, IReadOnlyList<LogEntry> Tail) : Signal;
