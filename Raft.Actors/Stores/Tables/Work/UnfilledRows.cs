using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that a handler sets while a fill runs. It may have copied them from rows that are not filled yet, to where
/// no fill will come any more. They are filled when the handler has ended, because a fill can read its other writes.
/// </summary>
internal sealed class UnfilledRows(TableRelease release, TableTransaction tables)
{
    private readonly SortedDictionary<Row, (TableAccess Table, bool IsNew)> _rows = new(Row.Order);

    /// <summary>The fills that have yet to reach a row that the handler has read.</summary>
    private readonly HashSet<TableFill> _awaited = [];

    public void Add(TableAccess table, Row key, bool isNew) => _rows.TryAdd(key, (table, isNew));

    public void Read(TableAccess table, Row row) => _awaited.UnionWith(tables.Jobs
        .Where(job => job.Kind == JobKind.Fill && (job.Pass == FillPass.Trial || !job.Misses(row)))
        .Select(job => release.Fills[(job.Version, job.Subject)]).Where(fill => fill.Table == table));

    /// <exception cref="CommandFailedException">The command must wait for the fill, or for its correction.</exception>
    public void Fill()
    {
        tables.Unfilled = null;                 // what the fills read is not copied
        var job = TableJob.RunningFill(tables.Jobs)!;
        var running = release.Fills[(job.Version, job.Subject)];
        var complete = tables.Catalog.Steps.Select(step => release.Fills.GetValueOrDefault((step.Version, step.Path)))
            .OfType<TableFill>().TakeWhile(fill => !ReferenceEquals(fill, running));
        try
        {
            foreach (var fill in complete.Where(MayBeCopiedPast))
                Fill(fill, mayReplace: true, _ => true);
            if (job.Pass != FillPass.Trial)
                Fill(running, mayReplace: job.Pass == FillPass.Tried, key =>
                    job.Misses(key) && (_rows[key].IsNew || MayBeCopiedPast(running)));
        }
        catch (CommandFailedException failed) when (!failed.IsTemporary)
        {
            throw tables.Postpone($"the command must wait until the fills are complete or corrected: {failed.Message}");
        }
    }

    /// <summary>Otherwise a value that the handler has stored is its own choice, even if it is the default.</summary>
    private bool MayBeCopiedPast(TableFill fill) => _awaited.Any(
        source => ReferenceEquals(source, fill) || (source.Table != fill.Table && source.Column == fill.Column));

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
