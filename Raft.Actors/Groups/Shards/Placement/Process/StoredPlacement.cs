using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Placement;

/// <summary>
/// A host's <see cref="SetRecord"/> on its disk. It is the last event of a persistence id in the shards' journal, so it
/// moves and vanishes with their data.
/// </summary>
/// <param name="system">The actor system of the plug-ins.</param>
/// <param name="settings">The node and its plug-ins.</param>
/// <param name="set">The name of the set.</param>
internal sealed class StoredPlacement(ActorSystem system, RaftSettings settings, string set)
{
    private readonly PluginRecords _records = new(system, settings, $"{StoredNode.IdOf(set, settings.Node)}/placement");

    /// <summary>Returns the record, or null if the set has never been placed on this disk.</summary>
    public async Task<PlacementStored?> Read()
    {
        var (number, last) = await _records.Last().ConfigureAwait(false);
        // The other hosts have everything that a damaged record had.
        return last as PlacementStored ?? (number > 0 ? new(number, [], []) : null);
    }

    /// <summary>Makes a record durable, and deletes the earlier ones.</summary>
    public async Task Write(PlacementStored record)
    {
        var highest = await _records.Replay(1, 0, _ => { }).ConfigureAwait(false);
        await _records.Write(highest + 1, record).ConfigureAwait(false);
        if (highest > 0)
            await _records.DeleteEvents(highest).ConfigureAwait(false);
    }

    /// <summary>Gives up hosts, until they run again.</summary>
    public async Task GiveUp(IReadOnlyCollection<NodeId> hosts)
    {
        var record = await Read().ConfigureAwait(false) ?? throw new InvalidDataException($"{set} is not placed");
        var changed = record.Hosts.Select(host => hosts.Contains(host.Node) && !host.IsRemoved()
            ? SetRecord.Removed(host, isRemoved: true, mayReturn: true)
            : host);
        await Write(record with { Hosts = [.. changed] }).ConfigureAwait(false);
    }

    /// <summary>Stores <see cref="PlacementStored.IsAlone"/>, unless the set has no placement.</summary>
    /// <param name="forgetsOthers">
    /// Whether that replaces a record. A copied folder that is recovered to run alone must not report to the other
    /// hosts, because they would take its history for the latest, and stop their replicas. A restore that finds a
    /// record is no drill, since that begins with an empty folder.
    /// </param>
    public async Task MarkAlone(bool forgetsOthers)
    {
        var record = await Read().ConfigureAwait(false);
        if (record is null ? settings.Replicas > 0 : forgetsOthers)
            await Write(new(record?.Disk ?? Random.Shared.NextInt64(1, long.MaxValue), [], []) { IsAlone = true })
                .ConfigureAwait(false);
    }

    /// <summary>
    /// Refuses settings without placement for a placed folder. Its empty nodes would pass for new shards.
    /// </summary>
    /// <exception cref="RaftConfigException">The set is placed on this disk.</exception>
    public async Task RequireUnplaced()
    {
        if (await Read().ConfigureAwait(false) is { } record)
            throw new RaftConfigException(
                PlacedSet.ReplicasKey, "0",
                $"the shards of {set} are placed, so this host has only some of them. Set it to "
                + $"{record.Hosts.FirstOrDefault(host => host.Node == settings.Node)?.Replicas.ToString(
                    System.Globalization.CultureInfo.InvariantCulture) ?? "that of the other hosts"} again. To do "
                + "without placement, restore a backup into empty folders");
    }
}
