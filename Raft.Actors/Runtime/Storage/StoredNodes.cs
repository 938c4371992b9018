using System.Runtime.Serialization;
using System.Text;
using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// Lists the nodes that have data in a folder. It only reads their databases, so the nodes may run meanwhile. A restore
/// has no record until its image is whole, so it keeps a marker file in the folder while it works.
/// </summary>
internal sealed class StoredNodes
{
    private const string MarkerEnding = ".restoring";

    private readonly IReadOnlyList<RecordTable> _tables;        // the snapshots first: they replace the first events

    private StoredNodes(IReadOnlyList<RecordTable> tables) => _tables = tables;

    /// <summary>The full path of the folder.</summary>
    public string Folder => Path.GetDirectoryName(_tables[^1].File)!;

    /// <summary>The full paths of the databases.</summary>
    public IEnumerable<string> Files => _tables.Select(table => table.File).Distinct();

    /// <summary>Whether both plug-ins are ours, so that these files have all of a node's data.</summary>
    public bool IsComplete => _tables.Count == 2;

    /// <summary>The guard of the journal, or null unless <see cref="IsComplete"/>.</summary>
    public JournalGuard? Guard => _tables is [var snapshots, var events] ? new(snapshots, events) : null;

    /// <summary>A folder with the usual files.</summary>
    public static StoredNodes In(string folder) => new(
    [
        RecordTable.OfSnapshots(Path.GetFullPath(Path.Combine(folder, "snapshots.db"))),
        RecordTable.OfEvents(Path.GetFullPath(Path.Combine(folder, "journal.db"))),
    ]);

    /// <summary>
    /// The files of a node's plug-ins. Null if it has other plug-ins than ours, which cannot be listed.
    /// </summary>
    /// <param name="all">The configuration of the node's actor system.</param>
    /// <param name="settings">The node's settings.</param>
    public static StoredNodes? Of(Config all, NodeSettings settings)
    {
        RecordTable?[] tables =
        [
            Table<SqliteSnapshotStore>(settings.SnapshotPluginId, RecordTable.OfSnapshots),
            Table<SqliteJournal>(settings.JournalPluginId, RecordTable.OfEvents),
        ];
        return tables.OfType<RecordTable>().ToList() is [_, ..] ours ? new StoredNodes(ours) : null;

        RecordTable? Table<TPlugin>(string id, Func<string, RecordTable> create) =>
            RecordTable.Of<TPlugin>(all.Section(id), id, create);
    }

    /// <summary>The nodes with data or with an unfinished restore.</summary>
    /// <param name="group">Their group, in any letter case; null for all groups.</param>
    public List<StoredNode> List(string? group = null) =>
        List(group, findsRecoveries: false).FindAll(one => group is null || one.IsOf(group));

    /// <summary>The same for the shards of a set, each with its latest epoch.</summary>
    public List<StoredNode> ListShards(string name) =>
        List(name, findsRecoveries: true).FindAll(one => one.IsShardOf(name));

    /// <summary>
    /// What an empty node has to know: its group's nodes in this folder, and its own data one level off, unless a
    /// running node holds that.
    /// </summary>
    public List<StoredNode> ListAround(string group, NodeId node)
    {
        var id = StoredNode.IdOf(group, node);
        var misplaced =
            from near in NearbyFolders.Of(Folder, node)
            let other = At(near.Path)
            from one in other.List(@group)
            where one.Id == id && !NodeLock.IsHeld(other._tables[^1].File, id)
            select one with { Misplaced = near.Description };
        return [.. List(group), .. misplaced];
    }

    /// <summary>The size of a node's records in the databases.</summary>
    /// <exception cref="SqliteException">A database cannot be read.</exception>
    public long RecordBytesOf(string id) => _tables.Sum(table =>
    {
        using var reader = table.Open();
        return reader?.BytesOf(id) ?? 0;
    });

    /// <summary>Records that a restore begins, before it writes anything else.</summary>
    public void BeginRestore(string id, NodeId node) =>
        DurableFile.Write(MarkerOf(id), Encoding.UTF8.GetBytes(node.Value));

    /// <summary>Records that the restored snapshot is durable.</summary>
    public void EndRestore(string id) => DurableFile.Delete(MarkerOf(id));

    /// <summary>Records that an operator has added the folder's node to a set that existed before.</summary>
    public void MarkJoined(string setId) => DurableFile.Write(JoinMarkerOf(setId), []);

    /// <summary>Whether <see cref="MarkJoined"/> has been called in this folder.</summary>
    public bool HasJoined(string setId) => File.Exists(JoinMarkerOf(setId));

    private static StoredNode? Read(string id, List<RecordTable.Reader> readers, bool findsRecoveries)
    {
        try
        {
            var node = StoredNode.Of(id, readers.SelectMany(reader => reader.Records(id)));
            return node is null || !findsRecoveries ? node : node with
            {
                Epoch = readers.SelectMany(reader => reader.Recoveries(id)).Select(StoredNode.EpochOf)
                    .Prepend(node.Epoch).MaxBy(ClusterConfiguration.RestartsIn),
            };
        }
        catch (SerializationException)
        {
            return new StoredNode(id, null);    // a damaged record, or one of a newer version
        }
    }

    private StoredNodes At(string folder) =>
        new([.. _tables.Select(table => table with { File = Path.Combine(folder, Path.GetFileName(table.File)) })]);

    private List<StoredNode> List(string? prefix, bool findsRecoveries)
    {
        var readers = new List<RecordTable.Reader>();
        try
        {
            readers.AddRange(_tables.Select(table => table.Open()).OfType<RecordTable.Reader>());
            var stored = readers.SelectMany(reader => reader.Ids(prefix)).Distinct().Order(StringComparer.Ordinal)
                .Select(id => Read(id, readers, findsRecoveries)).OfType<StoredNode>().ToList();
            return [.. stored.UnionBy(UnfinishedRestores(), one => one.Id)];
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            return [new StoredNode(e is SqliteException ? e.Message : "no access", null, StoredKind.Unreadable)];
        }
        catch (ConfigurationException)
        {
            return [new StoredNode("several of its tables have data of nodes", null, StoredKind.Unreadable)];
        }
        finally
        {
            readers.ForEach(reader => reader.Dispose());
        }
    }

    private IEnumerable<StoredNode> UnfinishedRestores() =>
        from file in Directory.Exists(Folder) ? Directory.GetFiles(Folder, $"{StoredNode.Prefix}*{MarkerEnding}") : []
        select new StoredNode(
            Path.GetFileNameWithoutExtension(file), File.ReadAllText(file), StoredKind.UnfinishedRestore);

    private string JoinMarkerOf(string setId) => Path.Combine(Folder, setId + ".joined");

    private string MarkerOf(string id) => Path.Combine(Folder, id + MarkerEnding);
}
