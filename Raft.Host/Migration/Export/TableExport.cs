using System.Globalization;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Storage.State;
using Raft.Host.Api;
using Raft.Host.Configuration;

namespace Raft.Host.Migration;

/// <summary>
/// Converts the backups of a group or of its shards into one plain SQLite file, by their catalogs alone. Rows are
/// appended as they arrive and indexed at the end, so the memory does not grow with their number.
/// </summary>
internal sealed class TableExport : IDisposable
{
    private const string Positions = "_export";
    private const int RowsOfALongIndex = 100_000;

    private readonly DurableFile.UnfinishedFile _file;
    private readonly ExportDatabase _database;
    private readonly string _path;
    private readonly Action<string> _report;
    private readonly SqlNames _names = new();
    private readonly OrderedDictionary<string, ExportedTable> _tables = [];
    private readonly List<ExportedShardBody> _shards = [];
    private (string Shard, TableCatalog Catalog)? _first;

    /// <param name="path">The file, which must not exist. Without <see cref="Publish"/> it never will.</param>
    /// <param name="report">Gets the progress and the warnings.</param>
    /// <param name="cancel">Ends the export.</param>
    public TableExport(string path, Action<string> report, CancellationToken cancel)
    {
        (_path, _report, _file) = (path, report, new(path, replaces: false, share: FileShare.ReadWrite));
        try
        {
            _database = new(_file.Stream.Name, cancel);
            _database.Run($"""
                CREATE TABLE {_names.Take(Positions)} (
                  shard INTEGER PRIMARY KEY, shards INTEGER, name TEXT, history TEXT, position INTEGER, taken TEXT,
                  version INTEGER);
                CREATE TABLE {_names.Take(ExportedTable.Columns)} (table_name TEXT, name TEXT, path TEXT, type TEXT)
                """);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Adds the table of changes. It must come first, to get its name.</summary>
    public ChangesTable AddChanges()
    {
        _names.Take(ChangesTable.Name);
        return new(_database);
    }

    /// <summary>Adds the rows of a backup.</summary>
    /// <param name="backup">The backup, from its first byte.</param>
    /// <param name="misfit">Says why a backup is not the one that was asked for, or returns null.</param>
    /// <exception cref="InvalidDataException">It is damaged, or not that one.</exception>
    public void Add(BackupStream backup, Func<LedgerSnapshot, string?> misfit)
    {
        var record = backup.ReadRecord();
        var (group, header, origin) = (Backup.GroupOf(record), record.Snapshot, BackupOrigin.Of(record));
        if (header.Configuration.Level < FeatureLevel.Tables)
            throw new UsageException(
                $"only tables can be exported, and {group ?? "this backup"} has no tables of a RaftTableMachine");
        if (misfit(record) is { } why)
            throw new InvalidDataException(why);
        var number = record.Shards > 0 && ShardPlace.Of(group ?? "") is { } place ? place.Index + 1 : _shards.Count + 1;
        var shard = new ExportedShardBody(
            number, group, origin.History, header.Configuration.PositionAt(header.Index), origin.Taken?.UtcDateTime);
        var progress = new StepProgress(_report);
        progress.Begin($"reading {group ?? "the backup"}", backup.Length);
        backup.Progress = progress.Add;
        var version = TableCatalog.Empty.CompleteVersion;
        try
        {
            Applier.SkipHead(backup);
            RowImage<TableHead>.Read(backup, image => Copy(image.Rows, shard, ofCatalog => version = ofCatalog));
        }
        catch (Exception odd) when (odd is EndOfStreamException or not (IOException or OperationCanceledException))
        {
            backup.CheckImage();                // damage can break any parser before the checksum is known
            throw;
        }

        backup.CheckImage();
        _shards.Add(shard);
        _database.Insert(
            Positions, $"{number}", $"{Math.Max(1, record.Shards)}", group, shard.History, $"{shard.Position}",
            shard.Taken?.ToString("yyyy-MM-dd HH:mm:ss.FFF", CultureInfo.InvariantCulture), $"{version}");
    }

    /// <summary>Builds the indexes, and gives the file its name.</summary>
    public ExportBody Publish()
    {
        foreach (var table in _tables.Values)
        {
            foreach (var (name, columns) in table.Indexes.Where(index => index.Value.Count > 0))
            {
                if (table.Rows >= RowsOfALongIndex)
                    _report($"building the index {name} of {table.Rows} rows");
                table.CreateIndex(_names.Take(name), columns);
            }

            foreach (var column in table.PartialColumns)
                _report($"only some shards know {table.Name}.{column.Name}, so it is NULL in the rows of the others");
            foreach (var warning in table.Warnings)
                _report(warning);
            if (table.IsTooWide)
                _report($"{table.Name} has more than {ExportedTable.MaxColumns} values. The others are only in _json");
        }

        _database.Run("COMMIT");
        _database.Dispose();
        _file.Publish();
        return new(_path, [.. _tables.Values.Select(table => new ExportedTableBody(table.Name, table.Rows))], _shards);
    }

    public void Dispose()
    {
        _database?.Dispose();
        _file.Dispose();
    }

    private void Copy(IEnumerable<Row> rows, ExportedShardBody shard, Action<int> onVersion)
    {
        var (inserters, counts) = (new Dictionary<long, RowInserter>(), new Dictionary<long, long>());
        try
        {
            foreach (var row in rows)
            {
                // The rows of a dropped table stay for a while after it has left the catalog.
                if (row.Table.Number == TableHead.Data.Number)
                    inserters.GetValueOrDefault(new CompactReader(row.Name).Number())?.Insert(TableRow.Of(row));
                else if (row.Table.Number == TableHead.Meta.Number)
                    Note(row);
            }

            if (inserters.Any(table => table.Value.Rows != counts.GetValueOrDefault(table.Key)))
                throw new InvalidDataException("the backup is damaged: a table has other rows than it counts");
        }
        finally
        {
            foreach (var inserter in inserters.Values)
                inserter.Dispose();
        }

        void Note(Row row)
        {
            switch (MetaRows.KindOf(row))
            {
                case MetaKind.Catalog:
                    var catalog = TableCatalog.Read(row.Value);
                    CheckSameForms(catalog, shard.Name ?? "");
                    onVersion(catalog.CompleteVersion);
                    foreach (var table in catalog.Tables)
                        inserters[table.Id] = new(_database, TableOf(table.Name), catalog, table, shard.Shard);
                    break;
                case MetaKind.Size:
                    counts[row.Number] = new CompactReader(row.Value).Number();
                    break;
                case MetaKind.Jobs:
                    foreach (var fill in TableJob.ReadAll(row.Value).Where(job => job.Kind == JobKind.Fill))
                        _report($"the {fill} is not complete in {shard.Name}, so some rows lack their value");
                    break;
            }
        }
    }

    /// <summary>A migration can keep the names and types of a table, and still change what its values mean.</summary>
    private void CheckSameForms(TableCatalog catalog, string shard)
    {
        if (catalog.Revision == 0)
            return;
        var (first, other) = _first ??= (shard, catalog);
        if (catalog.Tables.Concat(other.Tables).Select(table => table.Name)
                .FirstOrDefault(name => catalog.MigrationOf(name) != other.MigrationOf(name)) is { } table)
            throw new InvalidDataException(
                $"{first} and {shard} have {table} in different forms, because only one of them has completed its "
                + "migration. Export them one by one, or at a time when all shards or none have completed it");
    }

    private ExportedTable TableOf(string name) =>
        _tables.TryGetValue(name, out var known) ? known : _tables[name] = new(_database, _names.Take(name));
}
