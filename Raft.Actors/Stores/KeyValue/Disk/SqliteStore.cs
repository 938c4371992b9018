using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Store.Disk;

/// <summary>A store in a SQLite file. The node reads with one connection, and commits with another.</summary>
internal sealed class SqliteStore : SqliteView, IStoreDisk
{
    // The keys have an index of their own. In a table WITHOUT ROWID, as files from before 0.1.0 have, a search reads
    // the whole value of each item that it compares. All statements work with both.
    private const string Tables =
        """
        CREATE TABLE IF NOT EXISTS item (
          key BLOB PRIMARY KEY, value BLOB NOT NULL, position INTEGER NOT NULL, term INTEGER NOT NULL,
          created INTEGER NOT NULL, version INTEGER NOT NULL, lease INTEGER, checksum INTEGER NOT NULL);
        CREATE INDEX IF NOT EXISTS item_lease ON item (lease) WHERE lease IS NOT NULL;
        CREATE TABLE IF NOT EXISTS history (
          id INTEGER PRIMARY KEY, position INTEGER NOT NULL, change BLOB NOT NULL, checksum INTEGER NOT NULL);
        CREATE INDEX IF NOT EXISTS history_position ON history (position);
        """;

    private readonly StateFile _file;
    private readonly Database _writer;
    private readonly Statement _put;
    private readonly Statement _delete;

    private SqliteStore(StateFile file, long cacheBytes)
        : base(file.Writer.Another(cacheBytes))
    {
        (_file, _writer) = (file, file.Writer);
        _put = _writer.Prepare(
            """
            INSERT INTO item VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8) ON CONFLICT (key)
            DO UPDATE SET (value, position, term, created, version, lease, checksum) = (?2, ?3, ?4, ?5, ?6, ?7, ?8)
            """);
        _delete = _writer.Prepare("DELETE FROM item WHERE key = ?");
    }

    public long Position => _file.Position;

    public ulong? ItemsHash
    {
        get
        {
            using var from = _writer.ReadRecord(StateRecords.ItemsHash);
            return from?.ReadInt64() == Position ? from.ReadUInt64() : null;
        }
    }

    /// <summary>Opens a file, and creates it if it does not exist.</summary>
    /// <param name="file">The path.</param>
    /// <param name="cacheBytes">The memory for pages that the node reads.</param>
    public static SqliteStore Open(string file, long cacheBytes) =>
        StateFile.Open(file, Tables, opened => new SqliteStore(opened, cacheBytes));

    public void Load(IEnumerable<StoredItem> items) => _file.Load(() => Write(items));

    public void Commit(StoreChanges changes) =>
        _file.Commit(changes.Since, changes.Head.Position, () => Write(changes), changes.Head.WriteTo);

    public void VerifyAtStart() => _file.VerifyAtStart(() =>
    {
        Verify();
        if (ItemsHash is { } hash && hash != FieldHash.Sum(From([]), item => item.Hash()))
            throw _writer.DamageOf("its items are not those that were written");
    });

    public void Shrink() => _file.Shrink();

    public long UnusedBytes => _file.UnusedBytes;

    public override void Dispose()
    {
        base.Dispose();
        _put.Dispose();
        _delete.Dispose();
        _file.Dispose();
    }

    private void Write(StoreChanges changes)
    {
        Write(changes.History);
        var corrected = Write(changes.Items, changes.ItemsHash is null ? ItemsHash : null);
        if ((changes.ItemsHash ?? corrected) is { } hash)
            _writer.WriteRecord(StateRecords.ItemsHash, to =>
            {
                to.Write(changes.Head.Position);
                to.Write(hash);
            });
        using var compact = _writer.Prepare("DELETE FROM history WHERE position < ?");
        compact.Bind(1, changes.Head.Compacted).Execute();
    }

    /// <summary>Returns the hash afterwards if it gets the one before. That costs a search for each item.</summary>
    private ulong? Write(IEnumerable<StoredItem> items, ulong? hash = null)
    {
        using var find = _writer.Prepare(SelectByKey);
        foreach (var change in items)
        {
            var item = change.KeepsValue ? change.Over(Find(find, change.Key)) : change;
            if (hash is not null)
                hash += (item.IsDeleted ? 0 : item.Hash()) - (Find(find, item.Key)?.Hash() ?? 0);
            if (item.IsDeleted)
            {
                _delete.Bind(1, item.Key).Execute();
                continue;
            }

            _put.Bind(1, item.Key).Bind(2, item.Value.Span).Bind(3, item.Index).Bind(4, item.Term)
                .Bind(5, item.Created).Bind(6, item.Version).Bind(7, item.Lease != 0 ? item.Lease : null)
                .Bind(8, item.Checksum()).Execute();
        }

        return hash;
    }

    private void Write(IEnumerable<ItemChange> history)
    {
        using var insert = _writer.Prepare("INSERT INTO history (position, change, checksum) VALUES (?, ?, ?)");
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (var change in history)
        {
            bytes.SetLength(0);
            change.WriteTo(writer);
            insert.Bind(1, change.At.Index).WriteRecord(2, bytes);
        }
    }
}
