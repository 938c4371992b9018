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
    /// <summary>What <see cref="Plan"/> has made of the backup's tables, or null if the shard has none.</summary>
    private InspectedTables? _tables;

    /// <summary>The shard or the <see cref="ShardCatalog.Release"/> whose defaults count, or null for all.</summary>
    public string? DefaultsFrom { get; init; }

    /// <summary>What the operator must know or do after the planned restore, as sentences; or null.</summary>
    public string? NoteOn(Backup backup) =>
        _tables is not null ? _tables.Note
        : ShardReplica.MachineOf(shard) is IImmutableMachine { Versions: var versions }
        && versions.VersionAt(backup.Configuration.Level) is var version && version < versions.Known[^1]
            ? FormattableString.Invariant($"The backup has version {version} of the state machine. ")
                + "If a later one was active, activate it again: until then, the shard refuses its commands."
            : null;

    /// <inheritdoc cref="ShardRestoreDriver.Plan"/>
    public async Task<ShardRestorePlan> Plan(Backup backup)
    {
        var plan = await DriverOf(backup).Plan().ConfigureAwait(false);
        _tables = Inspect(backup, isInDoubt: RestoreLoss.Of(shard.Name, backup.Snapshot, plan.Latest).IsInDoubt);
        return plan;
    }

    /// <inheritdoc cref="ShardRestoreDriver.Run"/>
    public Task<Dictionary<NodeId, string>> Run(Backup backup, ShardRestorePlan plan, TimeSpan timeout) =>
        DriverOf(backup, _tables).Run(plan, timeout);

    /// <summary>
    /// If the shard's history is in doubt, all shards may have had the same wrong backup, so the release must agree.
    /// </summary>
    private InspectedTables? Inspect(Backup backup, bool isInDoubt)
    {
        var all = shard.Set!.Shards;
        var catalogs = all.Where(one => DefaultsFrom is null || one.Name == DefaultsFrom)
            .Select(one => new ShardCatalog(one.Name, one.Link.Tables?.Catalog ?? default))
            .Where(one => !one.Bytes.IsEmpty).ToArray();
        if (DefaultsFrom == ShardCatalog.Release.Shard || (DefaultsFrom is null && isInDoubt && catalogs.Length > 0))
            catalogs = [.. catalogs, ShardCatalog.Release];
        if (DefaultsFrom is not null && catalogs.Length == 0)
            throw new InvalidDataException(
                $"{shard.Settings.Node} has no replica with tables of {DefaultsFrom}. Name another shard in "
                + "--defaults-from, or send the restore to a host of that one");
        if (all.Select(one => one.Link.Tables).OfType<TableEngine>().FirstOrDefault() is not { } release)
            return null;
        var tables = release.Inspect(backup.OpenState(), catalogs);
        if (tables.Mismatch?.TrimEnd('.') is { } why)
            throw new InvalidDataException(
                $"the running release would misread the backup, so take another one or change the release. {why}");
        return catalogs.Length == 0 && all.Exists(one => one.Own.Location is { IsElsewhere: true, IsServed: true })
            ? throw new InvalidDataException(
                $"{shard.Settings.Node} has no replica of any shard, so it does not know the properties that were "
                + "added after the backup. Send the restore to a host with replicas")
            : tables;
    }

    private ShardRestoreDriver DriverOf(Backup backup, InspectedTables? tables = null) => new(
        shard.Link.Shard!, backup.Snapshot, OfflineNode.NewDisk(shard.Settings), without, again,
        new ShardRestoreEffects(
            shard, tables is null ? backup.CopyImageTo : to => backup.CopyImageTo(to, tables.Copy)));
}
