namespace Raft.Actors.Store;

/// <summary>
/// What is left for one whole request, with all its nested parts. A command is charged only by the replicated state,
/// and the same in memory and on the disk, so all nodes refuse the same commands.
/// </summary>
/// <param name="keys">The keys that it may visit.</param>
/// <param name="loadedBytes">The bytes of the items that it may load.</param>
/// <param name="changedBytes">The memory of the items that it may write, replace or delete.</param>
/// <param name="resultBytes">The bytes of its result.</param>
internal sealed class Budget(long keys, long loadedBytes, long changedBytes, long resultBytes)
{
    /// <summary>The keys that it costs to count a range: on the disk, that reads the keys near both ends.</summary>
    public const int KeysOfACount = 512;

    /// <summary>The most keys of a page, and the most bytes of its items unless one has more.</summary>
    public const int PageKeys = 4096, PageBytes = 1 << 20;

    /// <summary>The keys that a request has visited.</summary>
    public long Keys { get; private set; }

    /// <summary>The bytes that it has loaded.</summary>
    public long LoadedBytes { get; private set; }

    /// <summary>The first limit that the request has passed, or null.</summary>
    public StoreProblem? Problem { get; private set; }

    /// <summary>The budget of a transaction.</summary>
    public static Budget OfTransaction(StoreLimits limits) =>
        new(limits.VisitedKeys, limits.LoadedBytes, limits.ChangedBytes, limits.ResultBytes);

    /// <summary>
    /// The budget of one query. It keeps the node's thread for a few milliseconds at most, so that heartbeats and
    /// writes pass between the pages of a large read.
    /// </summary>
    public static Budget OfPage(long resultBytes = PageBytes) =>
        new(PageKeys, 4 * PageBytes, 0, Math.Min(resultBytes, PageBytes));

    /// <summary>No limits.</summary>
    public static Budget Unlimited() => new(long.MaxValue, long.MaxValue, long.MaxValue, long.MaxValue);

    /// <summary>Charges visited keys and loaded bytes. Returns whether the request may go on.</summary>
    public bool Visit(long count, long bytes)
    {
        (Keys, LoadedBytes) = (Keys + count, LoadedBytes + bytes);
        return Check(Keys <= keys, StoreProblem.TooManyKeys)
            && Check(LoadedBytes <= loadedBytes, StoreProblem.TooManyBytes);
    }

    /// <summary>Returns whether the request may go on with changes that need this memory together.</summary>
    public bool AllowsChanges(long bytes) => Check(bytes <= changedBytes, StoreProblem.TooManyOperations);

    /// <summary>Returns whether the request may go on with a result of this size.</summary>
    public bool AllowsResult(long bytes) => Check(bytes <= resultBytes, StoreProblem.ResultTooLarge);

    /// <summary>Records why the request is impossible, unless a rule holds. Returns whether it may go on.</summary>
    public bool Check(bool holds, StoreProblem otherwise) => Check(holds ? null : otherwise);

    /// <summary>Records why the request is impossible, if it is. Returns whether it may go on.</summary>
    public bool Check(StoreProblem? problem) => (Problem ??= problem) is null;
}
