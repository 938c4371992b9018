namespace Raft.Actors.Protocol;

/// <summary>A message from one node to another. Each one has the sender's term (§5.1).</summary>
/// <param name="Term">The sender's term. A pre-vote has the term of the possible election.</param>
internal abstract record PeerMessage(long Term);

/// <summary>The envelope of a peer message: its sender, its receiver, the cluster and the sender's disk.</summary>
/// <param name="ClusterId">The sender's cluster. A node ignores messages from another cluster.</param>
/// <param name="From">The sender.</param>
/// <param name="FromIncarnation">
/// The incarnation of the sender's disk: a random number that changes if the disk is replaced or emptied.
/// </param>
/// <param name="To">The receiver.</param>
/// <param name="Message">The message.</param>
internal sealed record PeerEnvelope(string ClusterId, NodeId From, long FromIncarnation, NodeId To, PeerMessage Message)
{
    /// <summary>The W3C traceparent of the request that caused the message, if it is traced; otherwise null.</summary>
    public string? TraceParent { get; init; }

    /// <summary>
    /// The epoch of the sender's configuration; null if it has no members yet, or if the sender is of a version without
    /// epochs.
    /// </summary>
    public long? Epoch { get; init; }

    /// <summary>
    /// The highest feature level that the sender knows; null from a version that tells none. The sender also reads all
    /// messages of the first version with levels.
    /// </summary>
    public int? Level { get; init; }

    /// <summary>The highest feature level of the library that the sender knows.</summary>
    public int LibraryLevel { get; init; }

    /// <summary>The sender's time of day in Unix milliseconds, or 0 if its leader has no use for it.</summary>
    public long UtcMs { get; init; }

    /// <summary>The sender's history; null from a version without identities.</summary>
    public HistoryClaim? History { get; init; }

    /// <summary>The sender's number of shards; 0 if its group is no shard, and from earlier versions.</summary>
    public int Shards { get; init; }

    /// <summary>
    /// What the sender's state machine tells those of its peers, or 0. Each kind of state machine defines its meaning.
    /// </summary>
    internal int MachineReport { get; init; }

    /// <summary>
    /// With an <see cref="AppendReply"/>: what the release of a state machine that writes results understands, in that
    /// machine's own format.
    /// </summary>
    internal ReadOnlyMemory<byte> Knowledge { get; init; }

    /// <summary>The levels at which the classes of the sender's machine begin; null without successors.</summary>
    internal IReadOnlyList<int>? Classes { get; init; }

    /// <summary>
    /// With an <see cref="AppendReply"/>: the last entry that the sender has applied.
    /// </summary>
    internal long? HasApplied { get; init; }

    /// <summary>In the last message of a follower whose state machine has failed: the reason. Otherwise null.</summary>
    internal string? Failure { get; init; }

    /// <summary>The shares of its memory that the sender has exceeded.</summary>
    internal Memory.Shortage Shortage { get; init; }
}

/// <summary>Requests a vote (§5.2) or a pre-vote (§9.6 of the thesis).</summary>
/// <param name="Term">The term of the election, or of the possible election.</param>
/// <param name="LastLogIndex">The index of the candidate's last entry.</param>
/// <param name="LastLogTerm">The term of the candidate's last entry.</param>
/// <param name="PreVote">Whether this is a pre-vote, which changes no term and no vote.</param>
/// <param name="Transfer">
/// Whether the leader requested this election, to transfer leadership. Then a voter may vote although it has a leader.
/// </param>
internal sealed record RequestVote(
    long Term, long LastLogIndex, long LastLogTerm, bool PreVote = false, bool Transfer = false)
    : PeerMessage(Term)
{
    /// <summary>
    /// Whether an operator requested the election and not the leader. The leader may still have a lease then, which the
    /// voter respects.
    /// </summary>
    public bool IsOrdered { get; init; }

    /// <summary>
    /// Whether the sender only asks for the end of the receiver's log, because its own disk lost entries.
    /// </summary>
    public bool AsksLogEnd { get; init; }
}

