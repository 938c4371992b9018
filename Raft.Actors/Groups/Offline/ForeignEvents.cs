using Akka.Actor;
using Akka.Event;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Offline;

/// <summary>
/// The events that a refused journal has under the name of a stopped replica, but that do not continue its snapshot. A
/// recovery gives them up, because the replica would otherwise keep the other shards of its host from starting.
/// </summary>
internal sealed class ForeignEvents
{
    private readonly PluginRecords _records;
    private readonly string _reason;

    private ForeignEvents(PluginRecords records, string group, LedgerSnapshot snapshot, long position)
    {
        var ledger = new Ledger();
        ledger.Apply(snapshot);
        (_records, Snapshot) = (records, snapshot);
        _reason = $"this journal has events of {group} that do not continue its snapshot, as a copy from before a "
            + "restore or a move does";
        var damage = $"{_reason}. If the right journal is gone, raft recover --group {group} deletes them, and "
            + "continues from the snapshot";
        Report = new JournalReport(ledger, position, damage) { HasForeignEvents = true };
    }

    /// <summary>The replica's latest snapshot.</summary>
    public LedgerSnapshot Snapshot { get; }

    /// <summary>What the replica has without these events.</summary>
    public JournalReport Report { get; }

    /// <summary>Returns null if the replica accepts its journal, has no snapshot, or can use the events.</summary>
    public static async Task<ForeignEvents?> Find(ActorSystem system, string group, NodeSettings settings)
    {
        var id = RaftNode.NameOnDisk(group, settings.Node);
        if (JournalGuard.Of(system.Settings.Config, settings)?.WhyNotOwn(id) is null)
            return null;
        var records = new PluginRecords(system, settings, id);
        try
        {
            if (await records.Snapshot().ConfigureAwait(false) is not { Snapshot: LedgerSnapshot snapshot } found)
                return null;
            var (origin, position) = (new EventOrigin(snapshot), found.Metadata.SequenceNr);
            var highest = await records.Replay(1, position, origin.AddEarlier).ConfigureAwait(false);
            if (highest > position)
                await records.Replay(position + 1, highest, origin.AddLater).ConfigureAwait(false);
            return origin.IsForeign(highest - position) ? new ForeignEvents(records, group, snapshot, position) : null;
        }
        catch (IOException)
        {
            return null;                        // damage proves nothing, and the caller's own read reports it
        }
    }

    /// <summary>Deletes the events. The replica refuses the journal until a recovery has claimed it.</summary>
    public Task Delete(ILoggingAdapter log)
    {
        log.Warning("The recovery continues from the snapshot alone: {0}", _reason);
        return _records.Forget();
    }
}
