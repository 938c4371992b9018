namespace Raft.Actors.Machines;

/// <summary>Only the node that runs a handler checks these, so a later version can raise them.</summary>
internal static class TableLimits
{
    /// <summary>For a key, for the values of an index entry, and for the key of a receipt.</summary>
    public const int KeyBytes = 1024;

    public const int RowBytes = 256 << 10;

    /// <summary>What a handler may read on the node's thread, which sends no heartbeat meanwhile.</summary>
    public const int ReadRows = 10_000, ReadBytes = 64 << 20;

    /// <summary>The entries that it may count or skip. A key without its row costs as much as ten.</summary>
    public const int PassedEntries = 1_000_000, EntriesOfAKey = 10;

    /// <summary>The least that a count or a skip costs if it finds anything. Its search takes that long.</summary>
    public const int EntriesOfASearch = 64;

    public const int Indexes = 256;

    /// <summary>The jobs of one type that wait for their turn, and the ended ones that a caller can ask for.</summary>
    public const int QueuedJobs = 1_000_000, RememberedJobs = 10_000;

    /// <summary>The removals in one table that do not wait in its queue. Each step writes their list.</summary>
    public const int RunningRemovals = 32;

    /// <summary>The items or words of one row in one index, and the words of one search.</summary>
    public const int EntriesOfARow = 10_000, WordsOfASearch = 256;
}

/// <summary>The failures that are no outcome of a command. They end no timer and no effect.</summary>
internal static class TableFailure
{
    /// <summary>How the reason ends for which a command waits although a smaller one would not.</summary>
    public const string InBothForms = "its rows in both forms would be larger than raft.max-command-size";

    /// <summary>The same request can succeed later.</summary>
    public static CommandFailedException NotNow(string reason) => new(reason) { IsTemporary = true };

    /// <summary>The same request can succeed with another release.</summary>
    public static CommandFailedException NeedsUpgrade(string reason) => new(reason) { IsTemporary = true, TooOld = [] };
}
