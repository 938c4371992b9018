using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Storage;

/// <summary>
/// The names of a plug-in's tables in one file. Earlier releases let users choose them, and the file may also have the
/// application's tables. So ours are those that have our columns and rows of nodes; without such rows, they have the
/// usual names. No table is renamed, so that the previous release still finds them by its settings.
/// </summary>
/// <param name="Records">The table of the events or of the snapshots.</param>
/// <param name="Numbers">For a journal, the table with the highest number of each actor that has no events.</param>
internal sealed record TableNames(string Records, string? Numbers = null)
{
    public static readonly TableNames Journal = new("event_journal", "journal_metadata"), Snapshots = new("snapshot");

    private static readonly string[] NumberColumns = ["persistence_id", "sequence_nr"];
    private static readonly string[] RecordColumns = [.. NumberColumns, "manifest", "payload", "serializer_id"];

    /// <summary>Finds the tables of a journal.</summary>
    /// <exception cref="ConfigurationException">The file is ambiguous.</exception>
    public static TableNames OfJournal(SqliteConnection file)
    {
        var all = TablesOf(file);
        var (events, numbers) = (all.FindAll(one => one.HasRecords("is_deleted")), all.FindAll(one => one.HasNumbers));
        if (AreUsual(events, Journal.Records) && AreUsual(numbers, Journal.Numbers!))
            return Journal;
        var (usedEvents, usedNumbers) = (Used(file, events), Used(file, numbers));
        // Usually only one of the two has rows. A plug-in creates them together, with the events first.
        usedEvents ??= events.FindLast(one => one.Order < usedNumbers?.Order);
        usedNumbers ??= numbers.Find(one => one.Order == usedEvents?.Order + 1)
            ?? (numbers is [var only] && usedEvents is not null ? only : null);
        return new(usedEvents?.Name ?? Journal.Records, usedNumbers?.Name ?? Journal.Numbers);
    }

    /// <summary>Finds the table of a snapshot store.</summary>
    /// <exception cref="ConfigurationException">The file is ambiguous.</exception>
    public static TableNames OfSnapshots(SqliteConnection file) =>
        TablesOf(file).FindAll(one => one.HasRecords("created_at")) is var found
        && !AreUsual(found, Snapshots.Records) && Used(file, found) is { } used
            ? new(used.Name)
            : Snapshots;

    /// <summary>A table's name as SQL needs it.</summary>
    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Puts the names into a statement, in the place of <c>{records}</c> and <c>{numbers}</c>.</summary>
    public string In(string sql) => sql
        .Replace("{records}", Quote(Records), StringComparison.Ordinal)
        .Replace("{numbers}", Quote(Numbers ?? ""), StringComparison.Ordinal);

    private static bool AreUsual(List<Table> tables, string usual) => tables.TrueForAll(one => one.Name == usual);

    /// <summary>The only one of these tables that has rows of nodes, or null.</summary>
    private static Table? Used(SqliteConnection file, List<Table> tables)
    {
        const string OfNodes = $"persistence_id GLOB '{StoredNode.Prefix}*'";
        var used = tables.FindAll(table =>
        {
            var isOurs = table.HasNumbers ? "" : $" AND serializer_id = {RaftSerializer.SerializerId}";
            using var any = file.Prepare($"SELECT 1 FROM {Quote(table.Name)} WHERE {OfNodes}{isOurs} LIMIT 1", 0);
            return any.ExecuteScalar() is not null;
        });
        return used.Count <= 1 ? used.FirstOrDefault() : throw new ConfigurationException(
            $"{file.DataSource} has data of nodes in the tables {string.Join(" and ", used.Select(one => one.Name))}, "
            + "and only one of them can be right. This happens after a start without a former table-name setting. "
            + "Copy the data folder, and then run this with sqlite3 for each wrong table: "
            + $"DELETE FROM WRONG_TABLE WHERE {OfNodes}. See \"Tables with other names\" in data-folder.md");
    }

    /// <summary>The tables of Akka.Persistence, in the order of their creation.</summary>
    private static List<Table> TablesOf(SqliteConnection file)
    {
        using var select = file.Prepare(
            """
            SELECT name, (SELECT group_concat(lower(name)) FROM pragma_table_info(t.name)) FROM sqlite_master t
            WHERE type = 'table' AND rootpage > 0 AND sql LIKE '%persistence_id%' ORDER BY rowid
            """,
            0);
        using var rows = select.ExecuteReader();
        List<Table> tables = [];
        while (rows.Read())
            tables.Add(new(rows.GetString(0), tables.Count, [.. $"{rows.GetValue(1)}".Split(',')]));
        return tables;
    }

    private sealed record Table(string Name, int Order, HashSet<string> Columns)
    {
        public bool HasNumbers => Columns.SetEquals(NumberColumns);

        public bool HasRecords(string ownColumn) => Columns.Contains(ownColumn) && Columns.IsSupersetOf(RecordColumns);
    }
}
