namespace Raft.Actors.Storage.State;

/// <summary>The tables of rows in a <see cref="StateFile"/>.</summary>
internal sealed class RowFile<THead>(StateFile file) : IStateFile
    where THead : struct, IRowHead<THead>
{
    // SQLite empties a reader's cache after each commit, and the system has its own.
    private const long CacheBytes = 8 << 20;

    // STRICT: one flipped bit turns a blob into a text with the same bytes, which no search finds. With it, the check
    // of the pages compares the types too. The tables with large values have row ids, so that no search reads those.
    private static readonly string Tables = string.Concat(THead.Layout.Tables.Select(table =>
        $"CREATE TABLE IF NOT EXISTS {table} (number INTEGER, value BLOB NOT NULL, checksum INTEGER NOT NULL, "
        + (table.HasNames
            ? "name BLOB, PRIMARY KEY (name, number)) STRICT, WITHOUT ROWID;"
            : "PRIMARY KEY (number)) STRICT;") + LargeValues.SchemaOf(table)));

    private RowSum _correction;                 // of the last transaction, which a repeated commit does not run again

    public long Position => file.Position;

    /// <summary>Whether the last commit since the file was opened had a <see cref="RowWriter.Correction"/>.</summary>
    public bool HasCorrected => _correction != default;

    /// <inheritdoc cref="StateFile.PinnedLogBytes"/>
    public long PinnedLogBytes => file.PinnedLogBytes;

    /// <inheritdoc cref="StateFile.UnusedBytes"/>
    public long UnusedBytes => file.UnusedBytes;

    public static StateFolder<RowFile<THead>> FolderAt(string folder) => new(folder, THead.Layout.FilePrefix, Open);

    public static RowFile<THead> Open(string path) => StateFile.Open(path, Tables, file => new RowFile<THead>(file));

    /// <summary>A reader that follows the commits.</summary>
    public RowReader OpenReader() => new(file.Writer.Another(CacheBytes), THead.Layout);

    /// <summary>A reader that stays at the last commit.</summary>
    public RowReader OpenView() => new(file.Writer.OpenView(), THead.Layout);

    /// <remarks>SQLite does not know that one table refers to another, so this reads each row too.</remarks>
    public void Verify()
    {
        using var reader = OpenView();
        reader.Database.VerifyPages();
        _ = reader.View<THead>().All().LongCount();
    }

    public void VerifyAtStart() => file.VerifyAtStart(Verify);

    /// <inheritdoc cref="StateFile.Load"/>
    public void Load(IEnumerable<Row> rows) => file.Load(() => Write(rows, []));

    /// <summary>Writes changes atomically and durably. After a failure the same call can be repeated.</summary>
    /// <returns>The head that the file has got: see <see cref="RowWriter.Correction"/>.</returns>
    public THead Commit(RowImage<THead> changes, long position)
    {
        var head = changes.Head;
        file.Commit(changes.Since, position, () => _correction = Write(changes.Rows, changes.Erased), writer =>
        {
            writer.Write7BitEncodedInt64(position);
            head.CorrectedBy(_correction).WriteTo(writer);
        });
        return head.CorrectedBy(_correction);
    }

    public void Shrink() => file.Shrink();

    public void EmptyLog() => file.EmptyLog();

    public void Dispose() => file.Dispose();

    /// <summary>Returns the <see cref="RowWriter.Correction"/>.</summary>
    private RowSum Write(IEnumerable<Row> rows, IEnumerable<ErasedRange> erased)
    {
        using var writer = new RowWriter(file.Writer, THead.Layout, OpenReader);
        writer.Write(rows);
        foreach (var range in erased)
            writer.Erase(range);
        return writer.Correction;
    }
}
