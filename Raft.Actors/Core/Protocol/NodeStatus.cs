namespace Raft.Actors.Protocol;

/// <summary>The role of a node.</summary>
public enum NodeRole
{
    /// <summary>Follows a leader, or waits for one.</summary>
    Follower,

    /// <summary>Requests votes or pre-votes.</summary>
    Candidate,

    /// <summary>Is the leader of its term.</summary>
    Leader,
}

/// <summary>The status of a node.</summary>
public sealed record NodeStatus : ClientAnswer
{
    /// <summary>The node's name.</summary>
    public required NodeId Node { get; init; }

    /// <summary>The node's role.</summary>
    public required NodeRole Role { get; init; }

    /// <summary>The current term.</summary>
    public required long Term { get; init; }

    /// <summary>The leader of the current term, or null if the node has none.</summary>
    public required NodeId? Leader { get; init; }

    /// <summary>The candidate that the node voted for in the current term, or null.</summary>
    public required NodeId? VotedFor { get; init; }

    /// <summary>The highest index that is known to be committed.</summary>
    public required long CommitIndex { get; init; }

    /// <summary>The last index that the state machine has applied.</summary>
    public required long AppliedIndex { get; init; }

    /// <summary>The last index of the log.</summary>
    public required long LastIndex { get; init; }

    /// <summary>The last index that a snapshot covers, or 0.</summary>
    public required long SnapshotIndex { get; init; }

    /// <summary>
    /// The highest commit index that a leader announced. This node's log may end before it. Null from a node of an
    /// older version.
    /// </summary>
    public long? AnnouncedCommit { get; init; }

    /// <summary>The number of committed entries that this node has not applied yet.</summary>
    public long ApplyLag() => Math.Max(0, Math.Max(CommitIndex, AnnouncedCommit ?? 0) - AppliedIndex);

    /// <summary>
    /// The approximate size of the state in bytes; null if the state machine or an older node does not report it.
    /// </summary>
    public long? StateBytes { get; init; }

    /// <summary>
    /// The limit of the state's size (<c>raft.max-state-size</c>); null from a node of an older version.
    /// </summary>
    public long? MaxStateBytes { get; init; }

    /// <summary>The commands that the node has answered as a leader since its start; 0 from earlier versions.</summary>
    internal long Commands { get; init; }

    /// <summary>The sum of their times, each from the command's admission to its answer.</summary>
    internal long CommandMicroseconds { get; init; }

    /// <summary>Whether the state has used up its share of <c>raft.memory</c>.</summary>
    internal bool IsMemoryFull { get; init; }

    /// <summary>Whether the leases have used up theirs. Other writes go on, so it is no alarm of the size.</summary>
    internal bool AreLeasesFull { get; init; }

    /// <summary>The members whose states differ, as far as this node knows; otherwise null.</summary>
    public Divergence? Divergence { get; init; }

    /// <summary>Whether the node has given up a damaged state, and waits for that of a leader.</summary>
    public bool AwaitsRepair { get; init; }

    /// <summary>
    /// The identity of the node's history. It is the same on all nodes of a cluster, and changes only with a restore or
    /// a recovery. Null until it is committed, and from a node of an older version.
    /// </summary>
    public string? History { get; init; }

    /// <summary>The nodes that this node ignores because they belong to another history; null if none.</summary>
    public IReadOnlyList<NodeId>? OtherHistories { get; init; }

    /// <summary>Whether it has <see cref="Blockers.CutOff"/>, the only one that earlier versions report.</summary>
    internal bool IsCutOff { get; init; }

    /// <summary>What else keeps the node from serving.</summary>
    internal Blockers Blockers { get; init; }

    /// <inheritdoc cref="Serving.Veto"/>
    internal string? Veto { get; init; }

    /// <summary>What the order to found its group has to know. Null from versions before 0.6.0.</summary>
    internal FoundingFacts? Founding { get; init; }

    /// <summary>What the node may serve. The public facts count too, because a status may have only those.</summary>
    internal Serving Serving => new(Blockers
        | (Divergence is { StopsServing: true } ? Blockers.Diverged : 0) | (AwaitsRepair ? Blockers.Repairing : 0)
        | (Leader is null ? Blockers.NoLeader : 0) | (IsCutOff ? Blockers.CutOff : 0)
        | (this is { AppliedIndex: 0, AnnouncedCommit: > 0 } ? Blockers.Incomplete : 0))
    {
        Veto = Veto,
    };

    /// <summary>What the node has observed, apart from the facts above.</summary>
    internal IReadOnlyList<Symptom> Symptoms { get; init; } = [];

    /// <summary>The scheduled backups as the node's process knows them, or null if it has no schedule.</summary>
    internal BackupReport? Backups { get; init; }

