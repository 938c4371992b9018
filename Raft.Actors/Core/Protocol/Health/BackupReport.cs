namespace Raft.Actors.Protocol;

/// <summary>What a process with a schedule for backups tells the other members, in its node's status.</summary>
/// <param name="CanWrite">Whether it serves the group, or all shards of the set.</param>
/// <param name="IsWriting">Whether it writes a backup now.</param>
/// <param name="LastUnixMs">When the last good backup began, by its writer's clock; 0 if none is known.</param>
/// <param name="AgeMs">The time since then. Decisions use only this, because a time of day can be wrong.</param>
internal sealed record BackupReport(bool CanWrite, bool IsWriting, long LastUnixMs, long AgeMs)
{
    /// <summary>The same for the log backup, or null without one.</summary>
    internal BackupReport? Log { get; init; }

    /// <summary>
    /// In the report on a log backup: how far an application's target has the log of each shard. Nobody can list a
    /// target, so the next writer needs this. Null for a folder.
    /// </summary>
    internal IReadOnlyList<LogCursor>? Ends { get; init; }

    /// <summary>The report after some more time.</summary>
    public BackupReport After(long ms) => this with { AgeMs = AgeMs + ms, Log = Log?.After(ms) };
}
