using System.Text;
using Raft.Actors.Machines;
using SQLitePCL;

namespace Raft.Host.Migration;

/// <summary>The table <c>_changes</c> of an export: one row for each row that a command has written.</summary>
internal sealed class ChangesTable : IDisposable
{
    public const string Name = "_changes";

    private readonly ExportDatabase _database;
    private readonly sqlite3_stmt _insert;

    public ChangesTable(ExportDatabase database)
    {
        database.Run($"""
            CREATE TABLE {Name} (
              time TEXT, shard INTEGER, position INTEGER, command TEXT, table_name TEXT, key_json TEXT, before TEXT,
              after TEXT, version INTEGER)
            """);
        (_database, _insert) = (database, database.PrepareInsert(Name, 9));
    }

    public long Rows { get; private set; }

    public void Add(int shard, LoggedCommand command)
    {
        foreach (var row in command.Rows)
        {
            BindText(1, command.UtcMs > 0 ? RestorePoint.TextOf(command.UtcMs) : null);
            _database.Check(raw.sqlite3_bind_int(_insert, 2, shard));
            _database.Check(raw.sqlite3_bind_int64(_insert, 3, command.Position));
            BindText(4, command.Name);
            BindText(5, command.After.Of(row.Name)!.Stored.Name);
            Bind(6, row.Key);
            Bind(7, command.Before.JsonOf(row.Name, row.Before));
            Bind(8, command.After.JsonOf(row.Name, row.After));
            _database.Check(raw.sqlite3_bind_int(_insert, 9, command.After.Catalog.CompleteVersion));
            _database.Execute(_insert);
            Rows++;
        }
    }

    /// <summary>Builds the indexes for a row's history, and for a range of time.</summary>
    public void Complete() => _database.Run($"""
        CREATE INDEX "{Name} by key" ON {Name} (table_name, key_json);
        CREATE INDEX "{Name} by time" ON {Name} (time)
        """);

    public void Dispose() => _insert.Dispose();

    private void BindText(int column, string? text)
    {
        if (text is not null)
            Bind(column, Encoding.UTF8.GetBytes(text));
    }

    private void Bind(int column, ReadOnlyMemory<byte>? text)
    {
        if (text is { } known)
            _database.Check(raw.sqlite3_bind_text(_insert, column, known.Span));
    }
}
