using System.Text;
using Raft.Actors.Machines;
using SQLitePCL;

namespace Raft.Host.Migration;

/// <summary>
/// The table <c>_changes</c> of an export: one row for each row that a command has written. That includes the removal
/// of a row that is gone already. The log lacks the key's JSON there, so it comes from the earlier deletion.
/// </summary>
internal sealed class ChangesTable : IDisposable
{
    public const string Name = "_changes";

    /// <summary>A temporary table hides one with its name, so it has a name that no user's table can have.</summary>
    private const string Gone = "\"removed rows\"";

    private readonly ExportDatabase _database;
    private readonly sqlite3_stmt _insert, _noteGone, _insertMissed;

    public ChangesTable(ExportDatabase database)
    {
        database.Run($"""
            CREATE TABLE {Name} (
              time TEXT, shard INTEGER, position INTEGER, command TEXT, table_name TEXT, key_json TEXT, before TEXT,
              after TEXT, version INTEGER);
            CREATE TEMP TABLE {Gone} (shard, name, table_name, key_json, PRIMARY KEY (shard, name)) WITHOUT ROWID
            """);
        (_database, _insert) = (database, database.PrepareInsert(Name, 9));
        _noteGone = database.Prepare($"INSERT OR REPLACE INTO temp.{Gone} VALUES (?1, ?2, ?3, ?4)");
        _insertMissed = database.Prepare($"""
            INSERT INTO {Name} SELECT ?1, shard, ?3, ?4, table_name, key_json, NULL, NULL, ?9
            FROM temp.{Gone} WHERE shard = ?2 AND name = ?5
            """);
    }

    public long Rows { get; private set; }

    public void Add(int shard, LoggedCommand command)
    {
        foreach (var row in command.Rows)
        {
            var table = command.After.Of(row.Name)!.Stored.Name;
            BindCommand(_insert, shard, command);
            BindText(_insert, 5, table);
            Bind(_insert, 6, row.Key);
            Bind(_insert, 7, command.Before.JsonOf(row.Name, row.Before));
            Bind(_insert, 8, command.After.JsonOf(row.Name, row.After));
            _database.Execute(_insert);
            Rows++;
            if (row.After is not null)
                continue;
            _database.Check(raw.sqlite3_bind_int(_noteGone, 1, shard));
            _database.Check(raw.sqlite3_bind_blob(_noteGone, 2, row.Name.Span));
            BindText(_noteGone, 3, table);
            Bind(_noteGone, 4, row.Key);
            _database.Execute(_noteGone);
        }

        foreach (var name in command.MissedRemovals)
        {
            BindCommand(_insertMissed, shard, command);
            _database.Check(raw.sqlite3_bind_blob(_insertMissed, 5, name.Span));
            _database.Execute(_insertMissed);
        }
    }

    /// <summary>Builds the indexes for a row's history, and for a range of time.</summary>
    public void Complete() => _database.Run($"""
        CREATE INDEX "{Name} by key" ON {Name} (table_name, key_json);
        CREATE INDEX "{Name} by time" ON {Name} (time)
        """);

    public void Dispose()
    {
        _insert.Dispose();
        _noteGone.Dispose();
        _insertMissed.Dispose();
    }

    private void BindCommand(sqlite3_stmt to, int shard, LoggedCommand command)
    {
        BindText(to, 1, command.UtcMs > 0 ? RestorePoint.TextOf(command.UtcMs) : null);
        _database.Check(raw.sqlite3_bind_int(to, 2, shard));
        _database.Check(raw.sqlite3_bind_int64(to, 3, command.Position));
        BindText(to, 4, command.Name);
        _database.Check(raw.sqlite3_bind_int(to, 9, command.After.Catalog.CompleteVersion));
    }

    private void BindText(sqlite3_stmt to, int column, string? text)
    {
        if (text is not null)
            Bind(to, column, Encoding.UTF8.GetBytes(text));
    }

    private void Bind(sqlite3_stmt to, int column, ReadOnlyMemory<byte>? text)
    {
        if (text is { } known)
            _database.Check(raw.sqlite3_bind_text(to, column, known.Span));
    }
}
