namespace Raft.Actors.Store;

/// <summary>
/// The limits of the memory for changes. They decide which revisions can be read and which transactions are refused, so
/// they are no settings: all nodes get them from the feature level of the log.
/// </summary>
/// <param name="HistoryBytes">The most bytes of the replicated history.</param>
/// <param name="CountsNewItems">
/// Whether the new items in the history count too. If the present items are on the disk, only the history has them in
/// memory.
/// </param>
/// <param name="DeletedBytes">
/// The most memory of the items that a transaction deletes by ranges: all changes of a revision are in memory, also if
/// the store is not.
/// </param>
internal sealed record StoreLimits(long HistoryBytes, bool CountsNewItems, long DeletedBytes)
{
    /// <summary>The first feature level with the present limits.</summary>
    public const int SinceLevel = 3;

    private static readonly StoreLimits Present = new(64 << 20, true, 128 << 20);
    private static readonly StoreLimits Earlier = new(32 << 20, false, long.MaxValue);

    /// <summary>The limits at a feature level of the log.</summary>
    public static StoreLimits Of(int level) => level >= SinceLevel ? Present : Earlier;
}
