using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Writes what version 0.8.0 stores for a fill or an activation. <c>Released/</c> has the real data.</summary>
internal static class StoredFills
{
    /// <summary>Activates a version with a fill for each path, behind the jobs that run.</summary>
    public static void Activate(TableEngine engine, CommandContext context, int version, params string[] paths) => Add(
        engine, context, version, paths, isFirst: false,
        engine.Binding.Catalog.Activate(
            version, [.. paths.Select(path => new TableStep(version, StepKind.Fill, path))]));

    /// <summary>The result that activates a version whose migrations have not copied a row yet.</summary>
    public static ReadOnlyMemory<byte> ActivationOfCopy(TableEngine engine, int version)
    {
        var (catalog, source) = (engine.Binding.Catalog, engine.Migrations.All.First().Source.Name);
        var copy = new TableJob(JobKind.Copy, engine.Binding[source].Stored.Id, source, version);
        return ResultOf(
            engine, [copy],
            catalog.Activate(version, [.. engine.Schema.Steps.Where(step => step.Version > catalog.Version)]));
    }

    /// <summary>Puts a fill before the migrations of the active version.</summary>
    public static void Precede(TableEngine engine, CommandContext context, string path) =>
        Add(engine, context, engine.Binding.Catalog.Version, [path], isFirst: true, engine.Binding.Catalog);

    /// <summary>Activates a version with a migration of one table, behind the jobs that run.</summary>
    public static void QueueCopy(TableEngine engine, CommandContext context, int version, string table) => Add(
        engine, context, version, [table], isFirst: false,
        engine.Binding.Catalog.Activate(version, [.. engine.Schema.Steps.Where(step => step.Version == version)]),
        JobKind.Copy);

    private static void Add(
        TableEngine engine, CommandContext context, int version, string[] paths, bool isFirst, TableCatalog catalog,
        JobKind kind = JobKind.Fill)
    {
        var (rows, key) = (engine.Disk.Rows, MetaRows.Key(MetaKind.Jobs));
        var running = TableJob.ReadAll(new RowTransaction(rows.View).Find(key)?.Value ?? default);
        var fills = paths.Select(
            path => new TableJob(kind, engine.Binding[path.Split('.')[0]].Stored.Id, path, version));
        engine.Apply(context, ResultOf(engine, isFirst ? [.. fills, .. running] : [.. running, .. fills], catalog));
    }

    private static ReadOnlyMemory<byte> ResultOf(TableEngine engine, TableJob[] jobs, TableCatalog catalog) =>
        new TableResult(
            new(EntryCause.Tick), engine.Disk.Rows.Head.Position, ResultOutcome.Committed, default,
            [
                MetaRows.Key(MetaKind.Catalog).With(catalog.Write()),
                MetaRows.Key(MetaKind.Jobs).With(TableJob.WriteAll([.. jobs])),
            ]).Write();
}
