using Akka.Event;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

// Keeps the SnapshotCopies up to date, and repairs the database with them.
internal sealed partial class SqliteSnapshotStore
{
    private SnapshotCopies? Copies =>
        field ??= SqliteFile.PathOf(_config, Section) is { } file ? new SnapshotCopies(file) : null;

    private static bool IsMark(string owner) => owner.EndsWith(PluginImages.MarkEnding, StringComparison.Ordinal);

    private LoadSnapshotResult Check(CheckLatest request) =>
        Load(new LoadSnapshot(request.Owner, SnapshotSelectionCriteria.Latest, long.MaxValue), row =>
        {
            if (Copy(row))
                Review();
        });

    /// <summary>Copies a node's latest record, or returns false. The request succeeds without the copy.</summary>
    private bool Copy(SnapshotRow row)
    {
        try
        {
            Copies?.Write(row);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Context.GetLogger().Warning(
                "The second copy of the snapshot of {0} was not written. The next snapshot writes it: {1}", row.Owner,
                e.Message);
            Review(outdated: row.Owner);
            return false;
        }

        return true;
    }

    /// <summary>Complete copies stay complete with a new one, so this need not list those of other groups.</summary>
    private void CopySaved(SnapshotRow row)
    {
        if (Copy(row) && (Copies is not { AreComplete: true } || IsShared()))
            Review();
    }

    private bool IsShared() => Texts("SELECT name FROM sqlite_master WHERE type = 'table'").Count > 1;

    /// <summary>
    /// Deletes an outdated copy, and records whether the others are complete. A copy without a row stays: the database
    /// may be lost, which only the node's journal can show.
    /// </summary>
    /// <param name="outdated">The owner of a copy that is not the latest snapshot any more, or null.</param>
    private void Review(string? outdated = null)
    {
        if (Copies is not { } copies)
            return;
        var owners = Texts("SELECT DISTINCT persistence_id FROM {records}").FindAll(owner => !IsMark(owner));
        var isShared = IsShared();
        try
        {
            if (outdated is not null)
                copies.Delete(outdated);
            copies.AreComplete = !isShared && owners.Count > 0 && owners.ToHashSet().SetEquals(copies.Owners);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Context.GetLogger().Warning("The second copies of the snapshots cannot be changed: {0}", e.Message);
        }
    }

    private List<string> Texts(string sql)
    {
        using var command = Prepare(sql, 0);
        using var rows = command.ExecuteReader();
        List<string> texts = [];
        while (rows.Read())
            texts.Add(rows.GetString(0));
        return texts;
    }

    /// <summary>Replaces a damaged row by its copy. Returns false if there is none.</summary>
    private bool Mend(string owner, long sequenceNr, Exception damage)
    {
        var copy = Copies?.Read(owner);
        if (RecoveryOrder.Choose(Loss.Record, _ => copy?.SequenceNr == sequenceNr) != RecoverySource.Copy)
            return false;
        _ = copy!.Payload.ValueIn(Context.System);      // a record of a newer version is not damaged
        Insert(OpenFile, copy);
        Context.GetLogger().Warning(
            "The latest snapshot of {0} was damaged, and is restored from its second copy. Check the disk: {1}", owner,
            damage.Message);
        return true;
    }

    /// <summary>Replaces a damaged database by a new one with the copies. Returns whether that was possible.</summary>
    private bool Rebuild(Exception damage)
    {
        if (damage is not (InvalidDataException or SqliteException) || !SqliteFile.IsDamage(damage)
            || Copies is not { AreComplete: true } copies)
            return false;
        var file = SqliteFile.PathOf(_config, Section)!;
        var aside = Path.Combine(SnapshotCopies.DamagedFolderOf(file), Path.GetFileName(file));
        try
        {
            if (copies.Owners.Select(copies.Read).ToList() is not { Count: > 0 } rows || rows.Contains(null))
                return false;
            DurableFile.MakeFolder(SnapshotCopies.DamagedFolderOf(file));
            foreach (var ending in SqliteFile.Companions.Prepend(""))
            {
                DurableFile.Delete(aside + ending);
                if (File.Exists(file + ending))
                    DurableFile.Copy(file + ending, aside + ending);
            }

            _opened = null;
            Replace(file, [.. rows.OfType<SnapshotRow>(), .. ReadableMarks(file)]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SqliteException)
        {
            Context.GetLogger().Warning("{0} is damaged, and cannot be replaced: {1}", file, e.Message);
            return false;
        }

        Context.GetLogger().Warning(
            "{0} was damaged, and is restored from the second copies of its snapshots. The damaged file is {1}. Check "
            + "the disk", file, aside);
        return true;
    }

    private SaveApart Save(SaveApart request)
    {
        var payload = StoredPayload.Of(request.Record, Context.System);
        Replace(request.File, [new SnapshotRow(request.Owner, 0, DateTime.UtcNow.Ticks, payload)]);
        return request;
    }

    /// <summary>The old file stays until the new one is complete: a missing file would be that of a new node.</summary>
    private void Replace(string file, List<SnapshotRow> rows)
    {
        var next = file + DurableFile.Unfinished;
        SqliteFile.Delete(next);
        DurableFile.Create(next);
        using (var created = SqliteFile.Open(_config, Section, one => one.Run(_names.In(Create)), LogBytes, next))
        {
            created.Run("BEGIN");
            rows.ForEach(row => Insert(created, row));
            created.Run("COMMIT; PRAGMA wal_checkpoint(TRUNCATE)");
        }

        Array.ForEach(SqliteFile.Companions, ending => DurableFile.Delete(file + ending));
        DurableFile.Replace(file, next);
    }

    /// <summary>The high-water marks that a damaged database still has. They change too often for a copy.</summary>
    private List<SnapshotRow> ReadableMarks(string file)
    {
        List<SnapshotRow> marks = [];
        try
        {
            using var damaged = SqliteFile.OpenDamaged(file);
            _names = TableNames.OfSnapshots(damaged);       // the new file gets the same name
            using var command = damaged.Prepare(_names.In($"{Select} NOT INDEXED"), 0);
            using var rows = command.ExecuteReader();
            while (rows.Read())
            {
                if (IsMark(rows.GetString(0)) && RowOf(rows) is var row
                    && row.Payload.ValueIn(Context.System) is HighWaterMark)
                    marks.Add(row);
            }
        }
        catch (Exception e) when (SqliteFile.IsDamage(e))
        {
            // Each node saves a new mark when it starts.
        }

        return marks;
    }

    /// <summary>Loads a node's latest snapshot, and writes its copy if that is missing or damaged.</summary>
    /// <param name="Owner">The persistence id of the node.</param>
    internal sealed record CheckLatest(string Owner);

    /// <summary>Writes another database with one record, which needs no journal. The answer is this message.</summary>
    internal sealed record SaveApart(string File, string Owner, LedgerSnapshot Record);
}
