using System.Globalization;
using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;

namespace Raft.Actors.Storage;

/// <summary>
/// Copies a stopped replica out of a folder that other nodes go on using. The copy is a data folder with only that
/// replica, so the offline tools can read it. No record is decoded, so damaged ones are kept as they are.
/// </summary>
internal static class ReplicaCopy
{
    private const long SpareBytes = 16 << 20;

    /// <summary>The name of a group's copy that is made at this time.</summary>
    public static string NameOf(string group, DateTimeOffset time) =>
        $"{group}-{time.ToString("yyyyMMdd'T'HHmmssfff'Z'", CultureInfo.InvariantCulture)}";

    /// <summary>Makes the copy durable. It gets its name only when it is whole.</summary>
    /// <param name="source">The files of the replica's plug-ins.</param>
    /// <param name="owner">The replica's persistence id.</param>
    /// <param name="plugin">The settings of one of the plug-ins.</param>
    /// <param name="name">The name of the copy.</param>
    /// <returns>The full path of the copy.</returns>
    public static string Make(StoredNodes source, string owner, Config plugin, string name)
    {
        var place = Path.Combine(source.Folder, NearbyFolders.SetAside);
        var (part, whole) = (Path.Combine(place, owner + DurableFile.Unfinished), Path.Combine(place, name));
        DurableFile.MakeFolder(place);
        DurableFile.DeleteFolder(part);
        try
        {
            DurableFile.MakeFolder(part);
            foreach (var database in source.Files)
                Copy(database, owner, plugin, Path.Combine(part, Path.GetFileName(database)));
            DurableFile.MoveFolder(part, whole);
            return whole;
        }
        finally
        {
            // A part that has filled the disk would stop the other nodes.
            DurableFile.DeleteFolder(part);
        }
    }

    /// <summary>Checks that the copy fits on the disk, and leaves room for the nodes that go on.</summary>
    /// <param name="source">The files of the replica's plug-ins.</param>
    /// <param name="owner">The replica's persistence id.</param>
    /// <param name="freeBytes">The free space, or null to ask the disk.</param>
    /// <exception cref="IOException">It does not fit.</exception>
    public static void CheckSpace(StoredNodes source, string owner, long? freeBytes = null)
    {
        var needed = SpareBytes + source.RecordBytesOf(owner) + source.Files
            .SelectMany(database => ReplicaEraser.Places, (database, kind) => Path.Combine($"{database}-{kind}", owner))
            .Where(Directory.Exists)
            .SelectMany(folder => new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories))
            .Sum(file => file.Exists ? file.Length : 0);
        if ((freeBytes ?? new DriveInfo(source.Folder).AvailableFreeSpace) is var free && free < needed)
            throw new IOException(
                $"a copy of the shard needs about {needed >> 20} MiB in {source.Folder}, and {free >> 20} MiB are "
                + "free. Make room first");
    }

    private static void Copy(string database, string owner, Config plugin, string copy)
    {
        using (var target = SqliteFile.Open(plugin, SqliteJournal.Section, _ => { }, file: copy))
            CopyRows(database, owner, target);
        foreach (var kind in ReplicaEraser.Places)
        {
            if (Path.Combine($"{database}-{kind}", owner) is var folder && Directory.Exists(folder))
                DurableFile.CopyFolder(folder, Path.Combine($"{copy}-{kind}", owner));
        }
    }

    private static void CopyRows(string database, string owner, SqliteConnection target)
    {
        using (var attach = target.Prepare("ATTACH @0 AS source", 1))
            attach.With(database).ExecuteNonQuery();
        foreach (var (table, definition) in TablesOf(target))
        {
            target.Run(definition);
            // Without the number of shards, a copy of the first shard would be taken for a set of one.
            using var copy = target.Prepare(
                $"INSERT INTO main.\"{table}\" SELECT * FROM source.\"{table}\" WHERE {RecordTable.IsOfNode} "
                + $"OR persistence_id GLOB '{StoredNode.Prefix}*{StoredNode.CountEnding}'", 1);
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
