using Microsoft.Data.Sqlite;

namespace Raft.Actors.Offline;

/// <summary>The nodes that have data in a folder, for an operator who has named another one.</summary>
internal static class StoredNodes
{
    private const int Most = 20;

    /// <summary>Some of their persistence ids; none if the files are not those of the default plug-ins.</summary>
    public static IEnumerable<string> In(string folder) => IdsIn(Path.Combine(folder, "journal.db"), "event_journal")
        .Union(IdsIn(Path.Combine(folder, "snapshots.db"), "snapshot"))
        .Where(id => id.StartsWith("raft-", StringComparison.Ordinal));

    private static List<string> IdsIn(string file, string table)
    {
        var ids = new List<string>();
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = file,
            Mode = SqliteOpenMode.ReadOnly,
            Pooling = false,
        };
        try
        {
            using var connection = new SqliteConnection(settings.ToString());
            connection.Open();
            using var select = connection.CreateCommand();
            select.CommandText = $"SELECT DISTINCT persistence_id FROM {table} LIMIT {Most}";
            using var rows = select.ExecuteReader();
            while (rows.Read())
                ids.Add(rows.GetString(0));
        }
        catch (SqliteException)
        {
            // The file or its table does not exist.
        }

        return ids;
    }
}
