using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>What operators see of the tables.</summary>
internal static class TableReports
{
    private const int MaxSymptoms = 8;

    public static RaftVersions VersionsOf(TableState state, TableRelease release)
    {
        var catalog = state.Binding.Declared;
        List<string> waiting =
        [
            .. release.Migrations.All.Where(one => one.Version > catalog.CompleteVersion && one.Converter is null)
                .SelectMany(one => one.Targets).Select(table => table.Name).Distinct(),
        ];
        return new(catalog.Version, state.Binding.Schema.Newest, catalog.CompleteVersion, [], [])
        {
            Fills = state.Jobs.Count(job => job.IsStep),
            HasReplacedSteps = state.Binding.Schema.Oldest >= catalog.Version,
            Waiting = waiting is [] ? null : string.Join(", ", waiting),
        };
    }

    public static IEnumerable<Symptom> SymptomsOf(TableState state) => state.Jobs.Where(job => job.IsStuck)
        .Take(MaxSymptoms)
        .Select(job => job.Kind switch
        {
            JobKind.Fill => UnfinishedFills.SymptomOf(job),
            _ when job.AwaitsFill => UnfinishedFills.SymptomOf(job),
            JobKind.Build => Stuck(job, $"Rows violate the index {job.Subject}, so it cannot be searched."),
            _ => Stuck(job, $"The {job} cannot continue."),
        });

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
                   || (job.Kind == JobKind.Fill && TableCatalog.IsWithin(job.Subject, table.Name)))
               .Select(job => Show($"{job}", "running", job)).Concat(Waiting(tables, release, table))
           let shape = tables.Catalog.Root.Find(table.Name)!
           select new TableSummary(
               table.Name, size.Rows, size.Bytes, [.. indexes], [.. work], TableBrowser.TypeOf(shape.Parts[0]),
               [.. TableBrowser.ColumnsOf(shape)]),
    ];

    private static Symptom Stuck(TableJob job, string sentence) =>
        new(CodeOf(job), null, sentence) { Detail = string.Join("; ", job.Problems) };

    private static ProblemCode CodeOf(TableJob job) => job.Kind switch
    {
        JobKind.Build => ProblemCode.IndexFailed,
        JobKind.Copy => ProblemCode.MigrationFailing,
        _ => ProblemCode.FillFailing,
    };

    /// <summary>A pending migration of a table whose rows are not being copied now.</summary>
    private static IEnumerable<TableWork> Waiting(TableTransaction tables, TableRelease release, StoredTable table) =>
        from migration in release.Migrations.All
        where migration.Source.Name == table.Name && migration.Version > tables.Catalog.CompleteVersion
            && !tables.Jobs.Any(job => job.Kind == JobKind.Copy && job.Id == table.Id)
        select new TableWork(
            $"{MigrationCopy.JobOf(migration, tables)}",
            migration.Version > tables.Catalog.Version ? "not activated" : "waiting", null, []);

    private static TableWork Show(string name, string state, TableJob job) =>
        new(name, job.AwaitsFill ? "waiting" : job.IsStuck ? "failed" : state,
            job.Kind == JobKind.Fill ? null : job.RowsDone, [.. job.Problems]);
}
