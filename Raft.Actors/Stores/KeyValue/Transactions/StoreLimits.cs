namespace Raft.Actors.Store;

/// <summary>
/// The limits of the store. They decide which revisions can be read and which commands are refused, so they are no
/// settings: all nodes get them from the feature level of the log.
/// </summary>
/// <param name="HistoryBytes">The most bytes of the replicated history.</param>
/// <param name="CountsNewItems">
/// Whether the new items in the history count too. If the present items are on the disk, only the history has them in
/// memory.
/// </param>
/// <param name="DeletedBytes">The most memory of the items that a transaction deletes by ranges.</param>
/// <param name="HasBudget">
/// Whether each command has a <see cref="Budget"/>, and leases have limits. Below this level a node must give the
/// results of 0.1.0, which had neither.
/// </param>
internal sealed record StoreLimits(long HistoryBytes, bool CountsNewItems, long DeletedBytes, bool HasBudget)
{
    /// <summary>The first feature level with the present limits of a command.</summary>
    public const int SinceLevel = 4;

    /// <summary>The first feature level whose history has <see cref="HistoryMarks"/>, and no limit by age.</summary>
    public const int LevelOfMarks = 5;

    /// <summary>The highest feature level of the store.</summary>
    public const int KnownLevel = LevelOfMarks;

    /// <summary>The first feature level whose history has a limit in a store on the disk too.</summary>
    public const int LevelOfDisks = 3;

    /// <summary>The most keys that the conditions and reads of a transaction visit.</summary>
    public const long MaxVisitedKeys = 1 << 18;

    /// <summary>The most bytes of the items that a transaction compares, reads, replaces or deletes.</summary>
    public const long MaxLoadedBytes = 256 << 20;

    /// <summary>
    /// The most memory of the items that a command writes, replaces or deletes, and of the items of a lease. All
    /// changes of a revision are in memory, also if the store is not.
    /// </summary>
    public const long MaxChangedBytes = 128 << 20;

    /// <summary>The most bytes of the result of a transaction.</summary>
    public const long MaxResultBytes = 32 << 20;

    /// <summary>
    /// The most bytes with which two keys may both begin. A store on the disk has a text between two keys in memory for
    /// each of its parts.
    /// </summary>
    public const int MaxCommonPrefixBytes = 16 << 10;

    /// <summary>The most leases. They are always in memory.</summary>
    public const int MaxLeases = 1_000_000;

    private static readonly StoreLimits AtLevel2 = new(32 << 20, false, long.MaxValue, HasBudget: false);
    private static readonly StoreLimits AtLevel3 = new(64 << 20, true, MaxChangedBytes, HasBudget: false);
    private static readonly StoreLimits AtLevel4 = AtLevel3 with { HasBudget = true, HasLeaseGrace = true };

    /// <summary>The limits at <see cref="KnownLevel"/>.</summary>
    public static StoreLimits Present { get; } = AtLevel4 with { HasMarks = true };

    /// <summary>See <see cref="LevelOfMarks"/>.</summary>
    public bool HasMarks { get; init; }

    /// <summary>Whether a new term gives leases <see cref="LeaseTable.GraceMs"/>, and not their whole TTL.</summary>
    public bool HasLeaseGrace { get; init; }

    /// <summary>See <see cref="MaxVisitedKeys"/>. In the simulation this and the next ones are smaller.</summary>
    public long VisitedKeys { get; init; } = MaxVisitedKeys;

    /// <summary>See <see cref="MaxLoadedBytes"/>.</summary>
    public long LoadedBytes { get; init; } = MaxLoadedBytes;

    /// <summary>See <see cref="MaxChangedBytes"/>.</summary>
    public long ChangedBytes { get; init; } = MaxChangedBytes;

    /// <summary>See <see cref="MaxResultBytes"/>.</summary>
    public long ResultBytes { get; init; } = MaxResultBytes;

    /// <summary>See <see cref="MaxLeases"/>.</summary>
    public int Leases { get; init; } = MaxLeases;

    /// <summary>Whether a change of one key with this many old and new bytes is far below every limit.</summary>
    public bool AllowOneKey(long bytes) =>
        bytes + ItemPages.ItemOverhead <= Math.Min(ResultBytes, Math.Min(LoadedBytes, ChangedBytes));

    /// <summary>The limits at a feature level of the log.</summary>
    public static StoreLimits Of(int level) => level switch
    {
        >= LevelOfMarks => Present,
        SinceLevel => AtLevel4,
        LevelOfDisks => AtLevel3,
        _ => AtLevel2,
    };
}
