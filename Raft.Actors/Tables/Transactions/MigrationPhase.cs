namespace Raft.Actors.Machines;

/// <summary>
/// How far a migration has come. The old tables stay authoritative until the switch, so up to there the copy can be
/// thrown away, and the previous release can return. A copy stores the numbers up to <see cref="Failed"/>.
/// </summary>
internal enum MigrationPhase : byte
{
    /// <summary>
    /// Version 0.8.0 has activated it before the copy, so there is no way back. The copy waits at a row that fails,
    /// and switches by itself.
    /// </summary>
    Activated = 0,

    /// <summary>The leader copies and checks the rows, and repeats each write in the copy.</summary>
    Copying = 1,

    /// <summary>The copy is complete and clean. Writes keep it so, until an activation switches to it.</summary>
    Ready = 2,

    /// <summary>The copy is discarded, and only the names of the failing rows are left.</summary>
    Failed = 3,

    /// <summary>A release has the migration, and there is no copy.</summary>
    Declared,

    /// <summary>The new tables have replaced the old ones.</summary>
    Switched,
}

/// <summary>What a release's table is to its handlers.</summary>
internal enum TableForm
{
    /// <summary>It is stored as it is declared.</summary>
    Plain,

    /// <summary>It is stored in its old form, and each read and write converts a row.</summary>
    Converted,

    /// <summary>It has no rows yet, and refuses requests.</summary>
    Closed,
}
