using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using SQLitePCL;

namespace Raft.Actors.Storage;

/// <summary>
/// The journal's two tables. They have the names and columns of Akka.Persistence.Sqlite, so that both can read the
/// files. <c>journal_metadata</c> has the highest sequence number of an actor whose events are all deleted.
/// </summary>
internal sealed class EventTable : IDisposable
{
    private const string Section = SqliteJournal.Section;

    // The journal runs its checkpoints between writes. SQLite's own would delay the answer of a write, so it comes only
    // after much larger transactions.
    private const int CheckpointBytes = 4 << 20, MostLogBytes = 12 << 20;

    // A larger transaction writes some pages early. If one changes again, its commit rewrites all frames.
    // SQLite takes a multiple of 256 pages for "off".
    private const int MostUnwrittenBytes = 8_000 << 10;

    private const string Insertion = """
        INSERT INTO {records} (persistence_id, sequence_nr, timestamp, is_deleted, manifest, payload, serializer_id)
        VALUES (?, ?, ?, 0, ?, ?, ?)
        """;

    private const string Create = """
        CREATE TABLE IF NOT EXISTS {records} (
            ordering INTEGER PRIMARY KEY NOT NULL,
            persistence_id VARCHAR(255) NOT NULL,
            sequence_nr INTEGER(8) NOT NULL,
            is_deleted INTEGER(1) NOT NULL,
            manifest VARCHAR(255) NULL,
            timestamp INTEGER NOT NULL,
            payload BLOB NOT NULL,
            tags VARCHAR(2000) NULL,
            serializer_id INTEGER(4),
            UNIQUE (persistence_id, sequence_nr)
        );
        CREATE TABLE IF NOT EXISTS {numbers} (
            persistence_id VARCHAR(255) NOT NULL,
            sequence_nr INTEGER(8) NOT NULL,
            PRIMARY KEY (persistence_id, sequence_nr)
        );
        """;

    private readonly ActorSystem _system;
    private readonly TableNames _names;
    private readonly SqliteConnection _file;
    private readonly int _pageBytes;
    private sqlite3_stmt? _insert;              // ADO.NET would need the payload in an array of its own
    private sqlite3_stmt? _begin, _commit;

    /// <summary>The path of the database, without links.</summary>
    public string File => _file.DataSource;

    /// <summary>Opens the journal's file.</summary>
    /// <param name="system">The actor system that serializes the events.</param>
    /// <param name="config">The settings of the plug-in.</param>
    public EventTable(ActorSystem system, Config config)
    {
        _system = system;
        var names = TableNames.Journal;
        _file = SqliteFile.Open(config, Section, file => file.Run((names = TableNames.OfJournal(file)).In(Create)));
        _file.WarnIfPublic(system.Log);
        _names = names;
        _pageBytes = _file.PageBytes();
        _file.Run($"PRAGMA cache_spill = {MostUnwrittenBytes / _pageBytes}");
        _file.LimitLog(MostLogBytes);
    }

    /// <summary>Whether the transactions since the last checkpoint have filled the write-ahead log.</summary>
    public bool NeedsCheckpoint => (long)WrittenPages(reset: false) * _pageBytes >= CheckpointBytes;

    /// <summary>Starts a transaction. It takes the write lock at once, so that it cannot lack it later.</summary>
    public void Begin() => Step(ref _begin, "BEGIN IMMEDIATE");

    /// <summary>Commits the transaction. When this method returns, the transaction is durable.</summary>
    public void Commit() => CombinedWrites.Commit(_file.Handle!, () => Step(ref _commit, "COMMIT"));

    /// <summary>Adds an event to the transaction.</summary>
    public void Insert(IPersistentRepresentation e)
    {
        if (e.Payload is RaftEvent own && _system.Serialization.FindSerializerFor(own) is RaftSerializer)
        {
            using var record = RaftCodec.EncodeRented(own);
            Insert(e, record.Span, RaftSerializer.SerializerId, RaftCodec.ManifestOf(own));
            return;
        }

        var (bytes, serializerId, manifest) = StoredPayload.Of(e.Payload, _system);
        Insert(e, bytes, serializerId, manifest);
    }

    /// <summary>
    /// Copies the write-ahead log into the database. A failure loses nothing, and the next checkpoint writes the same
    /// pages again. It waits for no reader.
    /// </summary>
    /// <returns>The reason of a failure, or null.</returns>
    public string? Checkpoint()
    {
        var code = raw.sqlite3_wal_checkpoint_v2(_file.Handle, "main", raw.SQLITE_CHECKPOINT_PASSIVE, out _, out _);
        if (code is not (raw.SQLITE_OK or raw.SQLITE_BUSY))
            return raw.sqlite3_errstr(code).utf8_to_string();
        WrittenPages(reset: true);
        return null;
    }