/// <summary>The answer to <see cref="RequestVote"/>.</summary>
/// <param name="Term">The voter's term after it handled the request.</param>
/// <param name="Asked">The term of the request. A vote counts only for this term.</param>
/// <param name="Granted">Whether the vote or the pre-vote is granted.</param>
/// <param name="PreVote">Whether this is the answer to a pre-vote.</param>
/// <param name="AskedBy">
/// The incarnation of the candidate's disk in the request. The vote does not count for another disk with the same name.
/// 0 from a voter of an older version.
/// </param>
internal sealed record VoteReply(long Term, long Asked, bool Granted, bool PreVote = false, long AskedBy = 0)
    : PeerMessage(Term)
{
    /// <summary>
    /// The index of the voter's last entry, if the request asked for it; otherwise null, also from a voter of an older
    /// version.
    /// </summary>
    public long? LogEndIndex { get; init; }

    /// <summary>The term of that entry.</summary>
    public long LogEndTerm { get; init; }

    /// <summary>The latest time that the voter has from the leader of the candidate's last entry, or 0.</summary>
    public long IdleClockMs { get; init; }

    /// <summary>Whether the voter had that log, and gave it up for a repair.</summary>
    public bool LacksState { get; init; }

    /// <summary>If the voter's journal has lost its end: the last entry that it knows it had. Otherwise 0.</summary>
    public long LostIndex { get; init; }

    /// <summary>The term of that entry.</summary>
    public long LostTerm { get; init; }

    /// <summary>
    /// Whether the voter has no log but other data in its folder, so that no cluster must be founded.
    /// </summary>
    public bool Objects { get; init; }
}

/// <summary>Replicates entries (§5.3). Without entries it is a heartbeat (§5.2).</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="PrevLogIndex">The index before the first entry.</param>
/// <param name="PrevLogTerm">The term of the entry at <paramref name="PrevLogIndex"/>.</param>
/// <param name="Entries">Consecutive entries from <c>PrevLogIndex + 1</c>.</param>
/// <param name="LeaderCommit">The leader's commit index.</param>
/// <param name="Round">
/// The leader's latest round of heartbeats. The answer has the same number, which proves that the follower had this
/// leader then.
/// </param>
/// <param name="Request">A number that grows with each AppendEntries to this follower in this term.</param>
/// <param name="PauseMs">
/// The time that an idle leader adds before its next heartbeat, in milliseconds. The follower's election timeout is
/// longer by the same time.
/// </param>
internal sealed record AppendEntries(
    long Term, long PrevLogIndex, long PrevLogTerm, IReadOnlyList<LogEntry> Entries, long LeaderCommit,
    long Round, long Request, long PauseMs = 0)
    : PeerMessage(Term)
{
    /// <summary>
    /// The length of the leader's lease in milliseconds, or 0 if it has none. For this time the receiver votes for no
    /// other node, whatever its own settings are.
    /// </summary>
    public long LeaseMs { get; init; }

    /// <summary>The cluster's time if the leader has appended nothing for a while; otherwise 0.</summary>
    public long IdleClockMs { get; init; }

    /// <summary>From time to time the hashes of the leader and of the other followers; otherwise null.</summary>
    public IReadOnlyList<HashReport>? Hashes { get; init; }

    /// <summary>Whether the leader has long had no answer from the receiver. False from an older version.</summary>
    public bool IsCutOff { get; init; }
}

