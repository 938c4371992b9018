using System.Data.Common;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Persistence.Machine;
using static Raft.Persistence.Machine.JournalOperation;

namespace Raft.Persistence;

/// <summary>
/// Copies a journal from and to the tables of Akka.Persistence.Sql, in SQLite or PostgreSQL: events with their tags and
/// offsets, all snapshots, and the highest sequence numbers. It copies bytes, so it needs no types of the application.
/// Stop all persistent actors first. At the end it reads both sides again, and compares them.
/// </summary>
public static class SqlCopy
{
    /// <summary>
    /// Copies a database into an empty journal. The journal serves no actor and no query until the comparison has
    /// succeeded. After an interruption, call this again: it continues.
    /// </summary>
    /// <param name="system">An actor system with the journal, as a node or as a client.</param>
    /// <param name="database">A <c>SqliteConnection</c> or an <c>NpgsqlConnection</c>. It is only read.</param>
    /// <param name="progress">Gets the counts about once a second, or null.</param>
    /// <param name="options">The plug-ins, or null for the usual ones.</param>
    /// <param name="cancel">Interrupts the copy.</param>
    /// <exception cref="RaftConfigException">A plug-in or an event adapter is still set for the database.</exception>
    /// <exception cref="RaftJournalException">The journal is not empty or not available.</exception>
    /// <exception cref="InvalidDataException">A table is missing, a row does not fit, or the sides differ.</exception>
    /// <exception cref="NotSupportedException">The database is neither SQLite nor PostgreSQL.</exception>
    public static async Task<SqlCopyReport> Import(
        ActorSystem system, DbConnection database, Action<SqlCopyReport>? progress = null,
        SqlCopyOptions? options = null, CancellationToken cancel = default)
    {
        options ??= new SqlCopyOptions();
        LeftOnSql.Refuse(system, options);
        var sql = await SqlDatabase.Open(database, cancel).ConfigureAwait(false);
        var source = new SqlContent(sql, await SqlTables.Find(sql, system, options).ConfigureAwait(false), true);
        var client = RaftPersistence.Get(system, options.JournalId).Journal;
        var target = new RaftContent(client, options.CopiesSnapshots, cancel);
        var copied = (await client.Run(new BeginImport()).ConfigureAwait(false)).Number;
        var tally = new CopyTally(SqlCopyStage.Copying, progress);
        var events = SerializerCheck.Of(system, options.JournalId, tally.Events(source, copied));
        await target.Write(events).ConfigureAwait(false);
        await target.Write(tally.Entities(source)).ConfigureAwait(false);
        var snapshots = SerializerCheck.Of(system, options.JournalId, tally.Snapshots(source));
        await target.Write(snapshots).ConfigureAwait(false);
        var report = await CopyTally.Compare(
            source, target, hasWriters: true, progress,
            "The journal stays closed. Stop all writers of the database, and import again; if they have deleted "
            + "anything, into empty data folders").ConfigureAwait(false);
        await client.Run(new EndImport(await source.LastOffset().ConfigureAwait(false))).ConfigureAwait(false);
        if (report.Tags > 0)
            LeftOnSql.WarnWithoutAdapters(system, options);
        progress?.Invoke(report);
        return report;
    }

