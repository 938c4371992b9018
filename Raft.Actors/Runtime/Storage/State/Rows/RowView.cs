namespace Raft.Actors.Storage.State;

/// <summary>A state at one position: its changes in memory, over the rows on the disk.</summary>
/// <param name="Head">The state without the rows.</param>
/// <param name="Recent">The changes since the last capture.</param>
/// <param name="Captured">The changes that are being committed. The disk may have them already.</param>
/// <param name="Disk">The disk, or null before the first commit.</param>
internal readonly record struct RowView<THead>(THead Head, RowLayer Recent, RowLayer? Captured, RowReader? Disk)
    where THead : struct, IRowHead<THead>
{
    public Row? Find(RowTable table, ReadOnlyMemory<byte> name, long number = 0) => Find(Row.Key(table, name, number));

    public Row? Find(Row key) =>
        (Recent.Find(key) ?? Captured?.Find(key) ?? Disk?.Find(key)) is { IsDeleted: false } row && !IsErased(row)
            ? row
            : null;

    /// <summary>The row that another one refers to.</summary>
    /// <exception cref="InvalidDataException">It is missing, so the file is damaged.</exception>
    public Row Get(RowTable table, long number) =>
        Find(table, default, number) ?? throw DamageOf($"row {number} of {table} is missing");

    /// <summary>The rows of a name with numbers in a range, including both ends.</summary>
    public IEnumerable<Row> Range(
        RowTable table, ReadOnlyMemory<byte> name, long least, long most, int direction = Row.Forward) => least > most
        ? []
        : Merged(Row.Key(table, name, direction == Row.Forward ? least : most), direction)
            .TakeWhile(row => row.Number >= least && row.Number <= most && row.Name.Span.SequenceEqual(name.Span))
            .Where(row => !row.IsDeleted);

    /// <summary>The rows of a table from a key on.</summary>
    public IEnumerable<Row> From(Row key) => Merged(key, Row.Forward).Where(row => !row.IsDeleted);

    /// <summary>All rows. After the last one it throws if they are not those that the head counts.</summary>
    public IEnumerable<Row> All()
    {
        var sum = default(RowSum);
        foreach (var table in THead.Layout.Tables)
        {
            foreach (var row in From(Row.Key(table)))
            {
                sum += row.Sum;
                yield return row;
            }
        }

        if (sum != Head.Rows)
            throw DamageOf("its rows are not those that were written");
    }

    /// <summary>The rows of a table from a key on, also the deleted ones.</summary>
    public IEnumerable<Row> Merged(Row key, int direction)
    {
        var (view, rows) = (this, Disk is null
            ? InMemory(key, direction)
            : RowLayer.Over(InMemory(key, direction), Disk.From(key, direction), direction));

        // Erased rows appear as deleted ones. Otherwise a scan that ends before a range would pass all of it.
        return Recent.Erased.IsEmpty && Captured?.Erased.IsEmpty != false
            ? rows
            : rows.Select(row => view.IsErased(row) ? Row.Key(row.Table, row.Name, row.Number) : row);
    }

    /// <summary>The same without the disk and the erased ranges.</summary>
    public IEnumerable<Row> InMemory(Row key, int direction) => Captured is null
        ? Recent.From(key, direction)
        : RowLayer.Over(Recent.From(key, direction), Captured.From(key, direction), direction);

    public InvalidDataException DamageOf(string problem) =>
        Disk?.Database.DamageOf(problem) ?? new InvalidDataException($"The rows in memory are damaged: {problem}");

    private bool IsErased(Row key) => Recent.HasErased(key) || Captured?.HasErased(key) == true;
}
