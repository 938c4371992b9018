using Raft.Actors.Storage.State;

namespace Raft.Persistence.Machine;

/// <summary>The tables of a journal in a <see cref="StateFile"/>.</summary>
internal sealed class RowFile(StateFile file) : IStateFile
{
    // SQLite empties a reader's cache after each commit, and the system has its own.
    private const long CacheBytes = 8 << 20;

    // STRICT: one flipped bit turns a blob into a text with the same bytes, which no search finds. With it, the check
    // of the pages compares the types too. The tables with large values have row ids, so that no search reads those.
    private static readonly string Tables = string.Concat(Row.Tables.Select(table =>
        $"CREATE TABLE IF NOT EXISTS {table} (number INTEGER, value BLOB NOT NULL, checksum INTEGER NOT NULL, "
        + (HasNames(table)
            ? "name BLOB, PRIMARY KEY (name, number)) STRICT, WITHOUT ROWID;"
            : "PRIMARY KEY (number)) STRICT;")));

    public long Position => file.Position;

    public static StateFolder<RowFile> FolderAt(string folder) =>
        new(folder, "events-", path => StateFile.Open(path, Tables, file => new RowFile(file)));

    public static bool HasNames(RowTable table) => table >= RowTable.Entities;

    /// <summary>The condition for one row, with the parameters of <see cref="BindKey"/>.</summary>
    public static string KeyOf(RowTable table) => HasNames(table) ? "name = ?4 AND number = ?1" : "number = ?1";

    public static Statement BindKey(Statement statement, Row key) =>
        (HasNames(key.Table) ? statement.Bind(4, key.Name.Span) : statement).Bind(1, key.Number);

    /// <summary>A reader that follows the commits.</summary>
    public RowReader OpenReader() => new(file.Writer.Another(CacheBytes));

    /// <summary>A reader that stays at the last commit.</summary>
    public RowReader OpenView() => new(file.Writer.OpenView());

    /// <remarks>SQLite does not know that one table refers to another, so this reads each row too.</remarks>
    public void Verify()
    {
        using var reader = OpenView();
        reader.Database.VerifyPages();
        _ = reader.View().All().LongCount();
    }

    /// <inheritdoc cref="StateFile.Load"/>
    public void Load(IEnumerable<Row> rows) => file.Load(() => Write(rows));

    /// <summary>Writes changes atomically and durably. After a failure the same call can be repeated.</summary>
    public void Commit(long since, long position, JournalHead head, IEnumerable<Row> rows) =>
        file.Commit(since, position, () => Write(rows), writer =>
        {
            writer.Write7BitEncodedInt64(position);
            head.WriteTo(writer);
        });

    public void Shrink() => file.Shrink();

    public void Dispose() => file.Dispose();

    private void Write(IEnumerable<Row> rows)
    {
        var statements = new Statement?[Row.Tables.Count * 2];
        try
        {
            foreach (var row in rows)
            {
                var table = row.Table;
                var write = statements[((int)table * 2) + (row.IsDeleted ? 1 : 0)] ??= file.Writer.Prepare(row.IsDeleted
                    ? $"DELETE FROM {table} WHERE {KeyOf(table)}"
                    : $"INSERT OR REPLACE INTO {table} VALUES (?1, ?2, ?3{(HasNames(table) ? ", ?4" : "")})");
                BindKey(row.IsDeleted ? write : write.Bind(2, row.Value.Span).Bind(3, row.Checksum), row).Execute();
            }
        }
        finally
        {
            foreach (var statement in statements)
                statement?.Dispose();
        }
    }
}
