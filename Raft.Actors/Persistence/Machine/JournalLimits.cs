namespace Raft.Persistence.Machine;

/// <summary>
/// What one command or query of a journal may cost. Those of commands decide results, so a change needs a feature
/// level. Specs use smaller steps.
/// </summary>
internal sealed record JournalLimits
{
    /// <summary>The most bytes of a persistence id or a tag.</summary>
    public const int NameBytes = 16 << 10;

    /// <summary>The most bytes of a stored event, with its id, tags and manifests.</summary>
    public const int EventBytes = 3 << 20;

    /// <summary>The most bytes of the events that are stored atomically.</summary>
    public const int WriteBytes = 16 << 20;

    /// <summary>The most of those events and their tags together. The node's thread adds a row for each.</summary>
    public const int WriteItems = 100_000;

    /// <summary>The most bytes of an operation: the largest write, with its lengths and its id.</summary>
    public const int OperationBytes = WriteBytes + (1 << 20);

    /// <summary>The most bytes of a snapshot. The process that saves or loads it has it in memory.</summary>
    public const int SnapshotBytes = 64 << 20;

    /// <summary>
    /// How far <see cref="CommandKind.Reserved"/> may exceed <c>raft.max-state-size</c>. The largest snapshot fits,
    /// after the writes that were in progress when the journal became full.
    /// </summary>
    public const int ReserveBytes = 2 * SnapshotBytes;

    /// <summary>The most parts of an upload.</summary>
    public const int Parts = 4096;

    /// <summary>The highest sequence number or imported offset. Nothing that counts on from it overflows.</summary>
    public const long Number = 1L << 62;

    /// <summary>
    /// About how many small events or snapshots one command deletes. Each can need a read of the disk, on the node's
    /// thread.
    /// </summary>
    public int DeleteStep { get; init; } = 256;

    /// <summary>The time after its last part at which an upload is given up, by the cluster's clock.</summary>
    public long UploadMs { get; init; } = 600_000;

    /// <summary>The most items of a page.</summary>
    public int PageItems { get; init; } = 1024;

    /// <summary>A page ends after the item that reaches this size.</summary>
    public int PageBytes { get; init; } = 256 << 10;
}
