using System.ComponentModel;

namespace Raft.Actors.Protocol;

/// <summary>
/// An event in a node's journal. The node's term, vote and log are the result of all its events in order, before and
/// after a restart.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record RaftEvent;

/// <summary>A node used a new disk for the first time. This is the first event of each journal.</summary>
/// <param name="ClusterId">The id of the node's cluster.</param>
/// <param name="Node">The node's name.</param>
/// <param name="Incarnation">A random number that identifies the disk.</param>
/// <param name="Configuration">The first members; empty for a node that joins an existing cluster.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeBootstrapped(
    string ClusterId, NodeId Node, long Incarnation, ClusterConfiguration Configuration) : RaftEvent
{
    /// <summary>
    /// The index after which the log of this disk begins: 0, or the end of a restored backup. Null in records of older
    /// versions.
    /// </summary>
    internal long? StartIndex { get; init; }

    /// <summary>
    /// After a restore: the <see cref="PositionBase.Jump"/>, where version 0.4.0 writes and expects it; otherwise 0.
    /// </summary>
    internal long FirstPosition { get; init; }

    /// <summary>
    /// Whether the node belongs to a placed set. Earlier versions cannot read such a record. They would take the empty
    /// node of a shard that runs on other hosts for a new shard.
    /// </summary>
    internal bool IsPlaced { get; init; }
}

/// <summary>The node's term has increased. The node has not voted in the new term yet.</summary>
/// <param name="Term">The new term.</param>
internal sealed record TermStarted(long Term) : RaftEvent;

/// <summary>The node voted in its current term.</summary>
/// <param name="Term">The node's current term.</param>
/// <param name="Candidate">The candidate that the node voted for.</param>
internal sealed record VoteCast(long Term, NodeId Candidate) : RaftEvent;

/// <summary>
/// The node deleted all entries after <paramref name="After"/> and appended a batch of entries there.
/// </summary>
/// <param name="After">The last index that was not deleted.</param>
/// <param name="Entries">Consecutive entries from <c>After + 1</c>.</param>
internal sealed record EntriesAppended(long After, IReadOnlyList<LogEntry> Entries) : RaftEvent
{
    /// <summary>
    /// The term of the entry at <see cref="After"/>. Recovery checks it, to find entries that do not fit the log before
    /// them. 0 if there is no entry before them, and in records of older versions.
    /// </summary>
    public long AfterTerm { get; init; }

    /// <summary>
    /// The node's commit index at the time of the event. After a restart the node refuses to overwrite entries up to
    /// this index.
    /// </summary>
    public long Committed { get; init; }

    /// <summary>
    /// The length in milliseconds of the leader's read lease. From now on, and also after a restart, the node withholds
    /// its vote for that long after each message from the leader. Null if the length has not changed.
    /// </summary>
    public long? LeaseMs { get; init; }

    /// <summary>The history that the disk joins with this event, or null.</summary>
    internal JoinedHistory? History { get; init; }
}

/// <summary>
/// After the loss of a majority, an operator changed the configuration without a majority. A later event appends it.
/// Entries that only the lost nodes had are lost. If the epoch is the present one, the operator only gave the members
/// new addresses, or put the group on hold.
/// </summary>
/// <param name="Configuration">The new configuration.</param>
/// <param name="Note">The user and the reason, for the journal.</param>
internal sealed record RecoveryForced(ClusterConfiguration Configuration, string Note) : RaftEvent;

/// <summary>
/// An operator skipped an entry that makes the state machine throw an exception. The entry stays in the log and has no
/// effect. All nodes that have the entry must skip it.
/// </summary>
/// <param name="Index">The entry's index.</param>
/// <param name="Note">The user and the reason, for the journal.</param>
internal sealed record EntrySkipped(long Index, string Note) : RaftEvent;

/// <summary>The tombstone of a replica. Earlier versions cannot read it, so they do not start either.</summary>
/// <param name="Members">The members at that time, through which its host can still reach the group.</param>
internal sealed record ReplicaDeleted(ClusterConfiguration Members) : RaftEvent
{
    /// <summary>Why the node does not start.</summary>
    public const string Reason = "this replica was deleted, and with an empty log it could start a second group. To "
        + "have a replica here again, add one with a new node name and raft.join = on. Keep the node name of the "
        + "other groups of this process, because their data is stored under it";
}

/// <summary>The number of shards of a name. It has its own persistence id, and is in no node's ledger.</summary>
/// <param name="Count">The number.</param>
internal sealed record ShardsCounted(int Count) : RaftEvent
{
    /// <summary>
    /// Whether the host knows that the set was founded. Without a replica, nothing else on its disk shows that.
    /// </summary>
    public bool HasExisted { get; init; }

    /// <summary>The marks of the function that gives requests their keys, or null.</summary>
    public string? KeyMarks { get; init; }
}