    /// <summary>
    /// Copies the journal into empty tables, in one transaction that is committed after the comparison. If the tables
    /// are missing and the actor system has the settings of Akka.Persistence.Sql, that plug-in creates them.
    /// </summary>
    /// <param name="system">An actor system with the journal, as a node or as a client.</param>
    /// <param name="database">A <c>SqliteConnection</c> or an <c>NpgsqlConnection</c>.</param>
    /// <param name="progress">Gets the counts about once a second, or null.</param>
    /// <param name="options">The plug-ins, or null for the usual ones.</param>
    /// <param name="cancel">Interrupts the copy. The tables stay empty.</param>
    /// <exception cref="RaftJournalException">The journal is not available.</exception>
    /// <exception cref="InvalidDataException">
    /// A table is missing or not empty, a row does not fit, or the sides differ.
    /// </exception>
    /// <exception cref="NotSupportedException">The database is neither SQLite nor PostgreSQL.</exception>
    public static async Task<SqlCopyReport> Export(
        ActorSystem system, DbConnection database, Action<SqlCopyReport>? progress = null,
        SqlCopyOptions? options = null, CancellationToken cancel = default)
    {
        options ??= new SqlCopyOptions();
        var sql = await SqlDatabase.Open(database, cancel).ConfigureAwait(false);
        var tables = await SqlTables.FindOrCreate(sql, system, options).ConfigureAwait(false);
        var client = RaftPersistence.Get(system, options.JournalId).Journal;
        var source = new RaftContent(client, options.CopiesSnapshots, cancel);
        await client.Finish(new(JournalOutcome.Unfinished), _ => new Purge()).ConfigureAwait(false);
        var last = (await client.Read(new(JournalRead.AllEvents), cancel).ConfigureAwait(false)).End;
        using var transaction = await sql.Begin().ConfigureAwait(false);
        var (writer, tally) = (new SqlWriter(sql, tables), new CopyTally(SqlCopyStage.Copying, progress));
        await writer.CheckIsEmpty().ConfigureAwait(false);
        await writer.Write(tally.Events(source, 0)).ConfigureAwait(false);
        await writer.Write(tally.Entities(source), last).ConfigureAwait(false);
        await writer.Write(tally.Snapshots(source)).ConfigureAwait(false);
        var report = await CopyTally.Compare(
            source, new SqlContent(sql, tables, false), tables.HasWriters, progress,
            "The tables stay empty. Stop all persistent actors, and check that the columns can hold all ids and tags")
            .ConfigureAwait(false);
        await transaction.CommitAsync(cancel).ConfigureAwait(false);
        progress?.Invoke(report);
        return report;
    }
}

/// <summary>
/// The plug-ins of a <see cref="SqlCopy"/>. If the actor system has the settings of Akka.Persistence.Sql, their
/// <c>table-mapping</c> gives the names of tables and columns. Otherwise these are the default ones.
/// </summary>
public sealed record SqlCopyOptions
{
    /// <summary>The replicated journal.</summary>
    public string JournalId { get; init; } = RaftPersistence.JournalId;

    /// <summary>The journal of Akka.Persistence.Sql.</summary>
    public string SqlJournalId { get; init; } = "akka.persistence.journal.sql";

    /// <summary>The snapshot store of Akka.Persistence.Sql. The table must be in the same database.</summary>
    public string SqlSnapshotStoreId { get; init; } = "akka.persistence.snapshot-store.sql";

    /// <summary>Set it to false only if the application has no snapshots, or keeps them in another store.</summary>
    public bool CopiesSnapshots { get; init; } = true;
}

/// <summary>What a <see cref="SqlCopy"/> is doing.</summary>
public enum SqlCopyStage
{
    /// <summary>The copy writes the target.</summary>
    Copying,

    /// <summary>The copy reads the target for the comparison.</summary>
    ReadingTarget,

    /// <summary>The copy reads the source again, so it also notices a writer that still runs.</summary>
    ReadingSource,

    /// <summary>Both sides are equal, and the target can be used.</summary>
    Done,
}

/// <summary>The counts of one stage of a <see cref="SqlCopy"/>, so far.</summary>
/// <param name="Stage">The stage.</param>
/// <param name="Events">The events.</param>
/// <param name="Tags">The tags of all those events.</param>
/// <param name="Ids">The persistence ids with a highest sequence number.</param>
/// <param name="Snapshots">The snapshots.</param>
/// <param name="AdapterManifests">
/// The events with a manifest of an event adapter. An export loses those: Akka.Persistence.Sql has no column for them.
/// </param>
public sealed record SqlCopyReport(
    SqlCopyStage Stage, long Events, long Tags, long Ids, long Snapshots, long AdapterManifests);
