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
    public string? NoteOn(Backup backup, ShardRestorePlan plan) =>
        Inspect(backup, plan) is { } tables ? tables.Note
        : ShardReplica.MachineOf(shard) is RaftMachine { Versions: var versions }
        && versions.VersionAt(backup.Configuration.Level) is var version && version < versions.Known[^1]
            ? FormattableString.Invariant($"The backup has version {version} of the state machine. ")
                + "If a later one was active, activate it again: until then, the shard refuses its commands."
            : null;

    /// <inheritdoc cref="ShardRestoreDriver.Plan"/>
    public async Task<ShardRestorePlan> Plan(Backup backup)
    {
        var plan = await DriverOf(backup).Plan().ConfigureAwait(false);
        if (Inspect(backup, plan)?.Mismatch?.TrimEnd('.') is { } why)
            throw new InvalidDataException(
                $"the running release would misread the backup, so take another one or change the release. {why}");
        return Tables is not null && AllTables.All(one => one.Catalog.IsEmpty)
            && shard.Set!.Shards.Exists(one => one.Own.Location is { IsElsewhere: true, IsServed: true })
            ? throw new InvalidDataException(
                $"{shard.Settings.Node} has no replica of any shard, so it does not know the properties that were "
                + "added after the backup. Send the restore to a host with replicas")
            : plan;
    }

    /// <inheritdoc cref="ShardRestoreDriver.Run"/>
    public Task<Dictionary<NodeId, string>> Run(Backup backup, ShardRestorePlan plan, TimeSpan timeout) =>
        DriverOf(backup, Inspect(backup, plan)).Run(plan, timeout);

    /// <summary>
    /// If the shard's log continues the backup, its own catalog knows best what the rows have gained. Otherwise that is
    /// the last resort, because it may come from a wrong backup.
    /// </summary>
    private InspectedTables? Inspect(Backup backup, ShardRestorePlan plan)
    {
        var byOwner = shard.Set!.Shards.Where(one => one.Link.Tables is { Catalog.IsEmpty: false })
            .ToLookup(one => one.Name == shard.Name, one => one.Link.Tables!);
        var (own, others) = (byOwner[true], byOwner[false]);
        var continues = RestoreLoss.Of(shard.Name, backup.Snapshot, plan.Latest).Warning is null;
        return Tables is { } tables
            ? backup.Inspect(tables, continues || !others.Any() ? own.Concat(others) : others)
            : null;
    }

    private ShardRestoreDriver DriverOf(Backup backup, InspectedTables? tables = null) => new(
        shard.Link.Shard!, backup.Snapshot, OfflineNode.NewDisk(shard.Settings), without, again,
        new ShardRestoreEffects(shard, tables is null ? backup.CopyImageTo : to => backup.CopyTablesTo(to, tables)));
}
