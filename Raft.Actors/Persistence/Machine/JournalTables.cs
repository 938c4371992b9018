using Raft.Actors.Storage.State;

namespace Raft.Persistence.Machine;

/// <summary>The tables of a journal, each with its key and its value. The numbers and the names are stored.</summary>
internal static class JournalTables
{
    /// <summary>An offset: the <see cref="JournalEvent"/>.</summary>
    public static readonly RowTable Events = new(0, "Events", HasNames: false);

    /// <summary>A number: a part of a snapshot or of an upload.</summary>
    public static readonly RowTable Parts = new(1, "Parts", HasNames: false);

    /// <summary>The offset of an id's first event: the id.</summary>
    public static readonly RowTable Ids = new(2, "Ids", HasNames: false);

    /// <summary>The number of a first part: the <see cref="Upload"/> that is in progress.</summary>
    public static readonly RowTable Uploads = new(3, "Uploads", HasNames: false);

    /// <summary>An id: its <see cref="EntityHead"/>.</summary>
    public static readonly RowTable Entities = new(4, "Entities", HasNames: true);

    /// <summary>An id and a sequence number: the offset of the event.</summary>
    public static readonly RowTable Numbers = new(5, "Numbers", HasNames: true);

    /// <summary>A tag and an offset: nothing.</summary>
    public static readonly RowTable Tags = new(6, "Tags", HasNames: true);

    /// <summary>An id and a sequence number: the <see cref="SnapshotEntry"/>.</summary>
    public static readonly RowTable Snapshots = new(7, "Snapshots", HasNames: true);

    /// <summary>
    /// An id whose delete still has rows to remove: the number up to which its events are gone. It also has the place
    /// of the sweep of <see cref="JournalIds"/>.
    /// </summary>
    public static readonly RowTable Purges = new(8, "Purges", HasNames: true);

    public static readonly RowLayout Layout = new(
        "journal", "events-", [Events, Parts, Ids, Uploads, Entities, Numbers, Tags, Snapshots, Purges],
        JournalLimits.OperationBytes);
}
