using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Storage;

/// <summary>The table of the journal or of the snapshots, for a look at its nodes without the plug-in.</summary>
/// <param name="File">The full path of the database.</param>
/// <param name="FindNames">Finds the table in the open database.</param>
/// <param name="Selection">The end of the query for the records of one node that can show its history.</param>
internal sealed record RecordTable(string File, Func<SqliteConnection, TableNames> FindNames, string Selection)
{
    /// <summary>
    /// Selects all rows of the node <c>@0</c>. The ids of its mark and of its images continue with a slash, and 0 is
    /// the next character.
    /// </summary>
    public const string IsOfNode = "persistence_id = @0 OR (persistence_id > @0 || '/' AND persistence_id < @0 || '0')";

    private const int BusySeconds = 5;

    public static RecordTable OfEvents(string file) =>
        new(file, TableNames.OfJournal, "manifest IN ('NF', 'EA') ORDER BY sequence_nr");

    public static RecordTable OfSnapshots(string file) =>
        new(file, TableNames.OfSnapshots, "manifest = 'LS' ORDER BY sequence_nr DESC LIMIT 1");

    /// <summary>The table of a plug-in, or null unless it has the given class and a file.</summary>
    /// <exception cref="ConfigurationException">Its connection string is missing or not valid.</exception>
    public static RecordTable? Of<TPlugin>(Config? plugin, string id, Func<string, RecordTable> create) =>
        plugin?.GetString("class", "")?.StartsWith(typeof(TPlugin).FullName!, StringComparison.Ordinal) == true
        && SqliteFile.FullPathOf(plugin, id) is { } file
            ? create(file)
            : null;

    /// <summary>Opens the table for reading. Returns null if it, or its file, does not exist.</summary>
    /// <exception cref="SqliteException">The file cannot be read.</exception>
    /// <exception cref="ConfigurationException">The file is ambiguous.</exception>
    public Reader? Open()
    {
        if (!OpenedFile.Exists(File) || RollbackJournal.IsOfNewDatabase(File))
            return null;
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = Source(),
            Mode = SqliteOpenMode.ReadOnly,
            Pooling = false,
            DefaultTimeout = BusySeconds,
        };
        var reader = new Reader(this, new SqliteConnection(settings.ToString()));
        try
        {
            if (reader.Open())
                return reader;
        }
        catch
        {
            reader.Dispose();
            throw;
        }

        reader.Dispose();
        return null;
    }

    /// <summary>
    /// A database without a write-ahead log is closed. Unless it is opened as immutable, SQLite creates that log even
    /// for a reader, and leaves it behind.
    /// </summary>
    private string Source()
    {
        var file = SqliteFile.TargetOf(File) ?? File;
        if (System.IO.File.Exists(file + "-wal"))
            return file;
        var path = string.Join('/', file.Split(Path.DirectorySeparatorChar).Select(Uri.EscapeDataString));
        return $"file:///{path.TrimStart('/').Replace("%3A", ":", StringComparison.Ordinal)}?immutable=1";
    }

    /// <summary>An open table.</summary>
    public sealed class Reader(RecordTable table, SqliteConnection connection) : IDisposable
    {
        private TableNames _names = null!;

        /// <summary>The name of the table.</summary>
        public string Name => _names.Records;

        private string Quoted => TableNames.Quote(Name);

        /// <summary>Opens the connection. Returns whether the table exists.</summary>
        public bool Open()
        {
            connection.Open();
            _names = table.FindNames(connection);
            return HasTable(Name);
        }

        /// <summary>
        /// The ids of the nodes that begin like those of a group, in any letter case. A thousand shards may share the
        /// file, so this follows the index letter by letter, and reads no other id.
        /// </summary>
        /// <param name="group">The group, or null for all.</param>
        public List<string> Ids(string? group)
        {
            using var next = connection.Prepare(
                $"SELECT MIN(persistence_id) FROM {Quoted} WHERE persistence_id > @0", 1);
            List<string> starts = [StoredNode.Prefix], ids = [];
            foreach (var letter in group is null ? "" : $"{group}-")
            {
                char[] cases = [char.ToUpperInvariant(letter), char.ToLowerInvariant(letter)];
                starts = [.. starts.SelectMany(start => cases.Distinct().Select(one => start + one))];
                starts.RemoveAll(start => Next(start, start) is null);
            }

            foreach (var start in starts)
            {
                for (var id = Next(start, start); id is not null; id = Next(start, id))
                    ids.Add(id);
            }

            // The others are a node's mark and the parts of its images.
            return ids.FindAll(id => !id.Contains('/', StringComparison.Ordinal));

            string? Next(string start, string after) =>
                next.With(after).ExecuteScalar() is string id && id.StartsWith(start, StringComparison.Ordinal)
                    ? id
                    : null;
        }

        /// <summary>The records of a node. They are read only as far as the caller goes.</summary>
        public IEnumerable<RaftEvent> Records(string id) => Select<RaftEvent>(id, table.Selection);

        /// <summary>The changes of a node's members that an operator has forced.</summary>
        public IEnumerable<RaftEvent> Recoveries(string id) => Select<RaftEvent>(id, "manifest = 'RF'");

        /// <summary>The stamp of a journal.</summary>
        public JournalStamp Stamp() => connection.StampOf();

        /// <summary>The mark of a node, or null.</summary>
        public HighWaterMark? MarkOf(string id) =>
            Select<HighWaterMark>(id + PluginImages.MarkEnding, "manifest = 'HW'").FirstOrDefault();

        /// <summary>The number of a node's last event that this table has had or covers, or 0.</summary>
        public long HighestNumberOf(string id) => Math.Max(
            HighestIn(Name, id), _names.Numbers is { } other && HasTable(other) ? HighestIn(other, id) : 0);

        /// <summary>Whether any node has a record, even if it is only a mark.</summary>
        public bool HasNodes()
        {
            using var any = connection.Prepare($"SELECT 1 FROM {Quoted} WHERE persistence_id GLOB @0", 1);
            return any.With($"{StoredNode.Prefix}*").ExecuteScalar() is not null;
        }

        /// <summary>The size of all records of a node.</summary>
        public long BytesOf(string id)
        {
            using var sum = connection.Prepare(
                $"SELECT IFNULL(SUM(LENGTH(payload)), 0) FROM {Quoted} WHERE {IsOfNode}", 1);
            return (long)sum.With(id).ExecuteScalar()!;
        }

        public void Dispose() => connection.Dispose();

        private bool HasTable(string name)
        {
            using var exists = connection.Prepare("SELECT 1 FROM sqlite_master WHERE name = @0 COLLATE NOCASE", 1);
            return exists.With(name).ExecuteScalar() is not null;
        }

        private long HighestIn(string name, string id)
        {
            using var max = connection.Prepare(
                $"SELECT MAX(sequence_nr) FROM {TableNames.Quote(name)} WHERE persistence_id = @0", 1);
            return max.With(id).ExecuteScalar() as long? ?? 0;
        }

        private IEnumerable<T> Select<T>(string id, string selection)
        {
            using var select = connection.Prepare(
                $"SELECT manifest, payload FROM {Quoted} WHERE persistence_id = @0 AND {selection}", 1);
            using var rows = select.With(id).ExecuteReader();
            while (rows.Read())
                yield return (T)RaftCodec.Decode(rows.GetString(0), rows.GetFieldValue<byte[]>(1));
        }
    }
}
