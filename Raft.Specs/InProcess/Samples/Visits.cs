using Microsoft.Data.Sqlite;
using Raft.Actors.Machines;

namespace Shop;

/// <summary>Counts visits of pages. A database has the counts, and the memory only the latest ones.</summary>
public sealed class Visits : IDurableStateMachine
{
    private string _file = "";
    private long _position;                                 // of the last commit
    private Dictionary<string, long> _new = [];
    private Dictionary<string, long> _captured = [];        // in a snapshot, and not in the database yet

    public long Open(string folder, long memoryBytes)
    {
        Directory.CreateDirectory(folder);
        _file = $"Data Source={Path.Combine(folder, "visits.db")};Pooling=False";
        using var file = Connect();
        Run(file, """
            PRAGMA journal_mode = WAL;
            CREATE TABLE IF NOT EXISTS visits (page TEXT PRIMARY KEY, count INTEGER);
            """);
        return _position = CountOf(file, "") ?? 0;          // the row without a page has the position
    }

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var page = System.Text.Encoding.UTF8.GetString(command.Span);
        if (page.Length == 0)
            throw new CommandFailedException("a page needs a name");
        return BitConverter.GetBytes(_new[page] = CountOf(page) + 1);
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        BitConverter.GetBytes(CountOf(System.Text.Encoding.UTF8.GetString(query.Span)));

    public IStateChanges? CaptureChanges(long index)
    {
        (_captured, _new) = (_new, []);
        return new Changes(this, _captured, _position, index);
    }

    public IMachineView OpenView() => new View(Connect());

    public void Restore(Stream image, long index)
    {
        if (index != _position)                             // a restart offers the image that the database has
            Save(Read(image), index, "DELETE FROM visits");
        _new = [];
    }

    public void Resume(Stream changes, long index) => Save(Read(changes), index);

    public void Dispose()
    {
    }

    private long CountOf(string page)
    {
        if (_new.TryGetValue(page, out var count) || _captured.TryGetValue(page, out count))
            return count;
        using var file = Connect();
        return CountOf(file, page) ?? 0;
    }

    private void Save(IEnumerable<KeyValuePair<string, long>> counts, long position, string first = "")
    {
        using var file = Connect();
        using var all = file.BeginTransaction();            // the counts and their position, or nothing
        Run(file, first);
        foreach (var (page, count) in counts.Append(new("", position)))
            Run(file, "INSERT OR REPLACE INTO visits VALUES ($page, $count)", ("$page", page), ("$count", count));
        all.Commit();
        _position = position;
    }

    private SqliteConnection Connect()
    {
        var file = new SqliteConnection(_file);
        file.Open();
        Run(file, "PRAGMA synchronous = FULL");             // a commit is on the disk when it returns
        return file;
    }

    private static long? CountOf(SqliteConnection file, string page) =>
        (long?)Run(file, "SELECT count FROM visits WHERE page = $page", ("$page", page));

    private static object? Run(SqliteConnection file, string sql, params (string Name, object Value)[] values)
    {
        using var command = file.CreateCommand();
        command.CommandText = sql;
        foreach (var (name, value) in values)
            command.Parameters.AddWithValue(name, value);
        return command.ExecuteScalar();
    }

    private static void Write(Stream target, IEnumerable<KeyValuePair<string, long>> counts)
    {
        using var writer = new BinaryWriter(target, System.Text.Encoding.UTF8, leaveOpen: true);
        foreach (var (page, count) in counts.Append(new("", 0)))    // an empty page ends the list
        {
            writer.Write(page);
            writer.Write(count);
        }
    }

    // One row at a time, because the whole image may not fit into memory.
    private static IEnumerable<KeyValuePair<string, long>> Read(Stream source)
    {
        using var reader = new BinaryReader(source, System.Text.Encoding.UTF8, leaveOpen: true);
        while ((reader.ReadString(), reader.ReadInt64()) is (not "" and var page, var count))
            yield return new(page, count);
    }

    private sealed class Changes(Visits visits, Dictionary<string, long> counts, long since, long index)
        : IStateChanges
    {
        public long Since => since;

        public void WriteTo(Stream target) =>
            Write(target, counts.OrderBy(one => one.Key, StringComparer.Ordinal));

        public void Commit()
        {
            visits.Save(counts, index);
            visits._captured = [];
        }

        public void Discard()
        {
            foreach (var (page, count) in counts)
                visits._new.TryAdd(page, count);
            visits._captured = [];
        }
    }

    private sealed class View : IMachineView
    {
        private readonly SqliteConnection _file;

        public View(SqliteConnection file)
        {
            _file = file;
            Run(file, "BEGIN; SELECT count FROM visits LIMIT 1");   // later commits do not change what this one reads
        }

        public void WriteTo(Stream target) => Write(target, Rows());

        public void Dispose() => _file.Dispose();

        // In the order of the pages, so that all nodes write the same bytes.
        private IEnumerable<KeyValuePair<string, long>> Rows()
        {
            using var command = _file.CreateCommand();
            command.CommandText = "SELECT page, count FROM visits WHERE page <> '' ORDER BY page";
            using var row = command.ExecuteReader();
            while (row.Read())
                yield return new(row.GetString(0), row.GetInt64(1));
        }
    }
}
