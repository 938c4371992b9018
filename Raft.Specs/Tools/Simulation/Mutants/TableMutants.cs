using Raft.Actors.Machines;
using Raft.Actors.Storage.State;
using Raft.Specs.Pure.Tables;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the tables of a <see cref="RaftTableMachine"/>.</summary>
internal static class TableMutants
{
    private const string Simulated = nameof(TableSimulationSpecs), Commands = nameof(TableSpecs);
    private const string Releases = nameof(TableReleaseSpecs), Catalog = nameof(TableCatalogSpecs);
    private const string Indexes = nameof(TableIndexSpecs), Once = nameof(ReceiptSpecs), Edits = nameof(TableEditSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("tables: a command misses uncommitted rows", nameof(TableEngine),
            "View, _unapplied.Rows, _deleted)", "View, null, _deleted)") { Spec = Simulated },
        new("tables: a query sees uncommitted rows", nameof(TableEngine),
            "null, _deleted), _applied) { OnWrongEntry", "_unapplied.Rows, _deleted), _applied) { OnWrongEntry")
        {
            Spec = Simulated,
        },
        new("tables: a count includes deleted rows", nameof(RowCounting),
            "order > 0 || !changed.Current.IsDeleted", "order > 0 || hasChanged") { Spec = nameof(RangeCountSpecs) },
        new("tables: a count sees the changes after its range began", nameof(TableScan),
            "IsDescending, _asOf, (most", "IsDescending, _tables.Rows.Changes, (most")
        {
            Spec = nameof(RangeCountSpecs),
        },
        new("tables: an applied row hides a later uncommitted one", nameof(UnappliedResults),
            "Forget(first.Result)", "Rows = new()") { Spec = Commands },
        new("tables: a failed command keeps its rows", nameof(TableHandlers),
            "tables.RollBack(savepoint)", "tables.RollBack(tables.Rows.Changes)") { Spec = Simulated },
        new("tables: a caught limit commits half of a command", nameof(TableTransaction),
            "if (Obstacle is not null)", "if (Obstacle is { IsTemporary: true })") { Spec = Commands },
        new("tables: a disk error becomes a rejection", nameof(ResultDraft),
            "tables.Rows.ThrowIfDiskFailed();", "") { Spec = nameof(TableFileSpecs) },
        new("tables: a result applies after a skipped one", nameof(TableResult),
            "result.Previous == previous", "result.Previous >= previous") { Spec = Commands },
        new("tables: an edited default replaces the first one", nameof(CatalogMerge),
            "stored.Default is null &&", "stored.Default != own.Default &&") { Spec = Releases },
        new("tables: an old release loses unknown properties", nameof(TableAccess),
            "json = old is null", "json = old is null || json.Length > 0") { Spec = Simulated },
        new("tables: a changed collection loses unknown values", nameof(StoredJson),
            "throw WouldLose(hidden);", "Complete(to, value, place, Present);") { Spec = Releases },
        new("tables: an old leader ignores a command's value", nameof(TableHandlers),
            "hidden is null ?", "hidden is not \"\" ?") { Spec = Releases },
        new("tables: a rename passes for an addition", nameof(CatalogMerge),
            "Lack(part, path, added)", "Lack(part, path, [])") { Spec = Catalog },
        new("tables: a name that is used again shows dropped values", nameof(StoredJson),
            "part.Since <= revision &&", "") { Spec = Catalog },
        new("tables: an old release runs after an activation", nameof(CatalogMerge),
            "_schema.Newest < _catalog.Version", "_schema.Newest < 0") { Spec = Catalog },
        new("tables: an unfinished fill ends in silence", nameof(UnfinishedFills),
            "Id: 0, fill.Subject", "fill.Id, fill.Subject") { Spec = nameof(UnfinishedFillSpecs) },
        new("tables: a migration copies the defaults of an unfinished fill", nameof(UnfinishedFills),
            "when at > first", "when at < 0") { Spec = nameof(UnfinishedFillSpecs) },
        new("tables: a property moves unnoticed under another name", nameof(CatalogMerge),
            "EndsOf(other).Owner == EndsOf(path).Owner", "EndsOf(other) == EndsOf(path)") { Spec = Edits },
        new("tables: a restore guesses which shard has the right default", nameof(CatalogAgreement),
            "sides.Count < 2", "sides.Count < 3") { Spec = nameof(RestoredCatalogSpecs) },
        new("tables: an old backup gets an edited default", nameof(TableSchema),
            "FirstDefaults.AppliedTo(Root)", "Root") { Spec = nameof(FirstDefaultSpecs) },
        new("tables: a half-built index answers", nameof(TableAccess),
            "is not { } build", "is not { IsStuck: true } build") { Spec = Indexes },
        new("tables: an index misses the writes during its build", nameof(IndexEntries),
            "if (build is not { IsAbandoned: true })", "if (build is null)") { Spec = Indexes },
        new("tables: a half-built index admits a duplicate", nameof(TableJob),
            "IsStuck && KeepsDuplicates && !End.IsEmpty", "KeepsDuplicates") { Spec = Indexes },
        new("tables: nulls collide in a unique index", nameof(IndexEntries),
            "!index.IsUnique || value.HasNull", "!index.IsUnique") { Spec = Indexes },
        new("tables: times with offsets sort by their local time", nameof(KeyBytes),
            "GetDateTimeOffset().UtcTicks", "GetDateTimeOffset().Ticks") { Spec = nameof(TableOrderSpecs) },
        new("tables: a repeated command runs again", nameof(TableHandlers),
            "receipt?.Keep(written, asHash: scope.Leader is { HasSafeDefaults: true }, own);", "") { Spec = Simulated },
        new("tables: an expired receipt takes its successor along", nameof(Receipts),
            "tables.Rows.Put(SecondRow(EndOf(_old)));", "_old = null;") { Spec = Once },
    ];
}
