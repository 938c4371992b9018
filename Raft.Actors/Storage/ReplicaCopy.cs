using Akka.Configuration;
using Microsoft.Data.Sqlite;

namespace Raft.Actors.Storage;

/// <summary>
/// Copies a stopped replica out of a folder that other nodes go on using. The copy is a data folder with only that
/// replica, so the offline tools can read it. No record is decoded, so damaged ones are kept as they are.
/// </summary>
internal static class ReplicaCopy
{
    /// <summary>Makes the copy durable. It gets its name only when it is whole.</summary>
    /// <param name="source">The files of the replica's plug-ins.</param>
    /// <param name="owner">The replica's persistence id.</param>
    /// <param name="plugin">The settings of one of the plug-ins.</param>
    /// <param name="name">The name of the copy.</param>
    /// <returns>The full path of the copy.</returns>
    public static string Make(StoredNodes source, string owner, Config plugin, string name)
    {
        var place = Path.Combine(source.Folder, "set-aside");
        var (part, whole) = (Path.Combine(place, owner + DurableFile.Unfinished), Path.Combine(place, name));
        DurableFile.MakeFolder(place);
        DurableFile.DeleteFolder(part);
        DurableFile.MakeFolder(part);
        foreach (var database in source.Files)
        {
            var copy = Path.Combine(part, Path.GetFileName(database));
            using (var target = SqliteFile.Open(plugin, SqliteJournal.Section, "SELECT 1", file: copy))
                CopyRows(database, owner, target);
            foreach (var kind in ReplicaEraser.Places)
            {
                if (Path.Combine($"{database}-{kind}", owner) is var folder && Directory.Exists(folder))
                    DurableFile.CopyFolder(folder, Path.Combine($"{copy}-{kind}", owner));
            }
        }

        DurableFile.MoveFolder(part, whole);
        return whole;
    }

    private static void CopyRows(string database, string owner, SqliteConnection target)
    {
        using (var attach = target.Prepare("ATTACH @0 AS source", 1))
            attach.With(database).ExecuteNonQuery();
        foreach (var (table, definition) in TablesOf(target))
        {
            target.Run(definition);
            // The ids of the replica's mark and of its images continue with a slash, and 0 is the next character.
            using var copy = target.Prepare(
                $"""
                INSERT INTO main."{table}" SELECT * FROM source."{table}"
                WHERE persistence_id = @0 OR (persistence_id > @0 || '/' AND persistence_id < @0 || '0')
                """,
                1);
            copy.With(owner).ExecuteNonQuery();
        }

        target.Run("DETACH source");
    }

    private static List<(string Name, string Definition)> TablesOf(SqliteConnection target)
    {
        using var select = target.Prepare(
            "SELECT name, sql FROM source.sqlite_master WHERE type = 'table' AND instr(sql, 'persistence_id') > 0", 0);
        using var rows = select.ExecuteReader();
        List<(string, string)> tables = [];
        while (rows.Read())
            tables.Add((rows.GetString(0), rows.GetString(1)));
        return tables;
    }
}
