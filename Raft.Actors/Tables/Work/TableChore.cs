using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>One entry of background work: it takes a step of one job, and removes expired receipts.</summary>
internal sealed class TableChore(TableRelease release, TableTransaction tables, long clockMs)
{
    /// <summary>What the log calls it.</summary>
    public const string Name = "background work on the tables";

    private const int MaxBytes = 256 << 10, MaxReadBytes = 4 << 20, MaxProblems = 8;

    /// <summary>After a savepoint, each write copies a path of the changes, so most rows get none.</summary>
    private const int RowsOfASavepoint = 128;

    private const long RetryMs = 10_000, WaitMs = 500;

    private const string NoRoom = "the state is near raft.max-state-size, or a disk is almost full";

    private MigrationCopy? _copy;

    /// <summary>The share of its limits that a step had used when it came to its first row.</summary>
    private double _plannedShare;

    /// <summary>A step ends when it has written this much. One more row and the jobs must still fit.</summary>
    private int StepBytes => Math.Min(MaxBytes, tables.MaxResultBytes / 4);

    /// <summary>What the jobs of the application need. A trial has no such jobs.</summary>
    public JobInputs Inputs { get; init; }

    /// <summary>The exception at which a job of the application has stopped, or null.</summary>
    public Exception? Thrown { get; private set; }

    /// <summary>Returns what the log calls the entry. An undo finds the steps of a job by its command's name.</summary>
    public string Run(bool mayGrow)
    {
        var job = TableJob.Next(tables.Jobs, clockMs, mayGrow, tables.IsOnHold);
        if (tables.HasSafeDefaults && tables.Jobs.FirstOrDefault(one => one.IsAbandoned) is { } abandoned)
            tables.Rebuild(tables.Catalog.Indexes.First(index => index.Id == abandoned.Id));
        else if (job is { Order: null })
            Advance(job);
        else if (job is not null)
            AdvanceOrder(job, mayGrow);

        // The other lanes come first now.
        if (job is not null && tables.Jobs.Any(one => one.Lane != job.Lane))
            tables.SetJobs(tables.Jobs.OrderBy(one => one.Lane == job.Lane));
        Receipts.RemoveExpired(tables.Rows, clockMs, 2 * StepBytes);
        tables.CheckSize();
        return tables.CommandName is "" ? Name : tables.CommandName;
    }

    /// <summary>Tells the catalog which steps a release must still have.</summary>
    public static void NoteCompleteVersion(TableTransaction tables)
    {
        var catalog = tables.Catalog;
        var complete = TableJob.CopyIn(tables.Jobs) is { Phase: MigrationPhase.Activated } copy
            ? copy.Version - 1
            : catalog.Version;
        if (complete != catalog.CompleteVersion)
            tables.SetCatalog(catalog.Next(catalog.Root, catalog.Indexes) with { CompleteVersion = complete });
    }

    /// <summary>
    /// A copy goes on behind a row that fails, so that it can name several. Any other job waits at that row.
    /// </summary>
    private (TableJob Next, bool HasEnded) Failing(TableJob job, Row? row, Exception broken)
    {
        var problem = EntryRules.Short(row is null ? broken.Message : $"at {KeyOf(row)}, {broken.Message}");
        if (job.Order is { } order)
            return (Halted(job, order, broken) with { Problems = [problem] }, false);
        if (job.Phase != MigrationPhase.Copying)
        {
            var retryMs = job.Kind == JobKind.Build ? TableJob.Never : clockMs + RetryMs;
            return (job with { Problems = job.Problems.Add(problem), RetryMs = retryMs, End = default }, false);
        }

        var subject = $"The migration of {job.Subject} fails ";
        job = job with { Problems = job.Problems.Add(subject + problem), Cursor = row?.Name ?? job.Cursor };
        return (job, job.Problems.Length == CopyReport.MaxRows
            || job.Problems.Count(one => one.StartsWith(subject, StringComparison.Ordinal)) == MaxProblems);
    }

