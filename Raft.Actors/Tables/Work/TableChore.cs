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

    private const long RetryMs = 10_000;

    private MigrationCopy? _copy;

    /// <summary>A step ends when it has written this much. One more row and the jobs must still fit.</summary>
    private int StepBytes => Math.Min(MaxBytes, tables.MaxResultBytes / 4);

    public void Run(bool mayGrow)
    {
        if (tables.HasSafeDefaults && tables.Jobs.FirstOrDefault(one => one.IsAbandoned) is { } abandoned)
            tables.Rebuild(tables.Catalog.Indexes.First(index => index.Id == abandoned.Id));
        else if (TableJob.Next(tables.Jobs, clockMs, mayGrow) is { } job)
            Advance(job);

        Receipts.RemoveExpired(tables.Rows, clockMs, 2 * StepBytes);
        tables.CheckSize();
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
    private (TableJob Next, bool HasEnded) Failing(TableJob job, Row row, string reason)
    {
        var problem = EntryRules.Short($"at {TableRow.Of(row).KeyText}, {reason}");
        if (job.Phase != MigrationPhase.Copying)
        {
            var retryMs = job.Kind == JobKind.Build ? TableJob.Never : clockMs + RetryMs;
            return (job with { Problems = job.Problems.Add(problem), RetryMs = retryMs, End = default }, false);
        }

        var subject = $"The migration of {job.Subject} fails ";
        job = job with { Problems = job.Problems.Add(subject + problem), Cursor = row.Name };
        return (job, job.Problems.Length == CopyReport.MaxRows
            || job.Problems.Count(one => one.StartsWith(subject, StringComparison.Ordinal)) == MaxProblems);
    }

    private void Advance(TableJob job)
    {
        var begun = job.IsStuck ? job with { RetryMs = 0, Problems = [] } : job;
        _copy = job.Kind == JobKind.Copy ? new(release, tables, job) : null;
        var (next, hasEnded) = job.IsErasure && tables.HasSafeDefaults ? Erase(begun) : Step(begun);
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
    private (TableJob Next, bool HasEnded) Step(TableJob job)
    {
        var (stored, prefix, handle) = PlanOf(job);
        if (job is { Kind: JobKind.Build, Problems.IsEmpty: true } && tables.HasSafeDefaults)
            job = job with { KeepsDuplicates = true };
        if (job.End.IsEmpty && tables.Rows.Between(stored, prefix, KeyBytes.After(prefix), true, tables.Rows.Changes)
                .FirstOrDefault() is { } last)
            job = job with { End = last.Name };
        var (done, read, jobBytes, cursor) = (0, 0L, TableJob.WriteAll(tables.Jobs).Length, job.Cursor);
        var saved = (Job: job, Changes: tables.Rows.Changes);
        foreach (var row in tables.Rows.WithPrefix(stored, prefix, job.Cursor).TakeWhile(row => !job.EndsBefore(row)))
        {
            if (done == tables.RowsOfAChore || (done > 0 && IsFull(read)))
                return (Progress(), false);
            if (int.IsPow2(done) || done % RowsOfASavepoint == 0)
                saved = (Progress(), tables.Rows.Changes.Copy());
            try
            {
                if (handle(row) is { } violation && job.Problems.Length < MaxProblems)
                    job = job with { Problems = job.Problems.Add(violation) };
                tables.ThrowIfFailed();
                tables.CheckSize(jobBytes + row.Name.Length + (2 * TableResult.RowOverhead));
            }
            catch (Exception broken)
            {
                tables.RollBack(saved.Changes);
                return done > 0 ? (saved.Job, false) : Failing(job, row, broken.Message);
            }

            (done, read, cursor) = (done + 1, read + row.Value.Length, row.Name);
        }

        return (Progress(), true);

        TableJob Progress() => job with { Cursor = cursor, RowsDone = job.RowsDone + done };
    }

    /// <summary>
    /// Erases the next rows as one range. The leader reads them only for their sum, which the state's hash must lose.
    /// The ranges of all steps between two snapshots are one deletion.
    /// </summary>
    private (TableJob Next, bool HasEnded) Erase(TableJob job)
    {
        var (stored, prefix, _) = PlanOf(job);
        var (done, sum, cursor, hasEnded) = (0, default(RowSum), job.Cursor, true);
        foreach (var row in tables.Rows.WithPrefix(stored, prefix, job.Cursor))
        {
            if (done == tables.RowsOfAChore || (done > 0 && IsFull(sum.Bytes)))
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

    private bool IsFull(long readBytes) =>
        tables.Rows.Changes.Bytes > StepBytes || readBytes > MaxReadBytes || tables.IsStepOver?.Invoke() == true;

    /// <summary>The rows that a job passes, and what it does with each. That returns a violation, or null.</summary>
    private (RowTable Stored, byte[] Prefix, Func<Row, string?> Handle) PlanOf(TableJob job)
    {
        var stored = job.Kind == JobKind.EraseIndex ? TableHead.Entries : TableHead.Data;
        var copy = _copy?.Copier();
        if (job.Kind != JobKind.Build)
            return (stored, KeyBytes.PrefixOf(job.Id), Change);
        var table = tables.Binding[tables.Catalog.Indexes.First(one => one.Id == job.Id).Table];
        var (index, columns) = table.Indexes.First(one => one.Index.Id == job.Id);
        return (
            TableHead.Data, table.Stored.Prefix,
            row => new IndexEntries(tables, table, row).Build(index, columns, TableRow.Of(row)));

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
