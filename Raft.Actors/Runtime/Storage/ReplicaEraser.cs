using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Driver;

namespace Raft.Actors.Storage;

/// <summary>Erases all that a replica has stored before its tombstone. Each step can be repeated.</summary>
internal static class ReplicaEraser
{
    /// <summary>The folders beside the database of the snapshots in which a replica has a folder.</summary>
    public static readonly IReadOnlyList<string> Places = ["images", "state", "log", "damaged", "reset"];

    /// <summary>Erases a replica.</summary>
    /// <param name="system">The actor system of the plug-ins.</param>
    /// <param name="settings">The plug-ins.</param>
    /// <param name="owner">The replica's persistence id.</param>
    /// <param name="tombstone">The number of its last event, which stays.</param>
    public static async Task Erase(ActorSystem system, NodeSettings settings, string owner, long tombstone)
    {
        var records = new PluginRecords(system, settings, owner);
        // The events first: without their snapshot, a start would fail on them before it finds the tombstone.
        await records.DeleteEvents(tombstone - 1).ConfigureAwait(false);
        if (SqliteSnapshotStore.FileOf(system.Settings.Config.GetConfig(settings.SnapshotPluginId)) is { } database)
        {
            EraseFiles(database, owner);
            await records.AskStore<object>(new SqliteSnapshotStore.DeleteOthers($"{owner}/", [])).ConfigureAwait(false);
        }

        foreach (var name in PluginImages.NamesOf(owner))
            await records.AskStore<object>(new DeleteSnapshots(name, SnapshotSelectionCriteria.Latest))
                .ConfigureAwait(false);
    }

    private static void EraseFiles(string database, string owner)
    {
        new SnapshotCopies(database).Erase(owner);
        foreach (var place in Places)
            DurableFile.DeleteFolder(Path.Combine($"{database}-{place}", owner));
    }
}
