namespace Raft.Persistence;

/// <summary>Why a request to the journal has failed.</summary>
public enum JournalProblem
{
    /// <summary>
    /// No majority has responded in time. A write may have been stored all the same, which the actor learns when it
    /// recovers.
    /// </summary>
    Unavailable,

    /// <summary>
    /// The actor's view of its events is outdated: another actor has written or forgotten its persistence id, or a
    /// backup was restored. It must recover again.
    /// </summary>
    StaleWriter,

    /// <summary>The journal is at its size limit. Recoveries, queries, snapshots and deletes still work.</summary>
    Full,

    /// <summary>An event, a write, a snapshot, an id or a tag is above its limit. It is not stored.</summary>
    TooLarge,

    /// <summary>An import has begun and has not succeeded yet.</summary>
    Importing,

    /// <summary>The request is not valid in the present state. The same request would be refused again.</summary>
    Refused,
}

/// <summary>The cause that a persistent actor or a query gets for a failure or a rejection.</summary>
/// <param name="problem">The kind of the problem.</param>
/// <param name="message">What has happened, and what to do.</param>
public sealed class RaftJournalException(JournalProblem problem, string message) : Exception(message)
{
    /// <summary>The kind of the problem.</summary>
    public JournalProblem Problem => problem;

    /// <summary>Whether the actor has its state from before a restore or a recovery.</summary>
    internal bool IsOfLostHistory { get; init; }

    internal static RaftJournalException Importing() => new(
        JournalProblem.Importing,
        "An import into the journal has not succeeded yet, so its data may be incomplete. Run SqlCopy.Import again");

    internal static void ThrowIfAbove(long size, long limit, string what, string unit = "bytes")
    {
        if (size > limit)
            throw new RaftJournalException(JournalProblem.TooLarge, $"{what} has {size} {unit}; the limit is {limit}");
    }
}