    /// <summary>The highest sequence number that an actor has used, or 0 if there is none.</summary>
    public long Highest(string persistenceId)
    {
        using var command = Prepare(
            """
            SELECT MAX(highest) FROM (
                SELECT MAX(sequence_nr) AS highest FROM {records} WHERE persistence_id = @0
                UNION ALL
                SELECT MAX(sequence_nr) AS highest FROM {numbers} WHERE persistence_id = @0)
            """,
            1);
        return command.With(persistenceId).ExecuteScalar() as long? ?? 0;
    }

    /// <summary>Reads an actor's events in order, one by one, at most <paramref name="max"/>.</summary>
    public IEnumerable<Persistent> Read(string persistenceId, long from, long to, long max)
    {
        using var command = Prepare(
            """
            SELECT sequence_nr, timestamp, manifest, payload, serializer_id FROM {records}
            WHERE persistence_id = @0 AND sequence_nr BETWEEN @1 AND @2
            ORDER BY sequence_nr LIMIT @3
            """,
            4);
        using var rows = command.With(persistenceId, from, to, max).ExecuteReader();
        while (rows.Read())
        {
            yield return new Persistent(
                StoredPayload.Read(rows, 2).ValueIn(_system),
                rows.GetInt64(0),
                persistenceId,
                rows.GetString(2),
                sender: ActorRefs.NoSender,
                timestamp: rows.GetInt64(1));
        }
    }

    /// <summary>Deletes an actor's events up to <paramref name="to"/>, inclusive, in one transaction.</summary>
    public void Delete(string persistenceId, long to)
    {
        var highest = Highest(persistenceId);
        Begin();
        DeleteRows(persistenceId, to);
        if (highest <= to)
            Run("INSERT INTO {numbers} (persistence_id, sequence_nr) VALUES (@0, @1)", persistenceId, highest);
        Commit();
    }

    /// <summary>Deletes an actor's events and its highest number, in one transaction. It then begins with 1.</summary>
    public void Forget(string persistenceId)
    {
        Begin();
        DeleteRows(persistenceId, long.MaxValue);
        Commit();
    }

    /// <summary>Returns some unused space to the file system. Returns whether another step is due.</summary>
    public bool Shrink(bool keepsRoom = true) => _file.Shrink(keepsRoom);

    public void Dispose()
    {
        _begin?.Dispose();
        _commit?.Dispose();
        _insert?.Dispose();
        SqliteFile.Close(_file);
    }

    private void Insert(IPersistentRepresentation e, ReadOnlySpan<byte> payload, int serializerId, string manifest)
    {
        if (_insert is null)
            Check(raw.sqlite3_prepare_v2(_file.Handle, _names.In(Insertion), out _insert));
        Check(raw.sqlite3_bind_text(_insert, 1, e.PersistenceId));
        Check(raw.sqlite3_bind_int64(_insert, 2, e.SequenceNr));
        Check(raw.sqlite3_bind_int64(_insert, 3, DateTime.UtcNow.Ticks));
        Check(raw.sqlite3_bind_text(_insert, 4, manifest));
        Check(raw.sqlite3_bind_blob(_insert, 5, payload));
        Check(raw.sqlite3_bind_int(_insert, 6, serializerId));
        Check(raw.sqlite3_step(_insert));
        Check(raw.sqlite3_reset(_insert));
    }

    private void Step(ref sqlite3_stmt? statement, string sql)
    {
        if (statement is null)
            Check(raw.sqlite3_prepare_v2(_file.Handle, sql, out statement));
        var isLocked = raw.sqlite3_step(statement) is raw.SQLITE_BUSY or raw.SQLITE_LOCKED;
        var code = raw.sqlite3_reset(statement);
        if (isLocked)
            _file.Run(sql);                     // ADO.NET waits for another connection's lock
        else
            Check(code);
    }

    private void DeleteRows(string persistenceId, long to)
    {
        Run("DELETE FROM {records} WHERE persistence_id = @0 AND sequence_nr <= @1", persistenceId, to);
        Run("DELETE FROM {numbers} WHERE persistence_id = @0 AND sequence_nr <= @1", persistenceId, to);
    }

    private int WrittenPages(bool reset)
    {
        const int Written = raw.SQLITE_DBSTATUS_CACHE_WRITE;
        Check(raw.sqlite3_db_status(_file.Handle, Written, out var pages, out _, reset ? 1 : 0));
        return pages;
    }

    private void Check(int code) => SqliteException.ThrowExceptionForRC(code, _file.Handle);

    private SqliteCommand Prepare(string sql, int parameters) => _file.Prepare(_names.In(sql), parameters);

    private void Run(string sql, string persistenceId, long number)
    {
        using var command = Prepare(sql, 2);
        command.With(persistenceId, number).ExecuteNonQuery();
    }
}
