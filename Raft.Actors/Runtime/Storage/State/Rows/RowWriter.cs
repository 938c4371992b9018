namespace Raft.Actors.Storage.State;

/// <summary>
/// Writes rows in one transaction. For a row that knows its <see cref="Row.Former"/>, the statement that writes it also
/// checks what it replaces, so that costs no further search. New rows share a statement, because SQLite then keeps its
/// cursor and need not search from the root for each.
/// </summary>
/// <param name="database">The connection that writes.</param>
/// <param name="layout">The tables of its file.</param>
/// <param name="openReader">Opens another connection, which sees the rows before the transaction.</param>
internal sealed class RowWriter(Database database, RowLayout layout, Func<RowReader> openReader) : IDisposable
{
    private const int Kinds = (int)Change.PutSeveralNew + 1, FormerChecksum = 5, Columns = 4, SeveralRows = 32;

    private readonly Statement?[] _statements = new Statement?[layout.Tables.Count * Kinds];
    private readonly List<LargeValues> _large = [.. layout.Tables.Select(table => new LargeValues(database, table))];
    private readonly List<Row> _new = [];       // of one table, which wait for their statement
    private RowReader? _before;

    private enum Change
    {
        Put,
        Delete,
        PutNew,
        PutKnown,
        DeleteKnown,
        PutSeveralNew,
    }

    /// <summary>
    /// What the sum of the rows needs because the file had other rows than the leader. With it, the sum is the same as
    /// if this node had read them. So it fits the rows if the leader was wrong, and does not if this node was.
    /// </summary>
    public RowSum Correction { get; private set; }

    /// <summary>Writes rows with different keys.</summary>
    public void Write(IEnumerable<Row> rows)
    {
        foreach (var row in rows)
        {
            if (row.Table.HasLargeValues && _large[row.Table.Number].TryKeep(row))
                Write(row, []);
            else if (row is { IsDeleted: false, Former.IsAbsent: true, Table.HasNames: true })
                AddNew(row);
            else
                Write(row, row.Value.Span);
        }

        WriteRest();
    }

    /// <summary>Deletes a range, and compares the sum of its rows with that of the leader.</summary>
    public void Erase(ErasedRange range)
    {
        var (table, found) = (range.Table, default(RowSum));
        using (var rows = InRange($"SELECT length(name) + length(value), number, checksum FROM {table}", range))
        {
            while (rows.Step())
                found += Row.SumOf(rows.Number(0), rows.Number(1), (uint)rows.Number(2));
        }

        Delete(table.Name, range);
        if (table.HasLargeValues)
        {
            using (var large = InRange($"SELECT sum(length(value)) FROM {LargeValues.NameOf(table)}", range))
                found += new RowSum(large.Step() ? large.Number(0) : 0, 0);
            Delete(LargeValues.NameOf(table), range);
        }

        Correction += range.Sum - found;
    }

    public void Dispose()
    {
        foreach (var statement in _statements)
            statement?.Dispose();
        _large.ForEach(values => values.Dispose());
        _before?.Dispose();
    }

    private static string SqlOf(Change change, RowTable table)
    {
        var values = $"INTO {table} VALUES (?1, ?2, ?3{(table.HasNames ? ", ?4" : "")})";
        var known = $"WHERE {table.KeyCondition} AND checksum = ?{FormerChecksum}";
        return change switch
        {
            Change.Put => $"INSERT OR REPLACE {values}",
            Change.Delete => $"DELETE FROM {table} WHERE {table.KeyCondition}",
            Change.PutNew => $"INSERT OR IGNORE {values}",
            Change.PutKnown => $"UPDATE OR IGNORE {table} SET value = ?2, checksum = ?3 {known}",
            Change.PutSeveralNew => $"INSERT OR IGNORE INTO {table} VALUES "
                + string.Join(", ", Enumerable.Repeat("(?, ?, ?, ?)", SeveralRows)),
            _ => $"DELETE FROM {table} {known}",
        };
    }

    private Statement InRange(string sql, ErasedRange range) =>
        database.Prepare($"{sql} WHERE name >= ?1 AND name < ?2").Bind(1, range.Low.Span).Bind(2, range.High.Span);

    private void Delete(string table, ErasedRange range)
    {
        using var delete = InRange($"DELETE FROM {table}", range);
        delete.Execute();
    }

    private void Write(Row row, ReadOnlySpan<byte> value)
    {
        if (row.Former.IsKnown)
        {
            var change = row.IsDeleted ? Change.DeleteKnown : row.Former.IsAbsent ? Change.PutNew : Change.PutKnown;
            Run(change, row, value);
            if (database.ChangedRows == 1)
                return;
            Correction += row.Former.SumAt(row) - ((_before ??= openReader()).Find(row)?.Sum ?? default);
        }

        Run(row.IsDeleted ? Change.Delete : Change.Put, row, value);
    }

    private void AddNew(Row added)
    {
        if (_new is [var first, ..] && first.Table.Number != added.Table.Number)
            WriteRest();
        _new.Add(added);
        if (_new.Count < SeveralRows)
            return;
        var (insert, at) = (StatementOf(Change.PutSeveralNew, added.Table), 0);
        foreach (var row in _new)
        {
            insert.Bind(at + 1, row.Number).Bind(at + 2, row.Value.Span).Bind(at + 3, row.Checksum)
                .Bind(at + 4, row.Name.Span);
            at += Columns;
        }

        insert.Execute();

        // If a key was taken, each row is written again, and so compared with what the file had.
        if (database.ChangedRows == SeveralRows)
            _new.Clear();
        WriteRest();
    }

    private void WriteRest()
    {
        foreach (var row in _new)
            Write(row, row.Value.Span);
        _new.Clear();
    }

    private Statement StatementOf(Change change, RowTable table) =>
        _statements[(table.Number * Kinds) + (int)change] ??= database.Prepare(SqlOf(change, table));

    private void Run(Change change, Row row, ReadOnlySpan<byte> value)
    {
        var write = StatementOf(change, row.Table);
        if (!row.IsDeleted)
            write.Bind(2, value).Bind(3, row.Checksum);
        if (change is Change.PutKnown or Change.DeleteKnown)
            write.Bind(FormerChecksum, row.Former.Checksum);
        RowReader.BindKey(write, row).Execute();
    }
}
