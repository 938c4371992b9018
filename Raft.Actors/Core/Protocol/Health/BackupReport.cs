namespace Raft.Actors.Protocol;

/// <summary>What a process with a schedule for backups tells the other members, in its node's status.</summary>
/// <param name="CanWrite">Whether it serves the group, or all shards of the set.</param>
/// <param name="IsWriting">Whether it writes a backup now.</param>
/// <param name="LastUnixMs">When the last good backup began, by its writer's clock; 0 if none is known.</param>
/// <param name="AgeMs">The time since then. Decisions use only this, because a time of day can be wrong.</param>
internal sealed record BackupReport(bool CanWrite, bool IsWriting, long LastUnixMs, long AgeMs);
