using System.Collections.Immutable;
using System.Text;

namespace Raft.Actors.Machines;

/// <summary>Carries out the library's own commands on the leader: those of nodes, and those of operators.</summary>
internal sealed class TableRequests(TableRelease release, TableTransaction tables, long clockMs)
{
    /// <summary>Null in a trial, which has no log.</summary>
    public ILeaderInputs? Leader { get; init; }

    /// <summary>What the caller of the request gets.</summary>
    public ReadOnlyMemory<byte> Reply { get; private set; }

    private TableCatalog Catalog => tables.Catalog;

    private TableSchema Schema => tables.Binding.Schema;

    /// <summary>
    /// Returns what the log calls the request. For a proposal of any other kind it returns null, and the catalog then
    /// has the leader's release.
    /// </summary>
    /// <exception cref="CommandFailedException">The proposal is refused, and its changes must be dropped.</exception>
    public string? Run(ReadOnlyMemory<byte> proposal)
    {
        var request = TableMessages.ReadRequest(proposal);
        if (request is (TableRequestKind.Declare, var schema))
            return Declare(schema);
        tables.SetCatalog(tables.Binding.WithOwnFacts);
        tables.Binding.CheckFits();
        HotReload.Check(Schema);
        UnfinishedFills.End(tables);
        MigrationCopy.In(release, tables)?.Adopt();
        switch (request)
        {
            case null:
                return ActivationRequest.Read(proposal) is { } order ? Activate(order) : null;
            case ((TableRequestKind.Chore or TableRequestKind.CleanUp) and var kind, _):
                new TableChore(release, tables, clockMs).Run(mayGrow: kind == TableRequestKind.Chore);
                return TableChore.Name;
            case (TableRequestKind.DropIndex, var name):
                return DropIndex(IndexOf(name));
            case (TableRequestKind.RebuildIndex, var name):
                return RebuildIndex(IndexOf(name));
            case (TableRequestKind.Correct, var body):
                var corrector = new Corrector(release, tables, CorrectionOrder.Read(body), Leader?.History, clockMs);
                Reply = corrector.Run();
                return corrector.Name;
            case (TableRequestKind.Audit, _):
                return RowAudit.Name;
            case (TableRequestKind.AcceptFill, var path):
                return UnfinishedFills.Accept(tables, Encoding.UTF8.GetString(path.Span));
            default:
                throw TableFailure.NeedsUpgrade("the leader's version of RaftAkka does not know this request");
        }
    }

    private string Declare(ReadOnlyMemory<byte> bytes)
    {
        var schema = TableSchema.Read(bytes)
            ?? throw TableFailure.NeedsUpgrade("the leader's version of RaftAkka cannot read this declaration");
        var (next, differences) =
            CatalogMerge.Of(Catalog, schema with { FoundsAtOldest = tables.Binding.Release.FoundsAtOldest });
        if (CatalogAdvice.For(differences, Catalog) is { } mismatch)
            throw new CommandFailedException($"this release would misread the tables: {mismatch}");
        if (tables.Binding.Fit == TableFit.Fits
            && new CatalogBinding(next, tables.Binding.Release).Mismatch is { } lockedOut)
            throw new CommandFailedException($"this release would lock out that of the leader, for which {lockedOut}");
        tables.SetCatalog(next);
        return "a release declares its tables";
    }

    private TableIndex IndexOf(ReadOnlyMemory<byte> bytes)
    {
        var name = Encoding.UTF8.GetString(bytes.Span);
        return Catalog.Indexes.FirstOrDefault(index => index.Name == name)
            ?? throw new CommandFailedException($"there is no index {name}");
    }

    private string DropIndex(TableIndex index)
    {
        if (Schema.Indexes.Any(own => own.Name == index.Name))
            throw new CommandFailedException($"the running release declares {index.Name}. Deploy one without it first");
        tables.SetCatalog(Catalog.Next(Catalog.Root, Catalog.Indexes.Remove(index)));
        return $"the index {index.Name} is dropped";
    }

    private string RebuildIndex(TableIndex index)
    {
        if (tables.BuildOf(index) is { IsStuck: false })
            throw new CommandFailedException($"the index {index.Name} is being built already");
        tables.Rebuild(index);
        return $"the index {index.Name} is built again";
    }

    private string Activate(ActivationRequest order)
    {
        if (order.Version > Schema.Newest)
            throw TableFailure.NeedsUpgrade($"the leader's release has no step of version {order.Version}");
        ImmutableArray<TableStep> steps =
            [.. Schema.Steps.Where(step => step.Version > Catalog.Version && step.Version <= order.Version)];
        RefusePendingMessages(steps);
        UnfinishedFills.Check(tables, steps);
        var migrated = steps.Where(step => step.Kind == StepKind.Migrate).ToList();
        foreach (var version in migrated.Select(step => step.Version).Distinct())
        {
            if (MigrationCheck.Obstacle(release.Migrations, tables.Binding, version) is { } obstacle)
                throw new CommandFailedException(obstacle);
        }

        if (order.IsRehearsal || steps.IsEmpty)
            return $"version {order.Version} is checked";

        tables.SetCatalog(Catalog.Activate(order.Version, steps));
        UnfinishedFills.Forget(tables, steps.Where(step => step.Kind == StepKind.Drop).Select(step => step.Path));
        var copies = migrated.DistinctBy(step => step.Version)
            .Select(step => MigrationCopy.JobOf(release.Migrations.Of(step.Version).First(), tables));
        var erasures = Catalog.Tables.Where(table => table.Revision == Catalog.Revision)
            .Select(table => new TableJob(JobKind.EraseValues, table.Id, table.Name));
        tables.SetJobs([.. tables.Jobs, .. copies, .. erasures]);
        TableChore.NoteCompleteVersion(tables);
        return $"version {order.Version} is activated";
    }

    /// <summary>No release could ever run a timer or an effect whose type is dropped.</summary>
    private void RefusePendingMessages(ImmutableArray<TableStep> steps)
    {
        var (work, dropped) = (tables.Before.Work, steps.Select(step => step.Path).ToHashSet());
        if (!Catalog.Root.Parts.Any(part => dropped.Contains(part.Name) && TableSchema.GroupOf(part).Length > 0))
            return;
        var pending = work.Timers.Concat(work.UtcTimers)
            .Select(timer => TableSchema.NameOf(MessageKind.Command, TypedBytes.NameIn(timer.Command)!))
            .Concat(work.Effects.Select(effect => TableSchema.NameOf(MessageKind.Effect, effect.Kind)));
        if (pending.FirstOrDefault(dropped.Contains) is { } name)
            throw new CommandFailedException($"'{name}' cannot be dropped while timers or effects of it are pending");
    }
}