/// <summary>The answer to <see cref="AppendEntries"/>.</summary>
/// <param name="Term">The follower's term.</param>
/// <param name="Success">Whether the follower's log matches up to <paramref name="MatchIndex"/>.</param>
/// <param name="MatchIndex">
/// After success: the last index of the request, up to which the logs match and the follower's log is durable. After a
/// refusal: the request's PrevLogIndex.
/// </param>
/// <param name="ConflictTerm">
/// After a refusal: the term of the follower's entry at PrevLogIndex, or 0 if the follower's log is shorter.
/// </param>
/// <param name="ConflictIndex">
/// After a refusal: the follower's first index of that term, or its last index + 1 if its log is shorter.
/// </param>
/// <param name="Round">The request's round.</param>
/// <param name="Request">The request's number.</param>
internal sealed record AppendReply(
    long Term, bool Success, long MatchIndex, long ConflictTerm, long ConflictIndex, long Round, long Request)
    : PeerMessage(Term)
{
    /// <summary>
    /// The length of the lease that the follower keeps, in milliseconds. 0 from a follower of an older version: the
    /// leader's lease does not count its answer.
    /// </summary>
    public long LeaseMs { get; init; }

    /// <summary>The follower's hashes if it has got those of the leader since its last answer, or null.</summary>
    public IReadOnlyList<HashReport>? Hashes { get; init; }
}

/// <summary>
/// Tells the receiver to start an election at once, to transfer leadership to it (§3.10 of the thesis).
/// </summary>
/// <param name="Term">The leader's term.</param>
internal sealed record TimeoutNow(long Term) : PeerMessage(Term)
{
    /// <summary>Whether an operator has requested the transfer.</summary>
    public bool IsOrdered { get; init; }
}

/// <summary>A follower requests the read index for its linearizable reads (§6.4 of the thesis).</summary>
/// <param name="Term">The follower's term.</param>
/// <param name="Read">The follower's number for the last of them. The answer has the same number.</param>
internal sealed record ReadIndexRequest(long Term, long Read) : PeerMessage(Term);

/// <summary>The answer to <see cref="ReadIndexRequest"/>.</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="Read">The follower's number for the read.</param>
/// <param name="Index">
/// The read index: the follower must apply all entries up to it before it answers the read. 0 if the leader could not
/// confirm its leadership.
/// </param>
internal sealed record ReadIndexReply(long Term, long Read, long Index) : PeerMessage(Term);

/// <summary>One chunk of a snapshot for a follower whose next entry is no longer in the leader's log (§7).</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="Offset">The chunk's position in the image, in bytes.</param>
/// <param name="Data">The chunk's bytes.</param>
/// <param name="Checksum">The CRC-32C of the chunk's bytes.</param>
/// <param name="Round">The leader's latest round of heartbeats.</param>
internal sealed record InstallSnapshot(
    long Term, SnapshotHeader Snapshot, long Offset, ReadOnlyMemory<byte> Data, uint Checksum, long Round)
    : PeerMessage(Term)
{
    /// <summary>Whether this is the image's last chunk.</summary>
    public bool IsLast => Offset + Data.Length >= Snapshot.SizeBytes;
}

/// <summary>Identifies a snapshot and the entries that it covers.</summary>
/// <param name="Index">The last index that the snapshot covers.</param>
/// <param name="Term">The term of the last entry.</param>
/// <param name="ClockMs">The cluster's time at the last entry, in milliseconds.</param>
/// <param name="Configuration">The configuration that was current at the last entry.</param>
/// <param name="SizeBytes">The length of the image in bytes.</param>
/// <param name="Checksum">The CRC-32C of the whole image.</param>
internal sealed record SnapshotHeader(
    long Index, long Term, long ClockMs, ClusterConfiguration Configuration, long SizeBytes, uint Checksum)
{
    /// <summary>
    /// The position of the state machine's last change if its image lacks that, or else 0. It is here because earlier
    /// versions refuse an image with more bytes, and skip an unknown field.
    /// </summary>
    public long LastChange { get; init; }
}

/// <summary>The answer to <see cref="InstallSnapshot"/>.</summary>
/// <param name="Term">The follower's term.</param>
/// <param name="SnapshotIndex">The last index of the snapshot.</param>
/// <param name="NextOffset">The position of the first byte that the follower needs.</param>
/// <param name="Installed">Whether the follower has installed the snapshot durably.</param>
/// <param name="Round">The request's round.</param>
internal sealed record SnapshotReply(long Term, long SnapshotIndex, long NextOffset, bool Installed, long Round)
    : PeerMessage(Term);
