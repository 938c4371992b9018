using Akka.Actor;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Storage;

namespace Raft.Actors.Offline;

/// <summary>
/// A stopped replica that refuses its journal, but has nothing to recover: no snapshot, and either no entry in that
/// journal, or only entries from before its deletion. It would keep the other shards of its host from starting.
/// </summary>
internal sealed class EmptyRefusal(OfflineNode node, JournalGuard guard, PluginRecords records, string id)
{
    /// <summary>Returns null if the replica accepts its journal, or has data.</summary>
    public static async Task<EmptyRefusal?> Find(
        OfflineNode node, ActorSystem system, string group, NodeSettings settings)
    {
        var id = RaftNode.NameOnDisk(group, settings.Node);
        if (JournalGuard.Of(system.Settings.Config, settings) is not { } guard || guard.WhyNotOwn(id) is null)
            return null;
        var isEmpty = guard.HasLeft(id)
            || await node.Read(_ => { }).ConfigureAwait(false) is { Damage: null, Ledger.Log.LastIndex: 0 };
        return isEmpty ? new EmptyRefusal(node, guard, new PluginRecords(system, settings, id), id) : null;
    }

    /// <summary>Lets the replica start with this journal, and without data.</summary>
    /// <exception cref="InvalidDataException">Its note cannot be written.</exception>
    public async Task End()
    {
        // The events go first. After a crash between the two steps, the replica still refuses the journal.
        if (guard.HasLeft(id))
            await records.Forget().ConfigureAwait(false);
        guard.Claim(records.Journal, id, outdatesCopies: true);
        await records.Last().ConfigureAwait(false);     // the plug-in answers after the claim
        node.RequireOwnJournal();
    }
}
