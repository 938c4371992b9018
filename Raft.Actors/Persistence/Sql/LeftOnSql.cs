using Akka.Actor;
using Akka.Event;
using Akka.Persistence.Journal;
using Raft.Actors.Configuration;

namespace Raft.Persistence;

/// <summary>
/// Finds settings that an application has left on Akka.Persistence.Sql. Nothing would fail after an import with them:
/// actors would go on writing to the database, or new events would lack their tags for good.
/// </summary>
internal static class LeftOnSql
{
    /// <summary>For a source with tags. It is no error, because actors can also tag their events themselves.</summary>
    public static void WarnWithoutAdapters(ActorSystem system, SqlCopyOptions options)
    {
        if (BoundTypes(system, options.JournalId).Count == 0)
            system.Log.Warning(
                "The imported events have tags, but {0} has no event adapter. If an adapter added those tags, bind it "
                + "there before actors write, or EventsByTag will miss their events", options.JournalId);
    }

    /// <exception cref="RaftConfigException">There is such a setting.</exception>
    public static void Refuse(ActorSystem system, SqlCopyOptions options)
    {
        var config = system.Settings.Config;
        RefuseUse(options.SqlJournalId, "akka.persistence.journal.plugin", "akka.cluster.sharding.journal-plugin-id");
        if (options.CopiesSnapshots)
            RefuseUse(
                options.SqlSnapshotStoreId, "akka.persistence.snapshot-store.plugin",
                "akka.cluster.sharding.snapshot-plugin-id");
        var bindings = $"{options.SqlJournalId}.event-adapter-bindings";
        foreach (var name in BoundTypes(system, options.SqlJournalId))
        {
            // A program that only copies has none of the application's types.
            if (Type.GetType(name) is { } type && Akka.Persistence.Persistence.Instance.Apply(system)
                .AdaptersFor(options.JournalId).Get(type) is IdentityEventAdapter)
                throw new RaftConfigException(bindings, name, $"{options.JournalId} has no event adapter for this "
                    + "type. Move the adapter and its binding there before the import, or remove the binding");
        }

        void RefuseUse(string plugin, params string[] keys)
        {
            if (keys.FirstOrDefault(key => config.GetString(key, null) == plugin) is { } key)
                throw new RaftConfigException(key, plugin, "actors would go on writing to the database. Name the "
                    + "plug-in of the replicated journal here before the import");
        }
    }

    private static List<string> BoundTypes(ActorSystem system, string journal) =>
        system.Settings.Config.GetConfig($"{journal}.event-adapter-bindings")?.Root?.GetObject()?.Items.Keys.ToList()
        ?? [];
}
