namespace Raft.Actors.Machines;

/// <summary>What a step of an application's job needs of its entry.</summary>
/// <param name="Context">The entry's context.</param>
/// <param name="Leader">What only the leader knows.</param>
/// <param name="AwaitsHandover">See <see cref="ReleaseHandover.Request"/>.</param>
/// <param name="CommandOf">Reads the stored command of a job.</param>
internal readonly record struct JobInputs(
    CommandContext Context, ILeaderInputs Leader, Func<bool> AwaitsHandover,
    Func<TableScope, ReadOnlyMemory<byte>, JobCommand> CommandOf);

/// <summary>The command of a job.</summary>
/// <param name="Value">Its object.</param>
/// <param name="Run">Runs the function for one row, perhaps again with other values, and checks its changes.</param>
internal sealed record JobCommand(object Value, Action<Action<TableTransaction, object>> Run);

/// <summary>
/// One step of a job that a command has started. It treats each row as a small command, so the references, the timers
/// and a migration's copy are in order after any of them, and the step can end there.
/// </summary>
/// <param name="release">The leader's release.</param>
/// <param name="tables">The transaction.</param>
/// <param name="inputs">The entry.</param>
/// <param name="whyFull">Why the step must not add data, or null.</param>
internal sealed class JobStep(TableRelease release, TableTransaction tables, JobInputs inputs, string? whyFull)
    : IDisposable
{
    private readonly TableScope _scope =
        new(release.Handlers, tables, tables.Before.Work with { Touched = [] }, inputs.Context)
        {
            Leader = inputs.Leader,
        };

    private readonly RowChanges _before = tables.Rows.Changes.Copy();
    private readonly MigrationCopy? _copy = MigrationCopy.In(release, tables);

    /// <exception cref="CommandFailedException">The job cannot take a step now.</exception>
    public JobPlan PlanOf(TableJob job)
    {
        var table = release.TableOf(job.Subject) ?? throw StoredJson.Unknown($"the table {job.Subject}");
        (tables.CommandName, tables.IsJobStep) = (job.Order!.Command, true);
        if (job.Kind == JobKind.Remove)
            return PlanOfRemoval(job, table);

        var declared = release.Jobs.GetValueOrDefault(job.Order.Name)
            ?? throw StoredJson.Unknown($"the job '{job.Order.Name}'");
        var command = inputs.CommandOf(_scope, new JobRecords(tables).CommandOf(job.Order));
        var range = declared.RangeIn(release, tables, command.Value);
        if (range.Table != table)
            throw TableFailure.NeedsUpgrade($"it has begun on {table.Name}, and this release has {range.Table.Name}");
        return new VisitedRows(tables, range, job, row =>
        {
            command.Run((within, value) =>
            {
                within.Runs(declared.Code, value);
                declared.Step(value, table.KeyIn(within, row), table.Give(within, row));
            });
            Settle();
        }).Plan();
    }

    public void Dispose() => _scope.Dispose();

    private JobPlan PlanOfRemoval(TableJob job, TableAccess table)
    {
        if (tables.Rows.Find(table.BoundIn(tables).KeyOf(job.End.Span)) is not { } root)
            return new(job, [], _ => null);
        if (job.IsUnchecked)
        {
            var looks = new RemovalCheck(release, tables, new(table, root)).From(job.Cursor);
            return new(job, looks, _ => null) { Includes = _ => false };
        }

        var walk = new RemovalWalk(release, tables, new(table, root));
        return new(job, walk.Rows(), _ =>
        {
            walk.Due.ForEach(node => node.Table.Delete(tables, node.Row, cascades: false));
            Settle();
            return null;
        });
    }

    private void Settle()
    {
        tables.ThrowIfFailed();
        if (_scope.Missing is { } caught)
            throw caught;
        tables.CheckReferences();
        TableGrowth.Check(tables, _before, _scope.PendingWork, whyFull);
        if (_scope.PendingWork.Touched is { IsEmpty: false } || _scope.Stamp is not null)
        {
            var work = _scope.PendingWork.At(_scope.Stamp?.UtcMs ?? 0);
            foreach (var row in PendingWorkRows.Between(tables.Before.Work, work))
                tables.Rows.Put(row);
            _scope.Change(work with { Touched = [] });
        }

        _copy?.Follow(otherBytes: 0);
    }
}
