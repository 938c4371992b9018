namespace Raft.Actors.Consensus;

/// <summary>The settings of the consensus. <c>reference.conf</c> gives the reason for each default.</summary>
public sealed record ConsensusSettings
{
    /// <summary>The random key that this node gives its group if it leads one that has none.</summary>
    internal Protocol.TokenKey NewTokenKey { get; init; }

    /// <summary>
    /// The time between two heartbeats of a leader. It must be much shorter than <see cref="ElectionTimeoutMin"/>.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The time that an idle leader adds to <see cref="HeartbeatInterval"/>, and its followers to their election
    /// timeouts. Zero: heartbeats do not become rarer.
    /// </summary>
    public TimeSpan IdlePause { get; init; }

    /// <summary>
    /// The shortest election timeout: a follower without a message from a leader starts a pre-vote after it.
    /// </summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The longest election timeout. Each node uses random values between the shortest and the longest (§5.2).
    /// </summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(1000);

    /// <summary>
    /// Whether a node starts a pre-vote before an election, so that a node that cannot win does not disturb the others
    /// (§9.6 of the thesis).
    /// </summary>
    public bool PreVote { get; init; } = true;

    /// <summary>
    /// Which members must confirm that they have no data before this node, if it has none either, founds a cluster.
    /// With null it founds one without asking.
    /// </summary>
    internal Founders? Founders { get; init; }

    /// <summary>Whether a leader steps down if no majority answers for <see cref="ElectionTimeoutMax"/>.</summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>
    /// Whether <c>Lease</c> reads may rely on the clocks. If not, a round of heartbeats confirms them, like
    /// linearizable reads.
    /// </summary>
    public bool LeaseReads { get; init; }

    /// <summary>
    /// The largest difference between the speeds of two nodes' clocks, from 0 to 0.5. A lease is shorter by this
    /// fraction.
    /// </summary>
    public double MaxClockDrift { get; init; } = 0.1;

    /// <summary>The length of a lease in milliseconds, or 0 without lease reads.</summary>
    internal long LeaseMs => LeaseReads && CheckQuorum ? (long)Math.Ceiling(ElectionTimeoutMin.TotalMilliseconds) : 0;

    /// <summary>The size limit of a command in bytes. It must be much smaller than the transport's frame.</summary>
    public int MaxCommandBytes { get; init; } = 1 << 20;

    /// <summary>The most entries in one batch. A batch is one journal event and one AppendEntries.</summary>
    public int MaxBatchEntries { get; init; } = 1024;

    /// <summary>The most bytes in one batch. A larger command is a batch alone.</summary>
    public int MaxBatchBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The most batches that are appended and not committed. Unless you set it, a leader uses more than one when the
    /// round trip to its followers is long.
    /// </summary>
    public int MaxUncommittedBatches
    {
        get => FixedUncommittedBatches ?? 1;
        init => FixedUncommittedBatches = value;
    }

    /// <summary>
    /// The value that was set for <see cref="MaxUncommittedBatches"/>, or null if the leader decides.
    /// </summary>
    internal int? FixedUncommittedBatches { get; init; }

    /// <summary>The most proposals that wait for a batch. Above this limit the answer is Busy.</summary>
    public int MaxPendingProposals { get; init; } = 16_384;

    /// <summary>The most bytes of proposals that wait for a batch. Above this limit the answer is Busy.</summary>
    public long MaxPendingBytes { get; init; } = 64L << 20;

    /// <summary>The most reads that wait for their confirmation. Above this limit the answer is Busy.</summary>
    public int MaxPendingReads { get; init; } = 16_384;

    /// <summary>
    /// The most AppendEntries with entries, or chunks of a snapshot, that wait for the answer of one follower.
    /// </summary>
    public int WindowMessages { get; init; } = 16;

    /// <summary>The most bytes of entries, or of a snapshot, that wait for the answer of one follower.</summary>
    public long WindowBytes { get; init; } = 8L << 20;

    /// <summary>
    /// The size of one chunk of a snapshot in bytes. Chunks use the same connection as heartbeats, so they must be
    /// small.
    /// </summary>
    public int SnapshotChunkBytes { get; init; } = 256 << 10;
}
