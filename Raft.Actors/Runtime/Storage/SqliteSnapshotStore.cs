using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// The snapshot plug-in for nodes: one SQLite file. It replaces Akka.Persistence.Sqlite, like
/// <see cref="SqliteJournal"/>, and uses the same table.
/// </summary>
internal sealed partial class SqliteSnapshotStore : ActorBase
{
    private const string Section = "raft.snapshots";

    // Less than the journal has: no client waits for these writes.
    private const int LogBytes = 400 << 10;

    private const string Create = """
        CREATE TABLE IF NOT EXISTS {records} (
            persistence_id VARCHAR(255) NOT NULL,
            sequence_nr INTEGER(8) NOT NULL,
            created_at INTEGER(8) NOT NULL,
            manifest VARCHAR(255) NOT NULL,
            payload BLOB NOT NULL,
            serializer_id INTEGER(4),
            PRIMARY KEY (persistence_id, sequence_nr)
        )
        """;

    private const string Select =
        "SELECT persistence_id, sequence_nr, created_at, manifest, payload, serializer_id FROM {records}";

    private readonly Config _config;
    private readonly SharedMarks _marks = SharedMarks.Of(Context.Self);
    private SqliteConnection? _file;
    private OpenedFile? _opened;
    private TableNames _names = TableNames.Snapshots;

    /// <summary>Creates the store. The first request opens the file.</summary>
    /// <param name="config">The settings of the plug-in, with <c>connection-string</c>.</param>
    public SqliteSnapshotStore(Config config) => _config = config;

    private SqliteConnection OpenFile
    {
        get
        {
            _opened?.Verify();
            if (_file is not null)
                return _file;
            _file = SqliteFile.Open(
                _config, Section, file => file.Run((_names = TableNames.OfSnapshots(file)).In(Create)), LogBytes);
            _file.WarnIfPublic(Context.System.Log);
            _opened = SqliteFile.FullPathOf(_config, Section) is { } path ? new(path) : null;
            Review();
            return _file;
        }
    }

    /// <summary>The database of this plug-in, or null if the settings are for another one or have no file.</summary>
    /// <param name="config">The settings of a snapshot plug-in.</param>
    internal static string? FileOf(Config config)
    {
        if (!config.GetString("class", "").StartsWith(typeof(SqliteSnapshotStore).FullName!, StringComparison.Ordinal))
            return null;
        try
        {
            return SqliteFile.PathOf(config, Section);
        }
        catch (ConfigurationException)
        {
            return null;                        // the first request gets this error
        }
    }

    /// <inheritdoc/>
    protected override bool Receive(object message)
    {
        if (message is SharedMark mark)
        {
            _marks.Add(mark);
            return true;
        }

        SaveMarks();                            // no request passes them: it may read, replace or delete one
        if (message is SharedMarks.MarksDue)
            return true;
        object? answer = message switch
        {
            LoadSnapshot load => Try(() => Load(load), failure => new LoadSnapshotFailed(failure)),
            CheckLatest check => Try(() => Check(check), failure => new LoadSnapshotFailed(failure)),
            SaveSnapshot save => Try(() => Save(save), failure => new SaveSnapshotFailure(save.Metadata, failure)),
            DeleteSnapshot one => Try(() => Delete(one), failure => new DeleteSnapshotFailure(one.Metadata, failure)),
            DeleteSnapshots all => Try(() => Delete(all), failure => new DeleteSnapshotsFailure(all.Criteria, failure)),
            DeleteOthers others => Try(() => Delete(others), failure => new DeleteSnapshotsFailure(null!, failure)),
            SaveApart apart => Try(() => Save(apart), failure => new Status.Failure(failure), mayRebuild: false),
            _ => null,
        };
        if (answer is null)
            return PluginHealth.Answer(
                message, Sender, Self, () => OpenFile.Run(_names.In("SELECT 1 FROM {records} LIMIT 1")));
        Sender.Tell(answer, Self);
        return true;
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        SaveMarks();
        Close();
    }

    private void SaveMarks()
    {
        if (_marks.Take() is not { } marks)
            return;
        var failure = Try(() => Save(marks), broken => broken) as Exception;
        marks.ForEach(mark => mark.Done(failure));
    }

    private List<SharedMark> Save(List<SharedMark> marks)
    {
        OpenFile.Run("BEGIN IMMEDIATE");
        Insert(OpenFile, marks.Select(one => new SnapshotRow(
            one.Owner + PluginImages.MarkEnding, 1, DateTime.UtcNow.Ticks,
            StoredPayload.Of(one.Mark, Context.System))));
        OpenFile.Run("COMMIT");
        return marks;
    }

    private object Try(Func<object> request, Func<Exception, object> failed, bool mayRebuild = true)
    {
        try
        {
            return request();
        }
        catch (Exception failure)
        {
            Close();
            return mayRebuild && Rebuild(failure) ? Try(request, failed, mayRebuild: false) : failed(failure);
        }
    }