    /// <summary>From a host of a placed set that does not serve this shard: the members that do, or null.</summary>
    internal ClusterConfiguration? Referral { get; init; }

    /// <summary>The node's own address in its settings, or null if they have none.</summary>
    internal string? ListedAddress { get; init; }

    /// <summary>The end of a sentence about nodes of another history.</summary>
    internal const string OfOtherHistory = "whose data is of another history: a second cluster began from empty disks, "
        + "an edited raft.members, a restore or a recovery.";

    /// <summary>The alarm about full leases.</summary>
    internal const string LeasesAlarm = "The leases have filled their share of raft.memory: new leases are refused.";

    /// <summary>Whether the state has reached <c>raft.max-state-size</c>.</summary>
    internal bool IsOverSize => StateBytes >= MaxStateBytes;

    /// <summary>Whether the node knows that its configuration is committed. False from earlier versions.</summary>
    internal bool AreMembersCommitted { get; init; }

    /// <summary>The problems that an operator must know of, as sentences, or null.</summary>
    public string? Alarm() => OtherHistories is null
        ? StateAlarm()
        : $"{HistoryAlarm(OtherHistories)} {StateAlarm()}".TrimEnd();

    /// <summary>Why the node is not ready, apart from its lag; or null.</summary>
    /// <param name="group">The name of an embedded group, for the command that helps.</param>
    internal string? Problem(string? group = null) =>
        HostHealth.WhyNotReady(Node, new GroupProblems(group, long.MaxValue).Of(this));

    /// <summary>The alarm about nodes of other histories.</summary>
    internal static string HistoryAlarm(IReadOnlyList<NodeId> others) =>
        $"This node ignores {string.Join(", ", others)}, {OfOtherHistory} {Remedies.ChooseHistory}";

    /// <summary>The status of a node that has not read its disk.</summary>
    internal static NodeStatus Unstarted(NodeId node) => new()
    {
        Node = node,
        Role = NodeRole.Follower,
        Term = 0,
        Leader = null,
        VotedFor = null,
        CommitIndex = 0,
        AppliedIndex = 0,
        LastIndex = 0,
        SnapshotIndex = 0,
        Blockers = Serving.Starting.Blockers,
        Configuration = ClusterConfiguration.Empty,
        Peers = [],
    };

    private string? StateAlarm() => AwaitsRepair
        ? $"{ServingSymptoms.Repairing} {Remedies.AwaitRepair}"
        : Divergence is null ? RoomAlarm() : $"{Divergence} {RoomAlarm()}".TrimEnd();

    private string? RoomAlarm() => SizeAlarm() ?? (AreLeasesFull ? LeasesAlarm : null);

    /// <summary>The alarm about a full state, or null.</summary>
    internal string? SizeAlarm() => IsOverSize
        ? string.Create(
            System.Globalization.CultureInfo.InvariantCulture,
            $"The state takes {StateBytes} bytes, and raft.max-state-size is {MaxStateBytes}: writes are refused.")
        : IsMemoryFull ? "The state has filled its share of raft.memory: writes are refused."
        : null;

    /// <summary>The current configuration.</summary>
    public required ClusterConfiguration Configuration { get; init; }

    /// <summary>All other members, as this node knows them.</summary>
    public required IReadOnlyList<PeerStatus> Peers { get; init; }

    /// <summary>The role, the indexes and the other members.</summary>
    public override string ToString() => string.Create(
        System.Globalization.CultureInfo.InvariantCulture,
        $"NodeStatus {{ Node = {Node}, Role = {Role}, Term = {Term}, Leader = {Leader}, CommitIndex = {CommitIndex}, "
        + $"AppliedIndex = {AppliedIndex}, LastIndex = {LastIndex}, SnapshotIndex = {SnapshotIndex}, "
        + $"Peers = [{string.Join(", ", Peers)}] }}");
}

/// <summary>Another member, as a node knows it.</summary>
/// <param name="Node">The member's name.</param>
/// <param name="Address">The member's address.</param>
/// <param name="Role">The member's role in the configuration: <c>voter</c> or <c>learner</c>.</param>
/// <param name="MatchIndex">On a leader: the member's matchIndex. Otherwise null.</param>
/// <param name="LastHeardMs">
/// On a leader: the milliseconds since the member's last answer, or null if it has not answered. Otherwise null.
/// </param>
public sealed record PeerStatus(NodeId Node, string Address, string Role, long? MatchIndex, long? LastHeardMs)
{
    /// <summary>On a leader that sends the member a snapshot: how much of it has arrived. Otherwise null.</summary>
    internal int? SnapshotPercent { get; init; }
}
