using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>Runs a <see cref="ShardRestoreDriver"/> on a real host.</summary>
/// <param name="shard">This process's latest node of the shard. It may have stopped.</param>
/// <param name="without">The members that the operator gives up.</param>
/// <param name="again">Whether to go on although the shard has been restored since the backup was taken.</param>
internal sealed class ShardRestore(RaftGroup shard, IReadOnlyCollection<NodeId> without, bool again)
{
    /// <summary>What the operator must do after the restore of a backup, as a sentence; or null.</summary>
    public string? NoteOn(Backup backup) =>
        ShardReplica.MachineOf(shard) is RaftMachine { Versions: var versions }
        && versions.VersionAt(backup.Configuration.Level) is var version && version < versions.Known[^1]
            ? FormattableString.Invariant($"The backup has version {version} of the state machine. ")
                + "If a later one was active, activate it again: until then, the shard refuses its commands."
            : null;

    /// <inheritdoc cref="ShardRestoreDriver.Plan"/>
    public Task<ShardRestorePlan> Plan(Backup backup) => DriverOf(backup).Plan();

    /// <inheritdoc cref="ShardRestoreDriver.Run"/>
    public Task<Dictionary<NodeId, string>> Run(Backup backup, ShardRestorePlan plan, TimeSpan timeout) =>
        DriverOf(backup).Run(plan, timeout);

    private ShardRestoreDriver DriverOf(Backup backup) => new(
        shard.Link.Shard!, backup.Snapshot, OfflineNode.NewDisk(shard.Settings), without, again,
        new ShardRestoreEffects(shard, backup));
}
