using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables.Catalog;
using Raft.Specs.Pure.Tables.Handling;
using Raft.Specs.Pure.Tables.Migrations;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in the migrations and widenings of tables.</summary>
internal static class MigrationMutants
{
    private const string Simulated = nameof(MigrationSimulationSpecs), Converted = nameof(ConvertedTableSpecs);
    private const string Copy = nameof(ConvertingCopySpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("migrations: a value is rounded", nameof(RowConverter),
            "isWhole && Gives(old)", "isWhole") { Spec = Simulated },
        new("migrations: the round trip is checked in memory", nameof(RowConverter),
            "Parse(Format.WriteValue(old, Former.RowType, refusesNull: false))", "old") { Spec = Converted },
        new("migrations: a dry run shares its rows with the node", "ScratchRows",
            "new(row.Table, row.Name, row.Number, row.Value)", "row") { Spec = Simulated },
        new("migrations: a used version is skipped", nameof(CatalogMerge),
            "step.Version <= _catalog.CompleteVersion", "step.Version < 0") { Spec = Converted },
        new("migrations: a forgotten property passes the dry run", nameof(MigrationSurvey),
            "_valued.Count > 0", "_valued.Count < 0") { Spec = nameof(MigrationSurveySpecs) },
        new("migrations: an older sender erases a value before the switch", nameof(ForeignCommand),
            "version <= tables.Catalog.CompleteVersion", "version > 0") { Spec = nameof(ForeignCommandSpecs) },
        new("migrations: back discards a value of the old release", nameof(RowConverter),
            "AreSame(before, seen, Former)", "AreSame(before, before, Former)") { Spec = Simulated },
        new("migrations: Equals stands for the same stored value", nameof(RowConverter),
            "AreSame(before, seen, Former)", "before.Equals(seen)") { Spec = Converted },
        new("migrations: a search uses the old values", nameof(RowConverter),
            "if (!SortAlike(", "if (at < 0 && !SortAlike(") { Spec = Converted },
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
        new("migrations: an abandoned copy stays", nameof(MigrationCopy), ", .. Discard()]", "]") { Spec = Copy },
        new("migrations: a property that the old record lacks is lost", nameof(MigrationCheck),
            "part.IsChoice || dropped.Contains(path)", "path.Length > 0") { Spec = Converted },
        new("migrations: any narrower type counts as a rollback", nameof(CatalogMerge),
            "!Widenings.IsFormer(stored, own)", "Widenings.Widened(own, stored) is null")
        {
            Spec = nameof(WideningSpecs),
        },
    ];
}
