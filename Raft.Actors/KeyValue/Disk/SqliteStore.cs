using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Store.Disk;

/// <summary>A store in a SQLite file. The node reads with one connection, and commits with another.</summary>
internal sealed class SqliteStore : SqliteView, IStoreDisk
{
    // WAL: a reader sees the last commit while the next one is written. FULL: a commit waits until it is on the disk.
    // Commit empties the log itself. fullfsync: macOS writes the cache of its disk only with this setting.
    private const string Settings = "PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA wal_autocheckpoint = 0;";

    // SQLite stores an item of more than a quarter of a page outside of its page, and uses a whole page for the rest.
    private const string Format =
        "PRAGMA page_size = 8192; PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL;";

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
        CREATE TABLE IF NOT EXISTS state (id INTEGER PRIMARY KEY, head BLOB NOT NULL, checksum INTEGER NOT NULL);
        """;

    private const long WriterCacheBytes = 16 << 20;
    private const long LeastUnusedPages = 512;

    private readonly Database _writer;
    private readonly Statement _put;
    private readonly Statement _delete;
    private long _position;

    private SqliteStore(string file, long cacheBytes, Database writer)
        : base(file, cacheBytes, writer.Checksums)
    {
        _writer = writer;
        _put = writer.Prepare(
            """
            INSERT INTO item VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8) ON CONFLICT (key)
            DO UPDATE SET (value, position, term, created, version, lease, checksum) = (?2, ?3, ?4, ?5, ?6, ?7, ?8)
            """);
        _delete = writer.Prepare("DELETE FROM item WHERE key = ?");
        _position = Head?.Position ?? 0;
    }

    /// <summary>Opens a file, and creates it if it does not exist.</summary>
    /// <param name="file">The path.</param>
    /// <param name="cacheBytes">The memory for pages that the node reads.</param>
    /// <param name="isNew">Whether the file is empty.</param>
    public static SqliteStore Open(string file, long cacheBytes, bool isNew = false)
    {
        var writer = new Database(file, WriterCacheBytes, new DatabaseChecksums());
        try
        {
            // The node's thread waits for a new file, which has no state before its first commit.
            if (isNew)
                writer.Run("PRAGMA synchronous = OFF");
            writer.Run(Format);
            writer.Run(Tables);
            writer.Run(Settings);
            writer.Checksums.Begin((int)writer.Number("PRAGMA page_size"));
            return new SqliteStore(file, cacheBytes, writer);
        }
        catch
        {
            writer.Dispose();
            throw;
        }
    }

    public void Load(IEnumerable<StoredItem> items)
    {
        InTransaction(() => Write(items));
        _writer.Checkpoint();
    }

    public void Commit(StoreChanges changes)
    {
        // The last call can have failed after its transaction.
        if (_position != changes.Head.Position)
        {
            InvariantViolation.Unless(
                changes.Since == _position,
                $"the disk has the state at {_position}, and the changes since {changes.Since} do not lead from it");
            InTransaction(() => Write(changes));
        }

        _position = changes.Head.Position;
        if (IsMostlyUnused())
            Shrink();
        else
            _writer.Checkpoint();
    }

    public void Shrink()
    {
        _writer.Run("PRAGMA incremental_vacuum");
        _writer.Checkpoint();
    }

    public override void Dispose()
    {
        base.Dispose();
        _put.Dispose();
        _delete.Dispose();
        _writer.Dispose();
    }

    private void InTransaction(Action write)
    {
        _writer.Run("BEGIN IMMEDIATE");
        try
        {
            write();
            _writer.Run("COMMIT");
        }
        catch
        {
            if (_writer.IsInTransaction)
                _writer.Run("ROLLBACK");
            throw;
        }
    }

    private void Write(StoreChanges changes)
    {
        Write(changes.History);
        Write(changes.Items);
        using (var compact = _writer.Prepare("DELETE FROM history WHERE position < ?"))
            compact.Bind(1, changes.Head.Compacted).Execute();
        using var state = _writer.Prepare("INSERT OR REPLACE INTO state VALUES (1, ?, ?)");
        using var head = new MemoryStream();
        using var writer = new BinaryWriter(head);
        changes.Head.WriteTo(writer);
        WriteRecord(state, 1, head);
    }

    private void Write(IEnumerable<StoredItem> items)
    {
        using var find = _writer.Prepare(SelectByKey);
        foreach (var change in items)
        {
            var item = change.KeepsValue ? change.Over(Find(find, change.Key)) : change;
            if (item.IsDeleted)
            {
                _delete.Bind(1, item.Key).Execute();
                continue;
            }

            _put.Bind(1, item.Key).Bind(2, item.Value.Span).Bind(3, item.Index).Bind(4, item.Term)
                .Bind(5, item.Created).Bind(6, item.Version).Bind(7, item.Lease != 0 ? item.Lease : null)
                .Bind(8, item.Checksum()).Execute();
        }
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
            insert.Bind(1, change.At.Index);
            WriteRecord(insert, 2, bytes);
        }
    }

    private static void WriteRecord(Statement statement, int parameter, MemoryStream bytes)
    {
        var record = bytes.GetBuffer().AsSpan(0, (int)bytes.Length);
        statement.Bind(parameter, record).Bind(parameter + 1, Crc32C.Of(record)).Execute();
    }

    /// <summary>Whether the file has more unused pages than used ones. New data soon needs fewer of them.</summary>
    private bool IsMostlyUnused() => _writer.Number("PRAGMA freelist_count") is > LeastUnusedPages and var unused
        && unused > _writer.Number("PRAGMA page_count") / 2;
}
