using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables.Indexes;
using Raft.Specs.Pure.Tables.Jobs;

namespace Raft.Specs.Tools.Simulation.Mutants;

/// <summary>Bugs in jobs, references, and the indexes that have several entries for a row.</summary>
internal static class JobMutants
{
    private const string Simulated = nameof(JobSimulationSpecs), InSql = nameof(SqlReferenceSpecs);
    private const string InOrder = nameof(JobOrderSimulationSpecs);

    public static readonly IReadOnlyList<Mutant> All =
    [
        new("jobs: a row that a step has added is visited", nameof(JobNotes),
            "&& rows.Find(NameOf(Never, key)) is not null", "&& key.IsEmpty") { Spec = Simulated },
        new("jobs: a descending range ascends", nameof(JobNotes), "(byte)~one", "one") { Spec = InOrder },
        new("jobs: a note is left", nameof(VisitedRows),
            "_notes.Remove(_note);", "_ = _note;") { Spec = nameof(JobOrderSpecs) },
        new("jobs: the pass by key goes on between the notes", nameof(VisitedRows),
            "_at.Note.IsEmpty ? ByKey()", "_at.Round >= 0 ? ByKey()") { Spec = nameof(JobOrderSpecs) },
        new("jobs: a place counts in another range", nameof(VisitedRows),
            "_at.Range != range.Print", "_at.Range == 0") { Spec = InOrder },
        new("jobs: the copy of a migration misses a step", nameof(JobStep),
            "_copy?.Follow(otherBytes: 0);", "_ = _copy;") { Spec = Simulated },
        new("jobs: a row that is being removed takes children", nameof(ReferenceChecks),
            "Doomed.Has(parent!)", "_links.Count < 0") { Spec = Simulated },
        new("jobs: a row leaves its removal", nameof(ReferenceChecks),
            "_escape is not null", "_escape is not null && _links.Count < 0") { Spec = nameof(RemovalJobSpecs) },
        new("jobs: a large removal skips its check", nameof(JobStarts),
            "IsUnchecked = isUnchecked", "IsUnchecked = isUnchecked && row is null") { Spec = nameof(RemovalJobSpecs) },
        new("jobs: a removal in the queue lets in children", nameof(TableTransaction),
            "return other is null ? null", "return other is not { RowsDone: < 0 } ? null")
        {
            Spec = nameof(JobQueueSpecs),
        },
        new("jobs: a cancelled job stays in its queue", nameof(JobRecords),
            "new JobQueue(tables.Rows, record.Job).Remove(record.Job);", "") { Spec = nameof(JobQueueSpecs) },
        new("jobs: a release without a reference removes a parent", nameof(ReferenceChecks),
            "if (!exists && link.IsRemoval)", "if (!exists && _links.Count < 0)") { Spec = Simulated },
        new("jobs: a row comes once for each of its items", nameof(TableScan),
            "entries.Where(IsFirstOfItsRow)", "entries.Where(one => IsFirstOfItsRow(one) | true)") { Spec = InSql },
        new("jobs: a migration leaves an orphan", nameof(CopiedReferences),
            "|| table.Name == reference.Parent", "") { Spec = nameof(ReferenceSpecs) },
    ];
}
