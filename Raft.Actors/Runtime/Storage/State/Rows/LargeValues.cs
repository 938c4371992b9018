namespace Raft.Actors.Storage.State;

/// <summary>
/// Keeps the large values of a table in a second one with row ids, and leaves their rows empty. Without row ids, SQLite
/// gives a row of more than a quarter of a page a further whole page, which can quadruple the file.
/// </summary>
/// <param name="database">A connection. For writes, use one instance for each transaction.</param>
/// <param name="table">The table of the rows.</param>
internal sealed class LargeValues(Database database, RowTable table) : IDisposable
{
    // Pages of 8 KiB keep 2,030 bytes of a row in place (sqlite.org/fileformat2.html, "B-tree Pages").
    private const int MostBytesInPlace = 2000;

    private Statement? _select, _insert, _delete;
    private bool? _hasAny;

    public static string NameOf(RowTable table) => $"Large{table}";

    public static string SchemaOf(RowTable table) => !table.HasLargeValues ? ""
        : $"CREATE TABLE IF NOT EXISTS {NameOf(table)} (number INTEGER, name BLOB, value BLOB NOT NULL, "
            + "UNIQUE (name, number)) STRICT;";

    /// <summary>Returns no bytes if the key has no large value.</summary>
    public byte[] Read(Row key)
    {
        _select ??= database.Prepare($"SELECT value FROM {NameOf(table)} WHERE {table.KeyCondition}");
        try
        {
            return RowReader.BindKey(_select, key).Step() ? _select.Blob(0).ToArray() : [];
        }
        finally
        {
            _select.Reset();
        }
    }

    /// <summary>Stores the value of a row if it is large, and otherwise deletes the one that its key had.</summary>
    public bool TryKeep(Row row)
    {
        if (!row.IsDeleted && row.Name.Length + row.Value.Length > MostBytesInPlace)
        {
            _insert ??= database.Prepare($"INSERT OR REPLACE INTO {NameOf(table)} VALUES (?1, ?4, ?2)");
            RowReader.BindKey(_insert.Bind(2, row.Value.Span), row).Execute();
            _hasAny = true;
            return true;
        }

        if (_hasAny ??= database.Number($"SELECT EXISTS (SELECT 1 FROM {NameOf(table)})") == 1)
        {
            _delete ??= database.Prepare($"DELETE FROM {NameOf(table)} WHERE {table.KeyCondition}");
            RowReader.BindKey(_delete, row).Execute();
        }

        return false;
    }

    public void Dispose()
    {
        _select?.Dispose();
        _insert?.Dispose();
        _delete?.Dispose();
    }
}
