using Raft.Actors.Driver;

namespace Raft.Actors.Machines;

/// <summary>Starts jobs from the handlers of a release.</summary>
/// <param name="release">The release.</param>
/// <param name="shard">The group's place in its set, or null.</param>
internal sealed class JobStarts(TableRelease release, ShardPlace? shard)
{
    private readonly TableScope _scope = (TableScope)HandlerScope.ToChange(release.Handlers);

    private TableTransaction Tables => _scope.Tables;

    /// <summary>The range is computed once here, so that a wrong command fails and leaves no failing job.</summary>
    public RaftJob Visit(IRaftJob command)
    {
        var stored = release.Handlers.WriteCommand(command);
        var name = TypeNames.KeyOf(command.GetType());
        var declared = release.Jobs.GetValueOrDefault(name) ?? throw new InvalidOperationException(
            $"{command.GetType().Name} has an ordinary handler. Register it with Job, and not with Command");
        return Start(JobOf(JobKind.Visit, declared.RangeIn(release, Tables, command).Table), name, stored).Shown;
    }

    /// <summary>A row has at most one removal, and that of a missing row is done at once.</summary>
    public RaftJob Removal(TableAccess table, object key)
    {
        var (name, row) = table.Find(table.ToChange(), key);
        _scope.Started?.Add(JobOf(JobKind.Remove, table));
        var bytes = table.BoundIn(Tables).KeyIn(name);
        if (Tables.RemovalOf(table.Name, bytes) is { } running)
            return new JobRecords(Tables).StateOf(running)!;
        var isUnchecked = row is not null && !new RemovalWalk(release, Tables, new(table, row)).CheckStart();
        var job = Start(
            JobOf(JobKind.Remove, table) with { End = bytes, IsUnchecked = isUnchecked }, JobOrder.Removal,
            JobRecord.Write(release.References.CascadesBelow(table)));
        Tables.References.NoteStart();
        return row is null ? new JobRecords(Tables).End(job.Order!.Id, RaftJobState.Done) : job.Shown;
    }

    private static TableJob JobOf(JobKind kind, TableAccess table) => new(kind, Id: 0, table.Name);

    private TableJob Start(TableJob job, string name, ReadOnlyMemory<byte> command) =>
        new JobRecords(Tables).Start(job, name, command, _scope.Context.Index, shard);
}
