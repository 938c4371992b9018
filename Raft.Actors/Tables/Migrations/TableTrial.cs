using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// A dry run of an activation. It loads the rows into a scratch copy, and runs the real activation and the real jobs on
/// that, so it meets all that they would meet, such as two rows that collide. Where a job would stop, it notes the row
/// and goes on. It also notes what a migration discards. Then it reads the other rows as the release would.
/// </summary>
/// <param name="release">The release.</param>
/// <param name="schema">The same as data.</param>
/// <param name="version">The version to activate. If it is active, the trial only completes its jobs.</param>
/// <param name="maxResultBytes">The limit of one entry.</param>
internal sealed class TableTrial(TableRelease release, TableSchema schema, int version, int maxResultBytes)
{
    private const int RowsOfAStep = 4096;

    private readonly List<string> _failures = [], _warnings = [], _losses = [];
    private readonly Dictionary<Migration, MigrationSurvey> _surveys = [];
    private TableState _state = TableState.Empty(schema);
    private int _first;                         // the complete version before the trial

    public TrialReport Result => new(null, [.. _failures], [.. _warnings]) { Losses = [.. _losses] };

    /// <summary>Whether the trial of a state needs a scratch copy.</summary>
    public static bool Writes(TableState state, int version) => state.Jobs.Any(job => job.Kind == JobKind.Copy)
        || state.Binding.Schema.Steps.Any(step =>
            step.Kind != StepKind.Drop && step.Version > state.Binding.Declared.Version && step.Version <= version);

    /// <summary>Does the work in short steps, and yields the progress after each.</summary>
    /// <param name="head">The head of a whole state.</param>
    /// <param name="rows">Its rows.</param>
    /// <param name="folder">The place for the scratch copy, or null for the memory.</param>
    public IEnumerable<string> Run(TableHead head, IEnumerable<Row> rows, string? folder)
    {
        using var source = rows.GetEnumerator();
        var (meta, hasMore) = (new List<Row>(), false);
        while ((hasMore = source.MoveNext()) && MetaRows.KindOf(source.Current) is not null)
            meta.Add(source.Current);
        _state = _state.After([.. meta], head.Position);
        if (!Writes(_state, version))
        {
            foreach (var progress in Check(Rest(), head.Rows.Bytes))
                yield return progress;
            yield break;
        }

        using var scratch = new ScratchRows<TableHead>(folder);
        meta.ForEach(scratch.Add);
        foreach (var progress in InSteps(Rest(), "copying the state", head.Rows.Bytes, scratch.Add))
        {
            scratch.Spill();
            yield return progress;
        }

        _first = _state.Binding.Catalog.CompleteVersion;
        if (Enter(scratch, tables => Request(tables, new ActivationRequest(version, IsRehearsal: false).Write())))
            yield return "activating the version";
        foreach (var progress in RunJobs(scratch))
            yield return progress;
        ReportSurveys();

        // A migration has read each row of its sources, and has checked each row that it has written.
        var unchanged = _state.Binding.Catalog.Tables
            .Where(table => _state.Binding.Catalog.MigrationOf(table.Name) <= _first).ToList();
        foreach (var progress in Check(unchanged.SelectMany(table => RowsIn(scratch, table)), head.Rows.Bytes))
            yield return progress;

        IEnumerable<Row> Rest()
        {
            for (; hasMore; hasMore = source.MoveNext())
                yield return source.Current;
        }
    }

    private static IEnumerable<string> InSteps(IEnumerable<Row> rows, string what, long totalBytes, Action<Row> use)
    {
        var (count, bytes, stepBytes) = (0L, 0L, 0L);
        foreach (var row in rows)
        {
            use(row);
            (bytes, stepBytes) = (bytes + row.Sum.Bytes, stepBytes + row.Sum.Bytes);
            if (++count % RowsOfAStep != 0 && stepBytes < 4 << 20)
                continue;
            stepBytes = 0;
            var percent = Math.Min(99, 100 * bytes / Math.Max(1, totalBytes));
            yield return FormattableString.Invariant($"{what}: {percent} %");
        }
    }

    private static void Note(List<string> list, string finding)
    {
        if (list.Count < TrialReport.MaxRows && !list.Contains(finding = EntryRules.Short(finding)))
            list.Add(finding);
    }

    private static IEnumerable<Row> RowsIn(ScratchRows<TableHead> scratch, StoredTable table) =>
        new RowTransaction(scratch.View).WithPrefix(TableHead.Data, table.Prefix);

