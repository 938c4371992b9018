namespace Raft.Actors.Protocol;

/// <summary>
/// Changes the members of the cluster in one membership change (§6). A new voter joins as a learner, and becomes a
/// voter when it has caught up. A member that is a voter now and is not in <paramref name="Voters"/> becomes a learner.
/// This replaces an earlier change that still waits for a learner. The answer is a <see cref="CommandAnswer"/>, which
/// is committed when the last configuration is committed.
/// </summary>
/// <param name="Members">All members after the change, voters and learners.</param>
/// <param name="Voters">The voters among them; not empty.</param>
public sealed record ChangeMembership(IReadOnlyList<Member> Members, IReadOnlyList<NodeId> Voters)
    : IClientRequest<CommandAnswer>
{
    /// <summary>
    /// The index of the configuration that the caller knows, or null for any. If the members have changed since, the
    /// answer is <see cref="CommandAnswer.MembersChanged"/> and there is no change.
    /// </summary>
    public long? ExpectedConfigurationIndex { get; init; }

    /// <summary>
    /// The configuration from which the caller computed this request, or null for any. If the members are others now,
    /// the answer is <see cref="CommandAnswer.MembersChanged"/> and there is no change. This is safer than an index,
    /// which a new leader can reuse for another configuration.
    /// </summary>
    public ClusterConfiguration? ExpectedConfiguration { get; init; }

    /// <summary>
    /// The one member that this request changes, or null if it sets all members. With a member, the answer comes as
    /// soon as that member has its new role, even if another change is still waiting for a learner.
    /// </summary>
    public NodeId? ChangedNode { get; init; }
}

/// <summary>
/// Transfers leadership. The answer is a <see cref="CommandAnswer"/>, which is committed when the leader has stepped
/// down for the transferee.
/// </summary>
/// <param name="To">The next leader, or null for the best voter.</param>
public sealed record TransferLeadership(NodeId? To) : IClientRequest<CommandAnswer>;

/// <summary>Sets or releases <see cref="ClusterConfiguration.IsOnHold"/>. It can be repeated.</summary>
internal sealed record ChangeHold(bool IsOn) : IClientRequest<CommandAnswer>;

/// <summary>
/// Takes a snapshot on this node now. The answer is a <see cref="CommandAnswer"/>. Its index is the last one that the
/// durable snapshot covers.
/// </summary>
public sealed record TakeSnapshot : IClientRequest<CommandAnswer>
{
    /// <summary>The single instance.</summary>
    public static readonly TakeSnapshot Instance = new();
}

/// <summary>
/// Makes this process's node give up its state and its log, and get them again from the leader. It keeps its term, its
/// vote and its membership. The answer is a <see cref="CommandAnswer"/>, which is committed when the node begins: it
/// has the state again when it has applied the index of the answer.
/// </summary>
/// <param name="Node">The node's name. Any other node refuses the request.</param>
internal sealed record ResetState(NodeId Node) : IClientRequest<CommandAnswer>;

/// <summary>
/// Requests a backup of the state that this process's node has applied. The answer is a <see cref="BackupTaken"/>. It
/// works only within the process, because a state does not fit into a frame of the transport.
/// </summary>
internal sealed record GetBackup : IClientRequest<BackupTaken>
{
    /// <summary>The single instance.</summary>
    public static readonly GetBackup Instance = new();
}

/// <summary>A backup of a node's state.</summary>
/// <param name="Snapshot">The durable snapshot.</param>
/// <param name="Image">The image of the state machine. The receiver disposes of it.</param>
internal sealed record BackupTaken(LedgerSnapshot Snapshot, Stream Image) : ClientAnswer
{
    /// <summary>
    /// Closes the image of an answer that no caller waits for. Until then the node cannot delete the image. This does
    /// not block: to close the last reader of an old image also deletes it.
    /// </summary>
    public static void Release(ClientAnswer answer)
    {
        if (answer is BackupTaken unused)
            _ = Task.Run(unused.Image.Dispose);
    }
}

/// <summary>Reads a part of this node's log. The answer is a <see cref="LogPage"/>.</summary>
/// <param name="From">The first index.</param>
/// <param name="Count">The most entries, 1 to <see cref="MaxCount"/>.</param>
public sealed record ReadLog(long From, int Count) : IClientRequest<LogPage>
{
    /// <summary>The most entries in one page.</summary>
    public const int MaxCount = 1000;

    /// <summary>
    /// The most bytes of entries in one page, or one larger entry.
    /// </summary>
    public const int MaxBytes = 1 << 20;

    /// <summary>
    /// For a log backup: how far it has stored the log. It gets only applied entries, also from the archive, and none
    /// if <see cref="Count"/> is 0.
    /// </summary>
    internal LogCursor? Stored { get; init; }
}

/// <summary>An entry in a history.</summary>
/// <param name="History">The name of the history, or 0 for no entry at all.</param>
/// <param name="Index">Its index.</param>
internal readonly record struct LogCursor(long History, long Index)
{
    /// <summary>A checksum of that entry, or 0 if it is not known. It is not sent.</summary>
    public uint Check { get; init; }

    /// <summary>Whether it was read from a folder, and nothing has shown yet that the group has that entry.</summary>
    public bool IsUnconfirmed { get; init; }
}

/// <summary>What a node tells a log backup beside its entries, as of the <see cref="LogPage.LastIndex"/>.</summary>
/// <param name="History">The name of its history.</param>
/// <param name="Position">The position of that index.</param>
/// <param name="StateHash">The hash of its rows.</param>
/// <param name="UtcMs">Its time of day if it leads and a majority confirms its clock; otherwise 0.</param>
internal sealed record AppliedLog(long History, long Position, ulong StateHash, long UtcMs);

/// <summary>A part of a node's log.</summary>
/// <param name="FirstIndex">The first index that the node has in memory.</param>
/// <param name="LastIndex">The last index of the log.</param>
/// <param name="CommitIndex">The node's commit index.</param>
/// <param name="Entries">Consecutive entries from the requested index on, or from the first one in memory.</param>
public sealed record LogPage(long FirstIndex, long LastIndex, long CommitIndex, IReadOnlyList<LogEntry> Entries)
    : ClientAnswer
{
    /// <summary>In the answer to a log backup; otherwise null.</summary>
    internal AppliedLog? Applied { get; init; }
}

/// <summary>
/// Requests the hash of all entries that a node applied up to an index, and of their answers. If two nodes have
/// different hashes for the same index, their states differ. The answer is a <see cref="StateHash"/>.
/// </summary>
/// <param name="Index">The index, or 0 for the last applied one.</param>
internal sealed record GetStateHash(long Index) : IClientRequest<StateHash>;

/// <summary>The hash of all entries that a node applied up to an index, and of their answers.</summary>
/// <param name="Index">The index.</param>
/// <param name="Hash">The hash, or null if the node has not applied the entry yet or no longer has the hash.</param>
public sealed record StateHash(long Index, ulong? Hash) : ClientAnswer
{
    /// <summary>
    /// The hash of the state after the entry. Null without <see cref="Hash"/>, for a state machine without
    /// <see cref="Machines.IHashedState"/>, and from a node of an older version.
    /// </summary>
    public ulong? State { get; init; }
}
