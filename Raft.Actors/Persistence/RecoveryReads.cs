using Raft.Persistence.Machine;

namespace Raft.Persistence;

/// <summary>
/// What one recovery has read so far. Akka reads the snapshot, the highest number and the events in separate calls.
/// Between them the id can be forgotten and begin again, or a second actor can save a newer snapshot and delete those
/// events. The first one would then have the right number with a state that never existed.
/// </summary>
internal sealed class RecoveryReads
{
    /// <summary>The number of the snapshot that it has loaded, or 0.</summary>
    public long Loaded { get; private init; }

    /// <summary>The query for a snapshot that it has missed. Null if it has not asked our snapshot store.</summary>
    public JournalQuery? Newer { get; private init; }

    /// <summary>The position of its first read that has found something, or 0.</summary>
    public long KnownAt { get; private set; }

    /// <summary>A recovery whose query has found a snapshot, or with null none.</summary>
    public static RecoveryReads From(JournalQuery query, StoredSnapshot? found) => new()
    {
        Loaded = found?.Number ?? 0,
        KnownAt = found?.Position ?? 0,
        Newer = query with
        {
            Range = query.Range with { Least = Math.Max(query.Range.Least, (found?.Number ?? 0) + 1) },
        },
    };

    /// <summary>It has read a page of its id.</summary>
    public void Saw(JournalPage page) => KnownAt = KnownAt > 0 ? KnownAt : page.Position;
}
