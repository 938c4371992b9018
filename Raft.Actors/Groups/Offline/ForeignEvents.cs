using Akka.Actor;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Timing;

namespace Raft.Actors.Offline;

/// <summary>
/// The events that a refused journal has under the name of a stopped replica, but that do not fit its data folder. A
/// recovery sets them aside, because the replica would otherwise keep the other shards of its host from starting.
/// </summary>
/// <param name="Snapshot">The replica's latest snapshot, or null.</param>
/// <param name="Report">What the replica has without these events.</param>
internal sealed record ForeignEvents(LedgerSnapshot? Snapshot, JournalReport Report)
{
    /// <summary>Returns null if the replica accepts its journal, or can use the events.</summary>
    public static async Task<ForeignEvents?> Find(ActorSystem system, string group, NodeSettings settings)
    {
        var id = RaftNode.NameOnDisk(group, settings.Node);
        if (JournalGuard.Of(system.Settings.Config, settings)?.IsForeign(id) != true)
            return null;
        var records = new PluginRecords(system, settings, id);
        try
        {
            var found = await records.Snapshot().ConfigureAwait(false);
            var (snapshot, position) = (found?.Snapshot as LedgerSnapshot, found?.Metadata.SequenceNr ?? 0);
            var origin = new EventOrigin(snapshot);
            var highest = await records.Replay(1, position, origin.AddEarlier).ConfigureAwait(false);
            if (highest > position)
                await records.Replay(position + 1, highest, origin.AddLater).ConfigureAwait(false);
            return origin.IsForeign(highest - position) ? new(snapshot, ReportOf(group, snapshot, position)) : null;
        }
        catch (IOException)
        {
            return null;                        // damage proves nothing, and the caller's own read reports it
        }
    }

    /// <summary>
    /// Copies a replica, and then deletes its events. It refuses the journal until a recovery has accepted that.
    /// </summary>
    /// <exception cref="InvalidDataException">The copy has failed, and nothing is deleted.</exception>
    public static async Task SetAside(ActorSystem system, string group, NodeSettings settings)
    {
        var (all, id) = (system.Settings.Config, RaftNode.NameOnDisk(group, settings.Node));
        var (folder, records) = (StoredNodes.Of(all, settings)!, new PluginRecords(system, settings, id));
        if (await records.Last().ConfigureAwait(false) is (0, _))
            return;
        try
        {
            ReplicaCopy.CheckSpace(folder, id);
            var name = ReplicaCopy.NameOf(group, SystemTime.Of(system).GetUtcNow());
            system.Log.Warning(
                "The events of group {0} in this journal are set aside in {1}. Delete that when you no longer need it",
                group, ReplicaCopy.Make(folder, id, all.GetConfig(settings.JournalPluginId), name));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SqliteException)
        {
            throw new InvalidDataException($"nothing was changed, because the events cannot be set aside: {e.Message}");
        }

        await records.Forget().ConfigureAwait(false);
    }

    private static JournalReport ReportOf(string group, LedgerSnapshot? snapshot, long position)
    {
        var ledger = new Ledger();
        if (snapshot is not null)
            ledger.Apply(snapshot);
        var damage = $"the events of {group} in this journal do not fit the data folder, as after a restore, a move or "
            + "a recovery. If the right journal is gone, and no majority has its journals, raft recover --group "
            + $"{group} sets them aside, and continues without them";
        return new JournalReport(ledger, position, damage) { HasForeignEvents = true };
    }
}