/// <summary>
/// A snapshot of the ledger, which replaces all earlier events. The snapshot plug-in stores it. A small image of the
/// state machine is in this record; a large one is stored in parts.
/// </summary>
/// <param name="Bootstrap">The identity of the disk.</param>
/// <param name="Term">The current term.</param>
/// <param name="VotedFor">The vote in that term, or null.</param>
/// <param name="Snapshot">The header of the image.</param>
/// <param name="Tail">All entries of the log after the image.</param>
/// <param name="Image">The image of the state machine, or empty if it is stored in parts.</param>
internal sealed record LedgerSnapshot(
    NodeBootstrapped Bootstrap, long Term, NodeId? VotedFor, SnapshotHeader Snapshot, IReadOnlyList<LogEntry> Tail,
    ReadOnlyMemory<byte> Image)
    : RaftEvent
{
    /// <summary>The image's number on this node's disk.</summary>
    public long ImageNumber { get; init; }

    /// <summary>The image's number of the snapshot before this one. The node keeps that snapshot too.</summary>
    public long PreviousImage { get; init; }

    /// <summary>
    /// The number of the last event that the snapshot before this one covers. Events up to this number may be deleted.
    /// </summary>
    public long PreviousPosition { get; init; }

    /// <summary>The length of the lease that the node keeps for its leader, in milliseconds.</summary>
    public long LeaseMs { get; init; }

    /// <summary>
    /// If the image has only changes of a state on the disk: the position of the state to which they belong, or 0 if
    /// they are all of it. Null if the image has the whole state.
    /// </summary>
    public long? ChangesSince { get; init; }

    /// <summary>What the node gave up for a repair, while its log lacks it; otherwise null.</summary>
    public LostState? Lost { get; init; }

    /// <summary>Whether a leader sent the image. Versions before 0.3.0 do not record this.</summary>
    public bool IsFromLeader { get; init; }

    /// <summary>The history to which the disk belongs, or null.</summary>
    public JoinedHistory? History { get; init; }

    /// <summary>In the backup of a shard: the number of shards. Otherwise, and before 0.5.0, it is 0.</summary>
    public int Shards { get; init; }

    /// <summary>In a backup: when it was taken, in milliseconds since 1970. It is 0 if that is not known.</summary>
    public long TakenMs { get; init; }

    /// <summary>In a backup: whether a member's release may have changed the past when it was taken.</summary>
    public bool IsSuspect { get; init; }

    /// <summary>In a backup, and in the snapshot of its restore: the <see cref="ReplayDigest.Shapes"/>.</summary>
    public byte[]? Shapes { get; init; }

    /// <summary>The <see cref="ReplayDigest.Generation"/> of those shapes.</summary>
    public int ReplayGeneration { get; init; }
}

/// <summary>What a node had before it gave up its state and its log.</summary>
/// <param name="Term">The term of the last entry that it may have acknowledged.</param>
/// <param name="Index">The index of that entry.</param>
/// <param name="Committed">The last entry that it knew to be committed, at least 1.</param>
/// <param name="Members">Its latest configuration.</param>
internal sealed record LostState(long Term, long Index, long Committed, ClusterConfiguration Members)
{
    /// <summary>The end of its log.</summary>
    internal (long Term, long Index) End
    {
        get => (Term, Index);
        init => (Term, Index) = value;
    }
}

/// <summary>
/// The high-water mark of a node's journal: its last event, stored in the snapshot store. If the journal has fewer
/// events, it lost some.
/// </summary>
/// <param name="Incarnation">The incarnation of the disk.</param>
/// <param name="ClusterEpoch">The epoch of the configuration.</param>
/// <param name="Position">
/// The number of the last event, or <see cref="long.MaxValue"/> while the log lacks lost entries.
/// </param>
/// <param name="Term">The term.</param>
/// <param name="VotedFor">The vote in that term, or null.</param>
/// <param name="LastLogTerm">The term of the log's last entry.</param>
/// <param name="LastLogIndex">The index of the log's last entry.</param>
internal sealed record HighWaterMark(
    long Incarnation, long ClusterEpoch, long Position, long Term, NodeId? VotedFor, long LastLogTerm,
    long LastLogIndex)
{
    /// <summary>The index at which the node stopped serving because it differs from the majority, or 0.</summary>
    public long DivergedAt { get; init; }

    /// <summary>Whether the node got its state from another one, and no comparison has confirmed it yet.</summary>
    public bool IsCopy { get; init; }

    /// <summary>What the next replay must reproduce, or null.</summary>
    public ReplayDigest? Digest { get; init; }

    /// <summary>The journal's file and table. Null with other plug-ins, and in some older marks.</summary>
    public string? JournalInside { get; init; }

    /// <summary>The members at the end of the log, or null if the node has not stored them.</summary>
    public ClusterConfiguration? LastMembers { get; init; }
}

/// <summary>A part of an image that is too large for one record.</summary>
/// <param name="Header">The header of an image that a leader sent; null for an image that this node wrote.</param>
/// <param name="Offset">The position of the part's first byte in the image.</param>
/// <param name="Checksum">The CRC-32C of the image up to the end of this part.</param>
/// <param name="Data">The part's bytes.</param>
internal sealed record ImagePart(SnapshotHeader? Header, long Offset, uint Checksum, ReadOnlyMemory<byte> Data)
{
    /// <summary>The position after the part's last byte.</summary>
    public long End => Offset + Data.Length;
}