    private (long Rows, long Bytes) SizeOf(ScratchRows<TableHead> scratch, StoredTable table) =>
        new TableTransaction(new(scratch.View), _state).SizeOf(table);

    private MigrationSurvey SurveyOf(Migration migration) => _surveys.TryGetValue(migration, out var known)
        ? known
        : _surveys[migration] = new(migration, _state, problem => Note(_warnings, problem));

    /// <summary>After a failure, the new tables lack rows anyway.</summary>
    private void ReportSurveys()
    {
        foreach (var (migration, survey) in _failures.Count == 0 ? _surveys : [])
        {
            if (survey.Failure(isAlone: release.Migrations.Of(migration.Version).Count() == 1) is { } failure)
                Note(_failures, failure);
            foreach (var loss in survey.Losses())
                Note(_losses, loss);
        }
    }

    private IEnumerable<string> RunJobs(ScratchRows<TableHead> scratch)
    {
        while (_failures.Count < TrialReport.MaxRows && _state.Jobs.Any(job => job.IsStep))
        {
            if (!Enter(scratch, Step))
                yield break;
            if (TableJob.RunningStep(_state.Jobs) is { } job)
                yield return FormattableString.Invariant($"{job}: {job.RowsDone} of {RowsOf(job)} rows");
        }

        long RowsOf(TableJob job) =>
            SizeOf(scratch, _state.Binding.Catalog.Tables.First(table => table.Id == job.Id)).Rows;
    }

    /// <summary>Takes one step of a job. A migration may search by an index, so builds run too.</summary>
    private void Step(TableTransaction tables)
    {
        // Nothing needs to be erased here, and a job that has stopped in the real group gets another try at once.
        tables.SetJobs(tables.Jobs.Where(job => job.Grows)
            .Select(job => job.IsStep ? job with { RetryMs = 0, Problems = [] } : job));
        Request(tables, TableMessages.Request(TableRequestKind.Chore));
        if (TableJob.RunningStep(tables.Jobs) is not { IsStuck: true } stuck)
            return;
        Note(_failures, $"The {stuck} fails {stuck.Problems[0]}");
        var failed = tables.Rows.WithPrefix(TableHead.Data, KeyBytes.PrefixOf(stuck.Id), stuck.Cursor).First();
        tables.SetJobs(tables.Jobs.Select(job => !ReferenceEquals(job, stuck) ? job : job with
        {
            Cursor = failed.Name,
            RowsDone = job.RowsDone + 1,
        }));
    }

    private void Request(TableTransaction tables, ReadOnlyMemory<byte> request) =>
        new TableRequests(release, tables, clockMs: 0).Run(request);

    /// <summary>Drafts and applies one entry. Returns false if it is refused.</summary>
    private bool Enter(ScratchRows<TableHead> scratch, Action<TableTransaction> draft)
    {
        var tables = new TableTransaction(new(scratch.View), _state)
        {
            MaxResultBytes = maxResultBytes,
            RowsOfAChore = RowsOfAStep / 4,
            Surveys = SurveyOf,
        };
        try
        {
            draft(tables);
            tables.Rows.ThrowIfDiskFailed();
        }
        catch (CommandFailedException refused)
        {
            Note(_failures, $"The activation fails: {refused.Message}");
            return false;
        }

        var position = _state.Position + 1;
        var rows = CatalogFacts.Confirm(
            new(default, 0, default, default, [.. tables.Rows.Changes.All]), _state.Binding.HasFacts, position).Rows;
        Array.ForEach(rows, row => scratch.Put(row));
        _state = _state.After(rows, position);
        scratch.Spill();
        return true;
    }

    private IEnumerable<string> Check(IEnumerable<Row> rows, long totalBytes)
    {
        var state = _state with { Binding = new(_state.Binding.WithOwnFacts, schema), Jobs = [] };
        var own = release.StoredAt(state.Binding.Catalog.CompleteVersion).ToDictionary(table => table.Name);
        return state.Binding.Mismatch is not null ? [] : InSteps(
            rows.TakeWhile(row => row.Table == TableHead.Data && _warnings.Count < TrialReport.MaxRows),
            "reading the rows", totalBytes, row =>
            {
                if (state.Binding.TableOf(row) is { } bound && own.TryGetValue(bound.Stored.Name, out var table)
                    && table.ProblemOf(new(new(default), state), bound, row) is { } problem)
                    Note(_warnings, $"In {table.Name} at {TableRow.Of(row).KeyText}, {problem}");
            });
    }
}
