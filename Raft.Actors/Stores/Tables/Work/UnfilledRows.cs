using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that a handler sets while a fill runs. It may have copied them from rows that are not filled yet, to where
/// no fill will come any more. They are filled when the handler has ended, because a fill can read its other writes.
/// </summary>
internal sealed class UnfilledRows(TableRelease release, TableTransaction tables)
{
    private readonly SortedDictionary<Row, (TableAccess Table, bool IsNew)> _rows = new(Row.Order);

    public void Add(TableAccess table, Row key, bool isNew) => _rows.TryAdd(key, (table, isNew));

    /// <exception cref="CommandFailedException">The command must wait for the fill, or for its correction.</exception>
    public void Fill()
    {
        if (TableJob.RunningFill(tables.Jobs) is not { } job)
            return;
        var running = release.Fills[(job.Version, job.Subject)];
        var complete = tables.Catalog.Steps.Where(step => step.Kind == StepKind.Fill && step.Version == job.Version)
            .TakeWhile(step => step.Path != job.Subject).Select(step => release.Fills[(step.Version, step.Path)]);
        try
        {
            foreach (var fill in complete.Where(fill => fill.Table != running.Table))
                Fill(fill, mayReplace: false, key => _rows[key].IsNew);
            if (job.Pass != FillPass.Trial)
                Fill(running, mayReplace: job.Pass == FillPass.Tried, job.Misses);
        }
        catch (CommandFailedException failed) when (!failed.IsTemporary)
        {
            throw tables.Postpone($"the command must wait until the fills are complete or corrected: {failed.Message}");
        }
    }

    private void Fill(TableFill fill, bool mayReplace, Func<Row, bool> isMissed)
    {
        var allowed = mayReplace ? fill : fill with { Overwrites = false };
        foreach (var (key, _) in _rows.Where(row => row.Value.Table == fill.Table && isMissed(row.Key)))
        {
            if (tables.Rows.Find(key) is { } row && fill.Table.MayFill(tables, row, allowed))
                fill.Table.Fill(tables, row, fill);
        }
    }
}
