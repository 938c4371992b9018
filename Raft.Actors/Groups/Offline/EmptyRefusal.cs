using Akka.Actor;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Storage;

namespace Raft.Actors.Offline;

/// <summary>
/// A stopped replica that refuses its journal, but has nothing to recover: no snapshot, and either no entry in that
/// journal, or only those of a former replica. It would keep the other shards of its host from starting.
/// </summary>
internal sealed class EmptyRefusal(
    OfflineNode node, JournalGuard guard, PluginRecords records, string id, Func<Task>? setAside)
{
    /// <summary>Returns null if the replica accepts its journal, or has data.</summary>
    public static async Task<EmptyRefusal?> Find(
        OfflineNode node, ActorSystem system, string group, NodeSettings settings)
    {
        var id = RaftNode.NameOnDisk(group, settings.Node);
        if (JournalGuard.Of(system.Settings.Config, settings) is not { } guard
            || guard.FactsOf(id) is not { IsForeign: true, Verdict: var verdict })
            return null;
        var report = verdict == JournalVerdict.Outdated ? null : await node.Read(_ => { }).ConfigureAwait(false);
        var isForeign = report is null or { HasForeignEvents: true };
        if (report?.Ledger.Log.LastIndex > 0 || (!isForeign && report!.Damage is not null))
            return null;
        return new EmptyRefusal(
            node, guard, new PluginRecords(system, settings, id), id,
            isForeign ? () => ForeignEvents.SetAside(system, group, settings) : null);
    }

    /// <summary>Lets the replica start with this journal, and without data.</summary>
    /// <exception cref="InvalidDataException">Its events cannot be copied, or its note written.</exception>
    public async Task End()
    {
        // The events go first. After a crash between the two steps, the replica still refuses the journal.
        if (setAside is not null)
            await setAside().ConfigureAwait(false);
        guard.Claim(records.Journal, id, outdatesCopies: true);
        await records.Last().ConfigureAwait(false);     // the plug-in answers after the claim
        node.RequireOwnJournal();
    }
}
