using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>
/// The two requests of an activation. The first begins the copy that its migrations need, and locks nobody out. The
/// second is the point of no return, so it needs that copy to be ready. A dry run is only the first.
/// </summary>
internal sealed class TableActivation(TableRelease release, TableTransaction tables, int version)
{
    private readonly ImmutableArray<TableStep> _steps =
    [
        .. tables.Binding.Schema.Steps.Where(step => step.Version > tables.Catalog.Version && step.Version <= version),
    ];

    private TableCatalog Catalog => tables.Catalog;

    private TableJob? Copy => TableJob.CopyIn(tables.Jobs);

    /// <summary>The version of the copy that the steps need, or 0.</summary>
    private int Needed => _steps.LastOrDefault(step => step.Kind == StepKind.Migrate)?.Version ?? 0;

    /// <summary>Returns the version of the copy that the caller has to wait for, or 0.</summary>
    /// <exception cref="CommandFailedException">The version cannot be activated.</exception>
    public int Check()
    {
        if (version > tables.Binding.Schema.Newest)
            throw TableFailure.NeedsUpgrade($"the leader's release has no step of version {version}");
        if (release.Migrations.All.FirstOrDefault(one => one.Version <= version && Catalog.HasSwitched(one.Version)
            && FunctionPrints.Differs(tables, one)) is { } edited)
            throw new CommandFailedException(
                $"version {edited.Version} has migrated {edited.Source.Name} with another function, so that of this "
                + $"release has not run. Write Succeeds({Catalog.Version}). Delete the migration if it is the old one, "
                + $"or else give it the version {Catalog.Version + 1}");
        RefusePendingMessages(_steps);
        RefuseRunningJobs();
        UnfinishedFills.Check(tables, _steps);
        if (Needed == 0)
            return _steps.IsEmpty ? release.Migrations.Pending(Catalog, version).LastOrDefault()?.Version ?? 0 : 0;
        if (Copy is { Phase: MigrationPhase.Activated } earlier)
            throw new CommandFailedException($"the {earlier} has to end first: see raft tables");
        if (!tables.HasSafeDefaults)
            throw tables.RefuseOnAllNodes("a migration needs RaftAkka 0.9.0 on all members: finish that upgrade first");
        return MigrationCheck.Obstacle(release.Migrations, tables.Binding, version) is { } obstacle
            ? throw new CommandFailedException(obstacle)
            : Needed;
    }

    /// <summary>Returns what the log calls the request.</summary>
    public string Prepare()
    {
        if (Needed == 0 || (Copy?.Version == Needed && Copy.Phase != MigrationPhase.Failed))
            return $"version {version} is checked";
        MigrationCopy.Begin(release, tables, Needed);
        return $"the copy for version {version} begins";
    }

    /// <inheritdoc cref="Prepare"/>
    public string Switch()
    {
        if (_steps.IsEmpty)
            return Catalog.HasSwitched(version)
                ? $"version {version} is checked"
                : throw TableFailure.NotNow($"the migration of version {version} is still running");
        if (Needed > 0 && (Copy?.Version != Needed || Copy.Phase != MigrationPhase.Ready))
            throw Copy?.Version == Needed && Copy.Phase == MigrationPhase.Failed
                ? new CommandFailedException(CopyReport.Failure(Copy.Problems))
                : TableFailure.NotNow($"the copy for version {version} is not ready");

        var activated = Catalog.Activate(version, _steps);
        if (Needed > 0)
            MigrationCopy.In(release, tables)!.Switch(activated);
        else
            tables.SetCatalog(activated);
        UnfinishedFills.Forget(tables, _steps.Where(step => step.Kind == StepKind.Drop).Select(step => step.Path));
        var erasures = Catalog.Tables.Where(table => table.Revision == activated.Revision)
            .Select(table => new TableJob(JobKind.EraseValues, table.Id, table.Name));
        tables.SetJobs([.. tables.Jobs, .. erasures]);
        TableChore.NoteCompleteVersion(tables);
        return $"version {version} is activated";
    }

    /// <summary>
    /// A job that went on without a value of its command, among other keys, or in a later table of the same name, would
    /// change other rows than it was told to. One whose table has another name could never end.
    /// </summary>
    private void RefuseRunningJobs()
    {
        var needed = from job in tables.Jobs
                     where job.Order is not null
                     from step in _steps
                     where (step.Path == job.Subject && !step.KeptLists.Contains(""))
                         || TableCatalog.IsWithin(step.Path, TableSchema.NameOf(MessageKind.Command, job.Order!.Name))
                     let change = step.Kind == StepKind.Drop ? "dropped" : "replaced"
                     select FormattableString.Invariant(
                         $"'{step.Path}' cannot be {change} before the job {job.Order!.Id} has ended");
        if (needed.FirstOrDefault() is { } refusal)
            throw new CommandFailedException(
                $"{refusal}. Let a release that has it finish the job, or end that with raft tables --cancel-job");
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