    private LoadSnapshotResult Load(LoadSnapshot request, Action<SnapshotRow>? loaded = null, bool mayMend = true)
    {
        var (owner, criteria) = (request.PersistenceId, request.Criteria);
        var upTo = Math.Min(criteria.MaxSequenceNr, request.ToSequenceNr);
        var hasTime = criteria.MaxTimeStamp < DateTime.MaxValue;        // otherwise a damaged time would hide its row
        using var command = Prepare(
            $"""
            {Select} WHERE persistence_id = @0 AND sequence_nr BETWEEN @1 AND @2 AND (NOT @4 OR created_at <= @3)
            ORDER BY sequence_nr DESC LIMIT 1
            """,
            5);
        using var rows = command.With(owner, criteria.MinSequenceNr, upTo, criteria.MaxTimeStamp.Ticks, hasTime)
            .ExecuteReader();
        if (!rows.Read())
            return new LoadSnapshotResult(null, request.ToSequenceNr);
        var sequenceNr = rows.GetInt64(1);
        try
        {
            var row = RowOf(rows);
            var metadata = new SnapshotMetadata(owner, sequenceNr, new DateTime(row.Ticks, DateTimeKind.Utc));
            var found = new SelectedSnapshot(metadata, row.Payload.ValueIn(Context.System));
            rows.Close();
            loaded?.Invoke(row);
            return new LoadSnapshotResult(found, request.ToSequenceNr);
        }
        catch (Exception damage) when (mayMend && damage is not SqliteException && SqliteFile.IsDamage(damage))
        {
            rows.Close();
            if (Mend(owner, sequenceNr, damage))
                return Load(request, loaded, mayMend: false);
            if (!IsMark(owner))
                throw;
            Context.GetLogger().Warning(
                "{0} is damaged, and the node saves a new one. Check the disk: {1}", owner, damage.Message);
            return new LoadSnapshotResult(null, request.ToSequenceNr);
        }
    }

    private static SnapshotRow RowOf(SqliteDataReader row) =>
        new(row.GetString(0), row.GetInt64(1), row.GetInt64(2), StoredPayload.Read(row, 3));

    private SaveSnapshotSuccess Save(SaveSnapshot request)
    {
        var metadata = request.Metadata;
        if (metadata.Timestamp == DateTime.MinValue)
            metadata = new SnapshotMetadata(metadata.PersistenceId, metadata.SequenceNr, DateTime.UtcNow);
        var row = new SnapshotRow(
            metadata.PersistenceId, metadata.SequenceNr, metadata.Timestamp.Ticks,
            StoredPayload.Of(request.Snapshot, Context.System));
        var file = OpenFile;
        if (request.Snapshot is not (LedgerSnapshot or HighWaterMark) && Copies is { } copies)
            copies.AreComplete = false;
        Insert(file, row);
        if (request.Snapshot is LedgerSnapshot)
            CopySaved(row);
        return new SaveSnapshotSuccess(metadata);
    }

    private void Insert(SqliteConnection file, params IEnumerable<SnapshotRow> rows)
    {
        using var command = file.Prepare(
            _names.In(
                """
                INSERT OR REPLACE INTO {records}
                    (persistence_id, sequence_nr, created_at, manifest, payload, serializer_id)
                VALUES (@0, @1, @2, @3, @4, @5)
                """),
            6);
        foreach (var (owner, sequenceNr, ticks, (bytes, serializer, manifest)) in rows)
            command.With(owner, sequenceNr, ticks, manifest, bytes, serializer).ExecuteNonQuery();
    }

    private DeleteSnapshotSuccess Delete(DeleteSnapshot request)
    {
        var metadata = request.Metadata;
        var notAfter = metadata.Timestamp == DateTime.MinValue ? DateTime.MaxValue : metadata.Timestamp;
        Delete(metadata.PersistenceId, metadata.SequenceNr, metadata.SequenceNr, notAfter);
        return new DeleteSnapshotSuccess(metadata);
    }

    private DeleteSnapshotsSuccess Delete(DeleteSnapshots request)
    {
        var criteria = request.Criteria;
        Delete(request.PersistenceId, criteria.MinSequenceNr, criteria.MaxSequenceNr, criteria.MaxTimeStamp);
        return new DeleteSnapshotsSuccess(criteria);
    }

    private DeleteOthers Delete(DeleteOthers request)
    {
        using var command = Prepare(
            "SELECT DISTINCT persistence_id FROM {records} WHERE persistence_id > @0 AND persistence_id < @1", 2);
        var others = new List<string>();
        using (var rows = command.With(request.Prefix, request.Prefix + "~").ExecuteReader())
        {
            while (rows.Read())
                others.Add(rows.GetString(0));
        }

        foreach (var other in others.Except(request.Kept))
            Delete(other, 0, long.MaxValue, DateTime.MaxValue);
        return request;
    }

    private void Delete(string persistenceId, long from, long to, DateTime notAfter)
    {
        using var command = Prepare(
            """
            DELETE FROM {records}
            WHERE persistence_id = @0 AND sequence_nr BETWEEN @1 AND @2 AND created_at <= @3
            """,
            4);
        using var highest = Prepare("SELECT MAX(sequence_nr) FROM {records} WHERE persistence_id = @0", 1);
        var latest = highest.With(persistenceId).ExecuteScalar();
        command.With(persistenceId, from, to, notAfter.Ticks).ExecuteNonQuery();
        if (!Equals(latest, highest.ExecuteScalar()))
            Review(outdated: persistenceId);
        while (OpenFile.Shrink())
        {
            // No client waits for this file.
        }
    }

    private SqliteCommand Prepare(string sql, int parameters) => OpenFile.Prepare(_names.In(sql), parameters);

    private void Close()
    {
        if (_file is not null)
            SqliteFile.Close(_file);
        _file = null;
    }

    /// <summary>
    /// Deletes the snapshots of all actors whose persistence id begins with a text, except some. The answer is this
    /// message.
    /// </summary>
    /// <param name="Prefix">The text. Letters, digits and '-' may follow it.</param>
    /// <param name="Kept">The persistence ids whose snapshots stay.</param>
    internal sealed record DeleteOthers(string Prefix, IReadOnlyList<string> Kept);
}
