using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>What operators see of the tables.</summary>
internal static class TableReports
{
    private const int MaxSymptoms = 8;

    private const string RollBack = "Or roll back, unless another shard has switched.";

    public static RaftVersions VersionsOf(TableState state, TableRelease release)
    {
        var catalog = state.Binding.Declared;
        return new(catalog.Version, state.Binding.Schema.Newest, catalog.CompleteVersion, [], [])
        {
            Fills = state.Jobs.Count(job => job.Phase == MigrationPhase.Activated),
            HasReplacedSteps = state.Binding.Schema.Oldest >= catalog.Version,
            Waiting = PausedBy(state.Binding, release) is [_, ..] paused ? NamesOf(paused) : null,
            Copy = TableJob.CopyIn(state.Jobs) is { } copy ? ReportOf(copy) : CopyReport.None,
        };
    }

    /// <summary>The migrations for whose switch some requests have to wait.</summary>
    public static List<Migration> PausedBy(CatalogBinding binding, TableRelease release) =>
        [.. release.Migrations.Pending(binding.Declared).Where(one => one.Paused.Any())];

    public static IEnumerable<Symptom> SymptomsOf(TableState state, TableRelease release) => state.Jobs
        .Where(job => (job.IsStuck && job.Order?.Halt != JobHalt.Waits) || job.Phase == MigrationPhase.Failed)
        .Take(MaxSymptoms)
        .Select(job => job.Kind switch
        {
            JobKind.Fill => UnfinishedFills.SymptomOf(job),
            _ when job.AwaitsFill => UnfinishedFills.SymptomOf(job),
            JobKind.Build => Stuck(job, $"Rows violate the index {job.Subject}, so it cannot be searched."),
            JobKind.CheckParents => Stuck(job, $"Rows from before the reference {job.Subject} have no parent."),
            _ when job.Phase == MigrationPhase.Failed =>
                Stuck(job, $"The copy for version {job.Version} has failed, and is discarded."),
            JobKind.Copy => Stuck(job, $"The {job} cannot continue.") with
            {
                Advice = "The old table is whole. Deploy a corrected migration, and the copy begins again. If the "
                    + "migration has back, you can instead send a command that replaces or removes that row.",
            },
            _ => Stuck(job, $"The {job} cannot continue."),
        })
        .Concat(PauseOf(state, release));

    public static IEnumerable<Symptom> PausedIn(TableState state, string why) => state.Jobs
        .Where(job => job is { Grows: true, RetryMs: not TableJob.Never }).Take(1)
        .Select(job => new Symptom(
            CodeOf(job), null, $"The {job} is paused, because {why}.")
        {
            Advice = "Make more room, and the work continues.",
        });

    public static IReadOnlyList<TableSummary> Summarize(TableTransaction tables, TableRelease release) =>
    [
        .. from table in tables.Catalog.Tables
           let size = tables.SizeOf(table)
           let indexes = tables.Catalog.Indexes.Where(index => index.Table == table.Name).Select(index =>
               tables.BuildOf(index) is { } build
                   ? Show(index.Name, "building", build)
                   : new(index.Name, "ready", null, []))
           let work = tables.Jobs.Where(job => job.Id == table.Id
                   || ((job.Order is not null || job.Kind == JobKind.CheckParents)
                       && job.Subject.Split(':')[0] == table.Name)
                   || (job.Kind == JobKind.Fill && TableCatalog.IsWithin(job.Subject, table.Name)))
               .Select(job => Show($"{job}", job.Phase == MigrationPhase.Ready ? "ready" : "running", job))
               .Concat(Queued(tables, table)).Concat(Waiting(tables, release, table))
           let shape = tables.Catalog.Root.Find(table.Name)!
           select new TableSummary(
               table.Name, size.Rows, size.Bytes, [.. indexes], [.. work], TableBrowser.TypeOf(shape.Parts[0]),
               [.. TableBrowser.ColumnsOf(shape)]),
    ];

    private static string NamesOf(List<Migration> paused) =>
        string.Join(", ", paused.SelectMany(one => one.Paused).Distinct());

