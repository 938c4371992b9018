using Microsoft.Data.Sqlite;

namespace Raft.Host.Migration;

/// <summary>
/// The place of each key's latest record in a snapshot of etcd. The snapshot has its records in the order of their
/// revisions, and an image needs the order of the keys. They are sorted in a temporary database of SQLite, which goes
/// to a file in the temporary folder when it is larger than its cache. It has no values.
/// </summary>
internal sealed class LatestRecords : IDisposable
{
    private readonly SqliteConnection _database = new("Data Source=;Pooling=False");
    private readonly SqliteCommand _set, _remove;

    public LatestRecords()
    {
        _database.Open();
        using var create = _database.CreateCommand();
        create.CommandText = """
            PRAGMA temp_store = FILE; PRAGMA cache_size = -32768; PRAGMA journal_mode = OFF;
            CREATE TABLE latest (key BLOB PRIMARY KEY, at INTEGER, bytes INTEGER, value INTEGER, lease INTEGER)
                WITHOUT ROWID;
            BEGIN
            """;
        create.ExecuteNonQuery();
        (_set, _remove) = (_database.CreateCommand(), _database.CreateCommand());
        _set.CommandText = "INSERT OR REPLACE INTO latest VALUES ($key, $at, $bytes, $value, $lease)";
        _remove.CommandText = "DELETE FROM latest WHERE key = $key";
    }

    /// <summary>Sets the latest record of a key.</summary>
    /// <exception cref="IOException">The temporary folder has no room.</exception>
    public void Set(Record record) => Run(
        _set, ("$key", record.Key), ("$at", record.At), ("$bytes", record.Bytes), ("$value", record.ValueBytes),
        ("$lease", record.Lease));

    /// <summary>Removes a key.</summary>
    /// <exception cref="IOException">The temporary folder has no room.</exception>
    public void Remove(byte[] key) => Run(_remove, ("$key", key));

    /// <summary>The records in the order of their keys.</summary>
    public IEnumerable<Record> InOrder()
    {
        using var select = _database.CreateCommand();
        select.CommandText = "SELECT key, at, bytes, value, lease FROM latest ORDER BY key";
        using var rows = Guarded(select.ExecuteReader);
        while (Guarded(rows.Read))
            yield return new Record(
                rows.GetFieldValue<byte[]>(0), rows.GetInt64(1), rows.GetInt32(2), rows.GetInt32(3), rows.GetInt64(4));
    }

    public void Dispose()
    {
        _set.Dispose();
        _remove.Dispose();
        _database.Dispose();
    }

    private static void Run(SqliteCommand command, params ReadOnlySpan<(string Name, object Value)> values)
    {
        command.Parameters.Clear();
        foreach (var (name, value) in values)
            command.Parameters.AddWithValue(name, value);
        Guarded(command.ExecuteNonQuery);
    }

    private static T Guarded<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (SqliteException failed)
        {
            throw new IOException(
                $"the keys cannot be sorted in the temporary folder; set TMPDIR to one with room: {failed.Message}",
                failed);
        }
    }

    /// <summary>A key, the place and size of its record, the size of its value, and its lease or 0.</summary>
    public readonly record struct Record(byte[] Key, long At, int Bytes, int ValueBytes, long Lease);
}