    /// <summary>A job that goes through an index has only the name of its row.</summary>
    private string KeyOf(Row name) => tables.Rows.Find(name) is { } row ? TableRow.Of(row).KeyText : "a new row";

    private TableJob Halted(TableJob job, JobOrder order, Exception broken)
    {
        Thrown = broken;
        var halt = broken switch
        {
            CommandFailedException { TooOld: not null } =>
                !tables.IsSameOnAllNodes && Inputs.AwaitsHandover() ? JobHalt.Waits : JobHalt.NeedsRelease,
            CommandFailedException { IsTemporary: true } => JobHalt.Waits,
            _ => JobHalt.Failed,
        };
        var pauseMs = halt == JobHalt.Waits ? WaitMs : RetryMs;
        return job with { Order = order with { Halt = halt }, RetryMs = clockMs + pauseMs };
    }

    private void AdvanceOrder(TableJob job, bool mayGrow)
    {
        var begun = job with { RetryMs = 0, Problems = [], Order = job.Order! with { Halt = JobHalt.None } };
        using var step = new JobStep(release, tables, Inputs, mayGrow ? null : NoRoom);
        var (next, hasEnded) = Step(begun, step.PlanOf);
        if (hasEnded && !next.IsUnchecked)
            new JobRecords(tables).End(next, RaftJobState.Done);
        else
            new JobRecords(tables).Keep(hasEnded ? next with { IsUnchecked = false, Cursor = default } : next);
    }

    private void Advance(TableJob job)
    {
        var begun = job.IsStuck ? job with { RetryMs = 0, Problems = [] } : job;
        _copy = job.Kind == JobKind.Copy ? new(release, tables, job) : null;
        var (next, hasEnded) = job.IsErasure && tables.HasSafeDefaults ? Erase(begun) : Step(begun, PlanOf);
        if (_copy is { HasChangedKeptIndex: true })
            _copy.Restart();
        else if (!hasEnded)
            tables.SetJob(job, next);
        else if (_copy is null)
            tables.SetJob(job, next.Problems.IsEmpty ? null : next with { RetryMs = TableJob.Never });
        else
        {
            _copy.Advance(next);
            NoteCompleteVersion(tables);
        }
    }

    /// <summary>
    /// Returns the job after the step, and whether it has passed its last row. A row that fails ends the step at the
    /// last savepoint, because a limit of the step may be the cause. The next step begins there, and has its own
    /// savepoints after 1, 2, 4 and so on rows. So that row is soon the first of a step, and only then it counts.
    /// </summary>
    private (TableJob Next, bool HasEnded) Step(TableJob job, Func<TableJob, JobPlan> planOf)
    {
        var (passed, done, read, cursor) = (0, 0, 0L, job.Cursor);
        var (saved, present) = ((Job: job, Changes: tables.Rows.Changes.Copy()), default(Row));
        try
        {
            var plan = planOf(job);
            (job, saved.Job, cursor) = (plan.Job, plan.Job, plan.Job.Cursor);
            var jobBytes = TableJob.WriteAll(tables.Jobs).Length;
            foreach (var row in plan.Rows)
            {
                // The way to the first row belongs to the plan. If that is long, a step would else take only this row.
                if (passed == 0)
                    Begin();
                if (passed == tables.RowsOfAChore || (passed > 0 && IsFull(read, job)))
                    return (Progress(), false);
                present = row;
                var hasWork = plan.Includes?.Invoke(row) != false;
                if (hasWork && plan.Handle(row) is { } violation && job.Problems.Length < MaxProblems)
                    job = job with { Problems = job.Problems.Add(violation) };
                tables.ThrowIfFailed();
                cursor = plan.CursorAt(row);
                tables.CheckSize(jobBytes + cursor.Length + (2 * TableResult.RowOverhead));
                (passed, done, read) = (passed + 1, done + (hasWork ? 1 : 0), read + row.Value.Length);
                present = null;
                if (int.IsPow2(passed) || passed % RowsOfASavepoint == 0)
                    saved = (Progress(), tables.Rows.Changes.Copy());
            }

            return (Progress(), true);
        }
        catch (Exception broken)
        {
            // The user's code may have turned the real cause into an exception of its own.
            var cause = job.Order is null ? broken : tables.Obstacle ?? broken;
            tables.RollBack(saved.Changes);
            tables.Rows.ThrowIfDiskFailed();
            return passed > 0 ? (saved.Job, false) : Failing(saved.Job, present, cause);
        }

        TableJob Progress() => job with { Cursor = cursor, RowsDone = job.RowsDone + done };
    }

