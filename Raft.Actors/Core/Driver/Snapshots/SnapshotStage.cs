namespace Raft.Actors.Driver;

/// <summary>
/// What a node does with its snapshots. It does one thing at a time, and a failure leads back to <see cref="Idle"/>.
/// <code>
///     its own snapshot      Idle -> Writing -> Saving -> Committing -> Idle
///     that of a leader      Idle ------------> Saving -> Restoring --> Idle
///     that of a repair      Idle ------------> Saving ---------------> Idle
///     a detached backup     Idle -> Writing -------------------------> Idle
///     disk space            Idle -> Freeing -------------------------> Idle
/// </code>
/// </summary>
internal enum SnapshotStage
{
    /// <summary>Nothing.</summary>
    Idle,

    /// <summary>Another thread writes the archive and the image.</summary>
    Writing,

    /// <summary>The snapshot store saves the record.</summary>
    Saving,

    /// <summary>A state on the disk gets the changes of the snapshot. A state in memory skips this.</summary>
    Committing,

    /// <summary>The state machine reads the image of a leader.</summary>
    Restoring,

    /// <summary>The older snapshot, its events and the unused space of the state are being deleted.</summary>
    Freeing,
}

/// <summary>Why a node owes a snapshot. One snapshot settles all reasons.</summary>
[Flags]
internal enum SnapshotReasons
{
    /// <summary>It owes none.</summary>
    None = 0,

    /// <summary>
    /// The snapshot interval has passed. This reason lapses after one entry, so that snapshots fall on predictable
    /// indexes.
    /// </summary>
    Pace = 1,

    /// <summary>The node refuses entries, because too many changes wait in memory.</summary>
    Memory = 2,

    /// <summary>A caller waits for a snapshot or a backup.</summary>
    Caller = 4,

    /// <summary>The latest image is damaged.</summary>
    Damage = 8,

    /// <summary>A repair has the log again, and the latest snapshot is still its empty one.</summary>
    Repair = 16,

    /// <summary>The latest snapshot is from before a recovery of the cluster. No member can join with it.</summary>
    Epoch = 32,

    /// <summary>Disk space is to be returned, or unsaved changes have reserved too much of it.</summary>
    Space = 64,

    /// <summary>The log and the changes exceed their part of the memory plan.</summary>
    Plan = 128,

    /// <summary>
    /// The latest snapshot is from before a successor of the state machine was activated, or before the log began to
    /// record effects.
    /// </summary>
    Version = 256,

    /// <summary>The latest snapshot is a large whole image of a state on the disk. Each start would read it.</summary>
    Installed = 512,

    /// <summary>
    /// The reasons that start a snapshot at once, even just after a failed one. A failure clears them, so they cannot
    /// cause a busy loop. The other reasons persist, and therefore wait for the retry delay.
    /// </summary>
    Urgent = Pace | Memory | Caller,
}
