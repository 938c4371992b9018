using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;

namespace Raft.Persistence;

/// <summary>A table of Akka.Persistence.Sql.</summary>
/// <param name="Name">Its name.</param>
/// <param name="InSql">Its name in a statement.</param>
/// <param name="Columns">The names of the columns that it has, by their keys in the plug-in's settings.</param>
internal sealed record SqlTable(string Name, string InSql, Dictionary<string, string> Columns)
{
    /// <summary>The name of a column in a statement.</summary>
    public string this[string key] => SqlDatabase.Quote(Columns[key]);

    /// <summary>A list for a SELECT, with NULL for each column that it lacks.</summary>
    public string Select(params string[] keys) =>
        string.Join(", ", keys.Select(key => Columns.ContainsKey(key) ? $"{this}.{this[key]}" : "NULL"));

    public override string ToString() => InSql;
}

/// <summary>The tables that a database has.</summary>
/// <param name="Events">The events.</param>
/// <param name="Tags">The tags, or null if they are only in a column of the events.</param>
/// <param name="Highest">The highest numbers of the plug-in's <c>delete-compatibility-mode</c>, or null.</param>
/// <param name="Snapshots">The snapshots, or null if they are not copied.</param>
/// <param name="Separator">It is between the tags in a column.</param>
internal sealed record SqlTables(
    SqlTable Events, SqlTable? Tags, SqlTable? Highest, SqlTable? Snapshots, string Separator)
{
    // The names of the plug-in's default mapping. Each column but the two optional ones must exist.
    private static readonly Config Usual = ConfigurationFactory.ParseString(
        """
        journal { table-name = journal, columns {
          ordering = ordering, deleted = deleted, persistence-id = persistence_id, sequence-number = sequence_number
          created = created, message = message, identifier = identifier, manifest = manifest
          tags = tags, writer-uuid = writer_uuid } }
        tag { table-name = tags, columns {
          ordering-id = ordering_id, tag-value = tag, persistence-id = persistence_id, sequence-nr = sequence_nr } }
        metadata { table-name = journal_metadata, columns {
          persistence-id = persistence_id, sequence-number = sequence_number } }
        snapshot { table-name = snapshot, columns {
          persistence-id = persistence_id, sequence-number = sequence_number, created = created, snapshot = snapshot
          manifest = manifest, serializerId = serializer_id } }
        """);

    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(1);

    public bool HasWriters => Events.Columns.ContainsKey("writer-uuid");

    /// <exception cref="InvalidDataException">A table or a column is missing.</exception>
    public static async Task<SqlTables> Find(SqlDatabase sql, ActorSystem system, SqlCopyOptions options)
    {
        var (config, id) = (system.Settings.Config, options.SqlJournalId);
        var events = (await Find(sql, config, id, "journal", isNeeded: true).ConfigureAwait(false))!;
        return new SqlTables(
            events, await Find(sql, config, id, "tag", !events.Columns.ContainsKey("tags")).ConfigureAwait(false),
            await Find(sql, config, id, "metadata", isNeeded: false).ConfigureAwait(false),
            options.CopiesSnapshots
                ? await Find(sql, config, options.SqlSnapshotStoreId, "snapshot", isNeeded: true).ConfigureAwait(false)
                : null,
            config.GetString($"{id}.tag-separator", ";"));
    }

    /// <summary>The plug-ins create their tables before they answer their first request.</summary>
    public static async Task<SqlTables> FindOrCreate(SqlDatabase sql, ActorSystem system, SqlCopyOptions options)
    {
        try
        {
            return await Find(sql, system, options).ConfigureAwait(false);
        }
        catch (InvalidDataException) when (system.Settings.Config.HasPath($"{options.SqlJournalId}.class"))
        {
            var plugins = Akka.Persistence.Persistence.Instance.Apply(system);
            await plugins.JournalFor(options.SqlJournalId)
                .Ask<object>(asker => new ReplayMessages(0, 0, 0, "-", asker), StartLimit, default)
                .ConfigureAwait(false);
            if (options.CopiesSnapshots)
                await plugins.SnapshotStoreFor(options.SqlSnapshotStoreId)
                    .Ask(new LoadSnapshot("-", SnapshotSelectionCriteria.Latest, 1), StartLimit).ConfigureAwait(false);
            return await Find(sql, system, options).ConfigureAwait(false);
        }
    }

    private static async Task<SqlTable?> Find(SqlDatabase sql, Config config, string plugin, string kind, bool isNeeded)
    {
        var mapping = $"{plugin}." + (config.GetString($"{plugin}.table-compatibility-mode", null)
            ?? config.GetString($"{plugin}.table-mapping", "default"));
        var (schema, name) = (config.GetString($"{mapping}.schema-name", null), NameAt("table-name"));
        var present = await sql.ColumnsOf(schema, name).ConfigureAwait(false);
        if (present.Count == 0)
            return isNeeded ? throw Missing($"table {sql.NameOf(schema, name)}") : null;
        var columns = new Dictionary<string, string>();
        foreach (var (key, _) in Usual.GetConfig($"{kind}.columns").AsEnumerable())
        {
            if (present.TryGetValue(NameAt($"columns.{key}"), out var column))
                columns[key] = column;
            else if (key is not ("tags" or "writer-uuid"))
                throw Missing($"column {NameAt($"columns.{key}")} in the table {name}");
        }

        return new SqlTable(name, sql.NameOf(schema, name), columns);

        string NameAt(string key) => config.GetString($"{mapping}.{kind}.{key}", Usual.GetString($"{kind}.{key}"));

        InvalidDataException Missing(string what) => new(
            $"The database has no {what}. Give the actor system the settings of {plugin}, with their defaults"
            + (kind == "snapshot" ? "; or turn off CopiesSnapshots if there are none." : "."));
    }
}
