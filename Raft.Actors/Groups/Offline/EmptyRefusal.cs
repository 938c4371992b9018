using Akka.Actor;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Storage;

namespace Raft.Actors.Offline;

/// <summary>
/// A stopped replica that refuses its journal, but has nothing to recover: no snapshot, and either no entry in that
/// journal, or only those of a former replica. It would keep the other shards of its host from starting.
/// </summary>
internal sealed class EmptyRefusal(OfflineNode node, Func<Task>? setAside)
{
    /// <summary>Returns null if the replica accepts its journal, or has data.</summary>
    public static async Task<EmptyRefusal?> Find(
        OfflineNode node, ActorSystem system, string group, NodeSettings settings)
    {
        var id = RaftNode.NameOnDisk(group, settings.Node);
        var verdict = JournalGuard.Of(system.Settings.Config, settings)?.VerdictOf(id);
        if (verdict is null or JournalVerdict.Own)
            return null;
        var report = verdict == JournalVerdict.Outdated ? null : await node.Read(_ => { }).ConfigureAwait(false);
        var isForeign = report is null or { HasForeignEvents: true };
        if (report?.Ledger.Log.LastIndex > 0 || (!isForeign && report!.Damage is not null))
            return null;
        return new EmptyRefusal(node, isForeign ? () => ForeignEvents.SetAside(system, group, settings) : null);
    }

    /// <summary>Lets the replica start with this journal, and without data.</summary>
    /// <exception cref="InvalidDataException">Its events cannot be copied.</exception>
    public async Task End()
    {
        // The events go first. After a crash between the two steps, the replica still refuses the journal.
        if (setAside is not null)
            await setAside().ConfigureAwait(false);
        await node.AcceptJournal().ConfigureAwait(false);
        node.RequireOwnJournal();
    }
}
