using Raft.Actors.Storage.State;

namespace Raft.Actors.Store.Disk;

/// <summary>
/// Reads a store in a SQLite file. Each item has a checksum in the file. The pages have theirs beside it.
/// </summary>
internal class SqliteView : IStoreView
{
    protected const string SelectByKey = Select + "key = ?";

    private const string Select =
        "SELECT key, value, position, term, created, version, lease, checksum FROM item WHERE ";

    // SQLite knows the length of a value without reading it, but it reaches the later columns only through the value.
    private const string IfSmall = "CASE WHEN length(value) <= 1024 THEN";
    private const string SelectSmall = $"""
        SELECT key, {IfSmall} value END, {IfSmall} position END, {IfSmall} term END, {IfSmall} created END,
            {IfSmall} version END, {IfSmall} lease END, {IfSmall} checksum END, {IfSmall} 0 ELSE length(value) END
        FROM item WHERE
        """;

    private readonly Database _database;
    private readonly Statement _find;
    private readonly Dictionary<string, Stack<Statement>> _unused = [];

    /// <param name="database">A connection to the file, which has its tables. The view owns it.</param>
    protected SqliteView(Database database)
    {
        _database = database;
        try
        {
            _find = _database.Prepare(SelectByKey);
        }
        catch
        {
            _database.Dispose();
            throw;
        }
    }

    public StoreHead? Head => _database.ReadHead() is { } head ? StoreHead.Read(new ItemReader(head)) : null;

    public IEnumerable<ItemChange> History
    {
        get
        {
            using var statement = _database.Prepare("SELECT change, checksum FROM history ORDER BY id");
            var bytes = new MemoryStream();
            var reader = new ItemReader(new BinaryReader(bytes));
            while (statement.Step())
            {
                Fill(bytes, _database.RecordIn(statement));
                yield return ItemChange.Read(reader);
            }
        }
    }

    /// <summary>The rows of items that it has read, and the bytes that it has loaded of them.</summary>
    public (long Rows, long Bytes) Loaded { get; private set; }

    public StoredItem? Find(ReadOnlySpan<byte> key) => Find(_find, key);

    public IEnumerable<StoredItem> From(ReadOnlySpan<byte> key)
    {
        var start = key.ToArray();
        return Rows(Select + "key >= ? ORDER BY key", select => select.Bind(1, start), ItemOf);
    }

    public IEnumerable<StoredItem> Peek(KeyRange keys, bool isBackwards) => Rows(
        (keys.End?.IsEmpty, isBackwards) switch
        {
            (null, _) => $"{SelectSmall} key = ?",
            (true, false) => $"{SelectSmall} key >= ? ORDER BY key",
            (true, true) => $"{SelectSmall} key >= ? ORDER BY key DESC",
            (false, false) => $"{SelectSmall} key >= ? AND key < ? ORDER BY key",
            (false, true) => $"{SelectSmall} key >= ? AND key < ? ORDER BY key DESC",
        },
        select => (keys.End is { IsEmpty: false } end ? select.Bind(2, end.Span) : select).Bind(1, keys.Start.Span),
        SmallItemOf);

    public IEnumerable<StoredItem> WithLease(long lease) =>
        Rows($"{SelectSmall} lease = ?", select => select.Bind(1, lease), SmallItemOf);

    public IStoreView OpenView() => new SqliteView(_database.OpenView());

    /// <inheritdoc cref="IStateFile.Verify"/>
    public void Verify()
    {
        _database.VerifyPages();
        var (found, written) = (_database.Number("SELECT count(*) FROM item"), Head!.Counts.Keys);
        if (found != written)
            throw _database.DamageOf($"it has {found} keys instead of {written}");
    }

    public virtual void Dispose()
    {
        _find.Dispose();
        foreach (var statement in _unused.Values.SelectMany(some => some))
            statement.Dispose();
        _database.Dispose();
    }

    /// <summary>Finds an item with <see cref="SelectByKey"/> of any connection to the file.</summary>
    protected StoredItem? Find(Statement select, ReadOnlySpan<byte> key)
    {
        try
        {
            return select.Bind(1, key).Step() ? ItemOf(select) : null;
        }
        finally
        {
            select.Reset();
        }
    }

    private IEnumerable<StoredItem> Rows(string sql, Action<Statement> bind, Func<Statement, StoredItem> itemOf)
    {
        if (!_unused.TryGetValue(sql, out var unused))
            _unused[sql] = unused = [];
        // A read can begin while another one goes on.
        var statement = unused.TryPop(out var free) ? free : _database.Prepare(sql);
        try
        {
            bind(statement);
            while (statement.Step())
                yield return itemOf(statement);
        }
        finally
        {
            statement.Reset();
            unused.Push(statement);
        }
    }

    private StoredItem SmallItemOf(Statement row)
    {
        if (row.Number(8) is not (> 0 and var length))
            return ItemOf(row);
        var item = StoredItem.Unloaded(row.Blob(0), (int)length, this);
        Loaded = (Loaded.Rows + 1, Loaded.Bytes + item.Key.Length);
        return item;
    }

    private StoredItem ItemOf(Statement row)
    {
        var item = StoredItem.Copy(
            row.Blob(0), row.Blob(1), row.Number(2), row.Number(3), row.Number(4), row.Number(5), row.Number(6));
        Loaded = (Loaded.Rows + 1, Loaded.Bytes + item.DataBytes);
        return item.Checksum() == row.Number(7)
            ? item
            : throw _database.DamageOf("an item has a wrong checksum");
    }

    private static void Fill(MemoryStream stream, ReadOnlySpan<byte> bytes)
    {
        stream.SetLength(0);
        stream.Write(bytes);
        stream.Position = 0;
    }
}
