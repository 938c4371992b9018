using Akka.Event;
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
    /// <summary>The level of a log says nothing about the version of tables. Only their catalog has it.</summary>
    private ITables? Tables => AllTables.FirstOrDefault();

    private IEnumerable<ITables> AllTables => shard.Set!.Shards.Select(one => one.Link.Tables).OfType<ITables>();

    /// <summary>What the operator must do after the restore of a backup, as a sentence; or null.</summary>
    public string? NoteOn(Backup backup) =>
        Tables is { } tables ? NoteOnTables(backup.Inspect(tables).Version, tables.Versions.Newest)
        : ShardReplica.MachineOf(shard) is RaftMachine { Versions: var versions }
        && versions.VersionAt(backup.Configuration.Level) is var version && version < versions.Known[^1]
            ? FormattableString.Invariant($"The backup has version {version} of the state machine. ")
                + "If a later one was active, activate it again: until then, the shard refuses its commands."
            : null;

    /// <inheritdoc cref="ShardRestoreDriver.Plan"/>
    public async Task<ShardRestorePlan> Plan(Backup backup)
    {
        var plan = await DriverOf(backup).Plan().ConfigureAwait(false);
        return Tables is { } tables && backup.Inspect(tables, AllTables).Mismatch?.TrimEnd('.') is { } why
            ? throw new InvalidDataException(
                $"the running release would misread the backup, so take another one or change the release. {why}")
            : plan;
    }

    /// <inheritdoc cref="ShardRestoreDriver.Run"/>
    public async Task<Dictionary<NodeId, string>> Run(Backup backup, ShardRestorePlan plan, TimeSpan timeout)
    {
        var inspected = Tables is { } tables ? backup.Inspect(tables, AllTables) : null;
        var folders = await DriverOf(backup).Run(plan, timeout).ConfigureAwait(false);
        if (inspected is not null && await RaftGroups.Get(shard.System).Latest(shard.Name)!.Client
                .Execute(inspected.Additions, timeout).ConfigureAwait(false) is not CommandAnswer.Committed and var no)
            shard.System.Log.Warning(
                "Shard {0} is restored, but may lack the properties that were added after its backup. If you deploy "
                + "them again, keep their types and defaults. {1}", shard.Name, no);
        return folders;
    }

    private static string? NoteOnTables(int version, int newest) => version < newest
        ? FormattableString.Invariant($"The backup has version {version} of the tables. If a later one was active, ")
            + "activate it again at once: until then, the shard's rows lack its fills, and have the dropped values."
        : null;

    private ShardRestoreDriver DriverOf(Backup backup) => new(
        shard.Link.Shard!, backup.Snapshot, OfflineNode.NewDisk(shard.Settings), without, again,
        new ShardRestoreEffects(shard, backup));
}
