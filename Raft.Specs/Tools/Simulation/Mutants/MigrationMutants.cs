using Raft.Actors.Machines;
using Raft.Actors.Storage.State;
using Raft.Specs.Pure.Tables.Catalog;
using Raft.Specs.Pure.Tables.History;
using Raft.Specs.Pure.Tables.Migrations;
using Raft.Specs.Pure.Tables.Rows;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the migrations and widenings of tables.</summary>
internal static class MigrationMutants
{
    private const string Simulated = nameof(MigrationSimulationSpecs), Converted = nameof(ConvertedTableSpecs);
    private const string Copy = nameof(ConvertingCopySpecs), Kept = nameof(KeptIndexSpecs);
    private const string Erased = nameof(ErasedRangeSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("migrations: a value is rounded", nameof(RowConverter),
            "if (!Gives(Parse(plain)))", "if (row is null)") { Spec = Simulated },
        new("migrations: the round trip is checked in memory", nameof(RowConverter),
            "!Gives(Parse(plain))", "!Gives(next)") { Spec = Converted },
        new("migrations: a used version is skipped", nameof(CatalogMerge),
            "step.Version <= _catalog.CompleteVersion", "step.Version < 0") { Spec = Converted },
        new("migrations: a function without back may forget a property", nameof(MigrationCopy),
            "discards?.Trace(migration.Source.JsonOf(old), written, HasEffect);", "") { Spec = nameof(DiscardSpecs) },
        new("migrations: a function may read the clock", nameof(RowConverter),
            "&& IsRepeatable(old, row)", "") { Spec = Copy },
        new("migrations: a change behind the cursor is lost", nameof(MigrationCopy),
            "!isCurrent || job.Misses(row)", "!isCurrent") { Spec = Simulated },
        new("migrations: a row that is removed behind the cursor stays", nameof(MigrationCopy),
            "!isMissed || row.IsDeleted", "!isMissed") { Spec = Simulated },
        new("migrations: a row that is removed while the copy is stuck comes back", nameof(MigrationCopy),
            "!isMissed || row.IsDeleted", "(isMissed && row.IsDeleted)") { Spec = Copy },
        new("migrations: two builds mix in one copy", nameof(MigrationCopy),
            "job.Place?.Build == migrations.Build", "job.Place is not null") { Spec = Copy },
        new("migrations: a new table takes over another index", nameof(DeclaredMigrations),
            "kept.Select(index => (index.Name, index.Id))", "kept.Select(index => (index.Name, index.Id + 1))")
        { Spec = Simulated },
        new("migrations: an index is kept without a proof", nameof(TableChore),
            "_copy is { HasChangedKeptIndex: true }", "_copy is not null && clockMs < 0") { Spec = Kept },
        new("migrations: an index that is being built is kept", nameof(KeptIndexes),
            "&& !tables.Jobs.Any(job => job.Id == stored.Id)", "") { Spec = Kept },
        new("migrations: an index that is built again stays kept", nameof(MigrationCopy),
            "&& tables.Catalog.Indexes.Count(job.Place!.Keeps) == job.Place.Kept.Length", "") { Spec = Kept },
        new("erasures: a range leaves out its last row", nameof(TableChore),
            "KeyBytes.After(prefix) : After(cursor)", "KeyBytes.After(prefix) : cursor") { Spec = Simulated },
        new("erasures: a commit keeps the rows of a range", nameof(RowWriter),
            "Delete(table.Name, range);", "") { Spec = Simulated },
        new("erasures: a snapshot that a crash interrupts forgets its ranges", nameof(RowImage<>),
            "{ Erased = erased }", "{ Erased = [] }") { Spec = Erased },
        new("erasures: a snapshot that is not saved loses the later ranges", nameof(RowStore<>),
            "both.Erase(range);", "_ = range;") { Spec = Erased },
        new("erasures: a commit believes the leader's sum", nameof(RowWriter),
            "Correction += range.Sum - found;", "_ = found;") { Spec = Erased },
        new("erasures: a backup that is rolled forward keeps a range", nameof(RolledTables),
            "rows.Erase(range);", "_ = range;") { Spec = nameof(HistorySimulationSpecs) },
        new("migrations: an abandoned copy stays", nameof(MigrationCopy),
            "tables.SetJobs([.. tables.Jobs, .. erasures]);", "") { Spec = Copy },
        new("migrations: a property that the old record lacks is lost", nameof(MigrationCheck),
            "part.IsChoice || dropped.Contains(path)", "path.Length > 0") { Spec = Converted },
        new("migrations: any narrower type counts as a rollback", nameof(CatalogMerge),
            "!Widenings.IsFormer(stored, own)", "Widenings.Widened(own, stored) is null")
        {
            Spec = nameof(WideningSpecs),
        },
    ];
}
