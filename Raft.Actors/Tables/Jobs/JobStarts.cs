using Raft.Actors.Driver;

namespace Raft.Actors.Machines;

/// <summary>Starts jobs from the handlers of a release.</summary>
/// <param name="release">The release.</param>
/// <param name="shard">The group's place in its set, or null.</param>
internal sealed class JobStarts(TableRelease release, ShardPlace? shard)
{
    private readonly TableScope _scope = (TableScope)HandlerScope.ToChange(release.Handlers);

    private TableTransaction Tables => _scope.Tables;

    /// <summary>The bounds of the range are fixed here, because the rows from which they come may change.</summary>
    public RaftJob Visit(IRaftJob command)
    {
        var (stored, name) = (release.Handlers.WriteCommand(command), TypeNames.KeyOf(command.GetType()));
        var declared = release.Jobs.GetValueOrDefault(name) ?? throw new InvalidOperationException(
            $"{command.GetType().Name} has an ordinary handler. Register it with Job, and not with Command");
        var range = declared.RangeIn(release, Tables, command);
        return Start(new(JobKind.Visit, Id: 0, range.Table.Name, range.Version), name, new(stored, range.Write()))
            .Shown;
    }

    /// <summary>A row has at most one removal, and that of a missing row is done at once.</summary>
    public RaftJob Removal(TableAccess table, object key)
    {
        var (name, row) = table.Find(table.ToChange(), key);
        var bytes = table.BoundIn(Tables).KeyIn(name);
        if (Tables.RemovalOf(table.Name, bytes) is { } running)
            return running.Shown;
        if (row is not null)
            new RemovalWalk(release, Tables, new(table, row)).CheckStart();
        var version = Tables.Catalog.MigrationOf(table.Name, list: "");
        var job = Start(new(JobKind.Remove, Id: 0, table.Name, version) { End = bytes }, JobOrder.Removal, default);
        return row is null ? new JobRecords(Tables).End(job, RaftJobState.Done) : job.Shown;
    }

    private TableJob Start(TableJob job, string name, JobTask task) =>
        new JobRecords(Tables).Start(job, name, task, _scope.Context.Index, shard);
}
