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
    private ITables? Tables => shard.Set!.Shards.Select(one => one.Link.Tables).FirstOrDefault(one => one is not null);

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
        return Tables is { } tables && backup.Inspect(tables) is var found
            && (found.Mismatch ?? EditedDefault(found)) is { } why
            ? throw new InvalidDataException(
                $"the running release would misread the backup, so take another one or change the release. {why}")
            : plan;
    }

    /// <inheritdoc cref="ShardRestoreDriver.Run"/>
    public Task<Dictionary<NodeId, string>> Run(Backup backup, ShardRestorePlan plan, TimeSpan timeout) =>
        DriverOf(backup).Run(plan, timeout);

    private static string? NoteOnTables(int version, int newest) => version < newest
        ? FormattableString.Invariant($"The backup has version {version} of the tables. If a later one was active, ")
            + "activate it again at once: until then, the shard's rows lack its fills, and have the dropped values."
        : null;

    /// <summary>A backup from before a property gets today's default, and only other shards know the first.</summary>
    private string? EditedDefault(InspectedTables backup) =>
        (from added in backup.Defaults
         join first in shard.Set!.Shards.SelectMany(one => one.Link.Tables?.Defaults ?? [])
             on added.Path equals first.Path into known
         where known.Any() && !known.Contains(added)
         select $"It is older than '{added.Path}', so its data would get {added.Json}, although the first default is "
             + $"{known.First().Json}. Restore it under a release with that default.").FirstOrDefault();

    private ShardRestoreDriver DriverOf(Backup backup) => new(
        shard.Link.Shard!, backup.Snapshot, OfflineNode.NewDisk(shard.Settings), without, again,
        new ShardRestoreEffects(shard, backup));
}