    /// <summary>
    /// Erases the next rows as one range. The leader reads them only for their sum, which the state's hash must lose.
    /// The ranges of all steps between two snapshots are one deletion.
    /// </summary>
    private (TableJob Next, bool HasEnded) Erase(TableJob job)
    {
        var (stored, prefix) = (StoredOf(job), KeyBytes.PrefixOf(job.Id));
        var (done, sum, cursor, hasEnded) = (0, default(RowSum), job.Cursor, true);
        foreach (var row in tables.Rows.WithPrefix(stored, prefix, job.Cursor))
        {
            if (done == tables.RowsOfAChore || (done > 0 && IsFull(sum.Bytes, job)))
            {
                hasEnded = false;
                break;
            }

            (done, sum, cursor) = (done + 1, sum + row.Sum, row.Name);
        }

        if (done > 0 || hasEnded)
            tables.Rows.Erased = new(stored, After(job.Cursor), hasEnded ? KeyBytes.After(prefix) : After(cursor), sum);
        return (job with { Cursor = cursor, RowsDone = job.RowsDone + done }, hasEnded);

        byte[] After(ReadOnlyMemory<byte> name) => name.IsEmpty ? prefix : [.. name.Span, 0];
    }

    private static RowTable StoredOf(TableJob job) =>
        job.Kind == JobKind.EraseIndex ? TableHead.Entries : TableHead.Data;

    private void Begin()
    {
        tables.Clock?.Planned();
        _plannedShare = tables.UsedShare;
    }

    /// <summary>The rows that an application's step replaces must fit into the correction that undoes it.</summary>
    private bool IsFull(long readBytes, TableJob job) =>
        tables.Rows.Changes.Bytes > StepBytes || readBytes > MaxReadBytes || tables.Clock?.IsOver == true
        || (job.Order is not null && (tables.ReadBytes > StepBytes || tables.UsedShare > _plannedShare + 0.25));

    /// <summary>The plan for a step of the library's own work.</summary>
    private JobPlan PlanOf(TableJob job)
    {
        var copy = _copy?.Copier();
        if (job.Kind is not (JobKind.Build or JobKind.CheckParents))
            return JobPlan.Through(tables, job, StoredOf(job), KeyBytes.PrefixOf(job.Id), Change);
        var table = tables.Binding[tables.Catalog.Indexes.First(one => one.Id == job.Id).Table];
        var (index, columns) = table.Indexes.First(one => one.Index.Id == job.Id);
        if (job is { Kind: JobKind.Build, Problems.IsEmpty: true } && tables.HasSafeDefaults)
            job = job with { KeepsDuplicates = true };
        return JobPlan.Through(
            tables, job, TableHead.Data, table.Stored.Prefix,
            job.Kind == JobKind.Build
                ? row => new IndexEntries(tables, table, row).Build(index, columns, TableRow.Of(row))
                : ReferenceChecks.OrphansOf(tables, index, table, tables.Binding[index.Parent!]));

        string? Change(Row row)
        {
            if (copy is not null)
                copy(row);
            else if (job.Kind == JobKind.EraseValues)
                Rewrite(tables.Binding[job.Subject], row);
            else
                tables.Rows.Delete(row);
            return null;
        }
    }

    private void Rewrite(BoundTable table, Row row)
    {
        var old = TableRow.Of(row);
        if (old.Revision < table.Stored.Revision)
            tables.Replace(table, row, row, new(tables.Catalog.Revision, old.Key, table.Complete(old)));
    }
}
