using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Actors.Store.Disk;

/// <summary>
/// Reads a store in a SQLite file. Each item has a checksum in the file. The pages have theirs only in memory.
/// </summary>
internal class SqliteView : IStoreView
{
    protected const string SelectByKey = Select + "key = ?";

    private const string Select =
        "SELECT key, value, position, term, created, version, lease, checksum FROM item WHERE ";
    private const long ViewCacheBytes = 4 << 20;

    private readonly string _file;
    private readonly Database _database;
    private readonly Statement _find;
    private readonly Stack<Statement> _from = [], _below = [], _fromLast = [], _leased = [];

    /// <param name="file">The path of the file, which has its tables.</param>
    /// <param name="cacheBytes">The memory for pages of the file.</param>
    /// <param name="checksums">Those of the pages.</param>
    protected SqliteView(string file, long cacheBytes, DatabaseChecksums checksums)
    {
        (_file, _database) = (file, new Database(file, cacheBytes, checksums));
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

    public StoreHead? Head
    {
        get
        {
            using var statement = _database.Prepare("SELECT head, checksum FROM state");
            return statement.Step() ? StoreHead.Read(ReaderOf(Checked(statement), new MemoryStream())) : null;
        }
    }

    public IEnumerable<ItemChange> History
    {
        get
        {
            using var statement = _database.Prepare("SELECT change, checksum FROM history ORDER BY id");
            var bytes = new MemoryStream();
            var reader = ReaderOf([], bytes);
            while (statement.Step())
            {
                Fill(bytes, Checked(statement));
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

    public IStoreView OpenView()
    {
        var view = new SqliteView(_file, ViewCacheBytes, _database.Checksums);
        view._database.Run("BEGIN; SELECT id FROM state");          // the first read takes the view
        return view;
    }

    /// <summary>
    /// Checks what the checksums of the items cannot show: that a search finds each item. It compares the indexes with
    /// the rows, and the number of rows with that of the state. This reads the whole file, so afterwards each page has
    /// its checksum.
    /// </summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public void Verify()
    {
        using (var check = _database.Prepare("PRAGMA integrity_check(1)"))
        {
            if ((check.Step() ? Encoding.UTF8.GetString(check.Blob(0)) : "no result") is not "ok" and var problem)
                throw _database.DamageOf(problem.Split('\n')[^1]);
        }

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

    private ReadOnlySpan<byte> Checked(Statement row)
    {
        var bytes = row.Blob(0);
        // Damage can make both columns null, and the checksum of no bytes is 0.
        return !bytes.IsEmpty && Crc32C.Of(bytes) == row.Number(1)
            ? bytes
            : throw _database.DamageOf("a record has a wrong checksum");
    }

    private static ItemReader ReaderOf(ReadOnlySpan<byte> bytes, MemoryStream stream)
    {
        Fill(stream, bytes);
        return new ItemReader(new BinaryReader(stream));
    }

    private static void Fill(MemoryStream stream, ReadOnlySpan<byte> bytes)
    {
        stream.SetLength(0);
        stream.Write(bytes);
        stream.Position = 0;
    }
}
