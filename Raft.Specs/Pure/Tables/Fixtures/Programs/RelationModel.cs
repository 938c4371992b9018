using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>A job that has not ended.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Command">Its command.</param>
/// <param name="Owed">The rows that were in its range at each step so far, and that it has not visited.</param>
/// <param name="Leader">The build that has started it, or has taken its last step.</param>
/// <param name="Version">The version that was active then.</param>
internal sealed record RunningSweep(
    long Id, GeneratedMachine.Sweep Command, ImmutableHashSet<int> Owed, GeneratedMachine Leader, int Version);

/// <summary>Follows the jobs through one entry, and checks the promises of jobs and of references.</summary>
/// <param name="leader">The build that has written the entry.</param>
/// <param name="result">The entry.</param>
/// <param name="note">Hears what the simulation has reached.</param>
internal sealed class RelationModel(GeneratedMachine leader, TableResult result, Action<string> note)
{
    private ReleasePlan Plan => leader.Plan;

    /// <param name="before">The model before the entry.</param>
    /// <param name="next">The model with what the sender of the entry expects.</param>
    /// <exception cref="CheckFailed">The entry breaks a promise.</exception>
    public PlainModel After(PlainModel before, PlainModel next)
    {
        foreach (var catalog in Meta(MetaKind.Catalog))
            next = next with { Indexes = TableCatalog.Read(catalog).Indexes };
        if (TypedBytes.NameIn(result.Cause.Command) == GeneratedMachine.Sweep.Name)
            next = next.Sweeps.Aggregate(next, Step);
        foreach (var jobs in Meta(MetaKind.Jobs))
            next = WithJobs(next, TableJob.ReadAll(jobs));
        next = DeferredEdits.After(next, result, leader, note) with
        {
            DeferredJobs = DeferredEdits.JobsAfter(next.DeferredJobs, result),
        };

        var isEnforced = next.Indexes.Any(index => index.Parent is not null)
            || Plan.Row.Searches.Any(search => search.IsReference);
        return isEnforced && next.Orphans.Except(before.Orphans).ToList() is [var orphan, ..]
            ? throw new CheckFailed($"the row {orphan.Key} has become an orphan of the owner {orphan.Owner}")
            : next;
    }

    private IEnumerable<ReadOnlyMemory<byte>> Meta(MetaKind kind) =>
        result.Rows.Where(row => MetaRows.KindOf(row) == kind).Select(row => row.Value);

    private PlainModel Step(PlainModel model, RunningSweep job)
    {
        var range = model.Find(Plan, Plan.Range, job.Command.Probe).ToList();
        var next = job with { Owed = job.Owed.Intersect(range) };
        foreach (var (key, count) in VisitsOf(job.Command))
        {
            if (count > 1 || !range.Contains(key))
                throw new CheckFailed(
                    $"the job {job.Id} visits the row {key} {(count > 1 ? "twice" : "out of range")}");
            var row = Plan.Row.View(model.RowFor(Plan, key))!;
            ReleasePlan.Retag(row);
            model = model.Set(Plan, Plan, key, row);
            next = next with { Owed = next.Owed.Remove(key), Leader = leader, Version = model.Version };
        }

        if (next.Leader != job.Leader)
            note(job.Leader.Plan == Plan ? "a job across a restart or an election" : "a job across releases");
        if (next.Leader.Plan.Range != job.Leader.Plan.Range)
            note("a job across a change of its range");
        if (next.Version != job.Version && Plan.MigratesRows)
            note("a job across the switch of its table");
        return model with { Sweeps = model.Sweeps.Replace(job, next) };
    }

    /// <summary>A step counts its visits in a table, so the entry shows exactly those that have taken effect.</summary>
    private IEnumerable<(int Key, int Count)> VisitsOf(GeneratedMachine.Sweep job) =>
        from row in result.Rows
        where row.Table == TableHead.Data && !row.IsDeleted
        let visit = TableRow.Of(row)
        let name = visit.KeyText.Trim('"')
        where name.StartsWith(job.Visits, StringComparison.Ordinal)
        let key = int.Parse(name[job.Visits.Length..], CultureInfo.InvariantCulture)
        select (key, (int)JsonNode.Parse(visit.Json.Span)!);

    /// <summary>
    /// A copy cannot take two rows that a failed unique index has left. The job shows that until its next step.
    /// </summary>
    private bool MeetsOldDuplicate(TableJob job, PlainModel model, ImmutableArray<TableJob> jobs) =>
        job.Problems[0].Contains("has the same values", StringComparison.Ordinal)
        && (TypedBytes.NameIn(result.Cause.Command) != job.Order!.Command
            || (TableJob.CopyIn(jobs) is not null && model.Duplicates(Plan).Any()));

    private PlainModel WithJobs(PlainModel model, ImmutableArray<TableJob> jobs)
    {
        foreach (var job in jobs)
        {
            if (job.Order?.Halt == JobHalt.Failed && !MeetsOldDuplicate(job, model, jobs))
                throw new CheckFailed($"the {job} fails: {job.Problems[0]}");
            if (job.Order is { Halt: not JobHalt.None and var halt })
                note($"a job that halts: {halt}");
            if (job is { Kind: JobKind.CheckParents, Problems.IsEmpty: false })
                note("orphans from before a reference");
        }

        var ended = model.Sweeps.FindAll(sweep =>
            result.Rows.Select(JobRecord.Of).Any(job => job is { HasEnded: true } && job.Order.Id == sweep.Id));
        foreach (var sweep in ended)
            note(sweep.Owed.IsEmpty
                ? "a job is done"
                : throw new CheckFailed($"the job {sweep.Id} has missed the row {sweep.Owed.First()}"));
        return model with { Sweeps = model.Sweeps.RemoveRange(ended) };
    }
}