    private static CopyReport ReportOf(TableJob copy) => copy.Phase switch
    {
        MigrationPhase.Ready or MigrationPhase.Failed => new(copy.Version, null, copy.Problems),
        _ when copy.AwaitsFill => new(copy.Version, null, [UnfinishedFills.SymptomOf(copy).Sentence]),
        _ when copy.IsStuck => new(copy.Version, null, [$"The {copy} fails {copy.Problems[0]}"]),
        _ => new(copy.Version, FormattableString.Invariant($"{copy}: {copy.RowsDone} rows are done"), []),
    };

    private static IEnumerable<Symptom> PauseOf(TableState state, TableRelease release)
    {
        if (state.Binding.Fit != TableFit.Fits || PausedBy(state.Binding, release) is not [.., var last] paused)
            yield break;

        // A set shows one advice for all shards with the same sentence.
        var phase = TableJob.PhaseOf(last.Version, state.Binding.Catalog, state.Jobs);
        var job = state.Jobs.FirstOrDefault(one => paused.Exists(migration => migration.Source.Name == one.Subject)
            && one.Order is not null && phase == MigrationPhase.Declared)?.Order;
        yield return new(
            ProblemCode.TablesPaused, null,
            $"Requests for {NamesOf(paused)} wait for version {last.Version}"
                + (job is not null ? FormattableString.Invariant($", which waits for the job {job.Id}.")
                    : phase == MigrationPhase.Ready ? ", whose copy is ready."
                    : phase == MigrationPhase.Failed ? ", whose copy has failed." : "."))
        {
            Advice = phase switch
            {
                _ when job is not null => FormattableString.Invariant(
                    $"End it with raft tables --cancel-job {job.Id}, and run raft activate {last.Version}. {RollBack}"),
                MigrationPhase.Activated => "They continue when its migration has ended: see raft tables.",
                MigrationPhase.Ready => $"Run raft activate {last.Version}. {RollBack}",
                MigrationPhase.Failed => $"Deploy a corrected release. {RollBack}",
                _ => $"Finish the rollout, and run raft activate {last.Version}. {RollBack}",
            },
        };
    }

    private static Symptom Stuck(TableJob job, string sentence) =>
        new(CodeOf(job), null, sentence) { Detail = string.Join("; ", job.Problems) };

    private static ProblemCode CodeOf(TableJob job) => job.Kind switch
    {
        JobKind.Build or JobKind.CheckParents => ProblemCode.IndexFailed,
        JobKind.Visit or JobKind.Remove => ProblemCode.JobFailing,
        JobKind.Copy => ProblemCode.MigrationFailing,
        _ => ProblemCode.FillFailing,
    };

    private static IEnumerable<TableWork> Queued(TableTransaction tables, StoredTable table) =>
        from job in tables.Jobs.Where(job => job.Order is not null && job.Subject == table.Name)
            .DistinctBy(job => job.Lane)
        let queue = new JobQueue(tables.Rows, job)
        where queue.Length > 0
        let name = FormattableString.Invariant(
            $"queue of {job.Order!.Name} in {table.Name} (length {queue.Length}, next job {queue.First})")
        select new TableWork(name, "waiting", null, []);

    /// <summary>A pending migration of a table whose rows are not being copied now.</summary>
    private static IEnumerable<TableWork> Waiting(TableTransaction tables, TableRelease release, StoredTable table) =>
        from migration in release.Migrations.Pending(tables.Catalog)
        where migration.Source.Name == table.Name
            && !tables.Jobs.Any(job => job.Kind == JobKind.Copy && job.Id == table.Id)
        let state = tables.PhaseOf(migration.Version) switch
        {
            MigrationPhase.Declared or MigrationPhase.Failed => "not activated",
            MigrationPhase.Ready => "ready",
            _ => "waiting",
        }
        select new TableWork($"migration of {table.Name} to version {migration.Version}", state, null, []);

    private static TableWork Show(string name, string state, TableJob job) =>
        new(name,
            job.AwaitsFill || job.Order?.Halt is JobHalt.Waits or JobHalt.NeedsRelease ? "waiting"
                : job.IsStuck || job.Phase == MigrationPhase.Failed ? "failed" : state,
            job.Kind == JobKind.Fill ? null : job.RowsDone, [.. job.Problems]);
}
