using Raft.Actors.Storage.State;

namespace Raft.Actors.Store.Disk;

/// <summary>
/// Reads a store in a SQLite file. Each item has a checksum in the file. The pages have theirs only in memory.
/// </summary>
internal class SqliteView : IStoreView
{
    protected const string SelectByKey = Select + "key = ?";

    private const string Select =
        "SELECT key, value, position, term, created, version, lease, checksum FROM item WHERE ";

    private readonly Database _database;
    private readonly Statement _find;
    private readonly Stack<Statement> _from = [], _below = [], _fromLast = [], _leased = [];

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

    public StoredItem? Find(ReadOnlySpan<byte> key) => Find(_find, key);

    public IEnumerable<StoredItem> From(ReadOnlySpan<byte> key) =>
        Rows(_from, "key >= ? ORDER BY key", key.ToArray());

    public IEnumerable<StoredItem> Below(ReadOnlySpan<byte> key) => key.IsEmpty
        ? Rows(_fromLast, "key >= ? ORDER BY key DESC", [])
        : Rows(_below, "key < ? ORDER BY key DESC", key.ToArray());

    public IEnumerable<StoredItem> WithLease(long lease) => Rows(_leased, "lease = ?", null, lease);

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
        foreach (var statement in (Statement[])[.. _from, .. _below, .. _fromLast, .. _leased])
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

    private IEnumerable<StoredItem> Rows(Stack<Statement> unused, string where, byte[]? key, long number = 0)
    {
        // A read can begin while another one goes on.
        var statement = unused.TryPop(out var free) ? free : _database.Prepare(Select + where);
        try
        {
            _ = key is null ? statement.Bind(1, number) : statement.Bind(1, key);
            while (statement.Step())
                yield return ItemOf(statement);
        }
        finally
        {
            statement.Reset();
            unused.Push(statement);
        }
    }

    private StoredItem ItemOf(Statement row)
    {
        var item = StoredItem.Copy(
            row.Blob(0), row.Blob(1), row.Number(2), row.Number(3), row.Number(4), row.Number(5), row.Number(6));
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
