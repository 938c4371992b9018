using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that a handler sets while a fill runs. It may have copied them from rows that are not filled yet, to where
/// no fill will come any more. They are filled when the handler has ended, because a fill can read its other writes.
/// </summary>
internal sealed class UnfilledRows(TableRelease release, TableTransaction tables)
{
    private readonly SortedDictionary<Row, (TableAccess Table, Row? Old)> _rows = new(Row.Order);

    /// <summary>The fills that have yet to reach a row that the handler has read.</summary>
    private readonly HashSet<TableFill> _awaited = [];

    /// <summary>The first change of a key has the row from before the command.</summary>
    public void Add(TableAccess table, Row key, Row? old) => _rows.TryAdd(key, (table, old));

    public void Read(TableAccess table, Row key) => _awaited.UnionWith(
        from job in tables.Jobs
        where job.Kind == JobKind.Fill && (job.Pass == FillPass.Trial || !job.Misses(key))
        let fill = release.Fills[(job.Version, job.Subject)]
        where fill.Table == table
        select fill);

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
            foreach (var fill in complete)
                Fill(fill, job: null);
            if (job.Pass != FillPass.Trial)
                Fill(running, job);
        }
        catch (CommandFailedException failed) when (!failed.IsTemporary)
        {
            throw tables.Postpone($"the command must wait until the fills are complete or corrected: {failed.Message}");
        }
    }

    /// <summary>
    /// Only new rows are filled. In an existing one, nothing tells a copy from the caller's choice. Nor does anything
    /// tell what a copy of another property should have been. So those commands wait.
    /// </summary>
    private void Fill(TableFill fill, TableJob? job)
    {
        var allowed = job is { Pass: FillPass.Plain } ? fill with { Overwrites = false } : fill;
        var mayCopy = _awaited.Any(one => one == fill || (one.Table != fill.Table && one.Field == fill.Field));
        var mayCopyOther = _awaited.Any(one => one.Field != fill.Field && TypeOf(one) == TypeOf(fill));
        foreach (var (key, (table, old)) in _rows)
        {
            var isDue = mayCopy || (old is null && job is not null);
            if (table != fill.Table || job?.Misses(key) == false || !(isDue || mayCopyOther)
                || tables.Rows.Find(key) is not { } row || !table.MayFill(tables, row, allowed)
                || (!isDue && old is not null && Equals(ValueIn(old), ValueIn(row))))
                continue;
            table.Fill(tables, row, fill);
            if (!(isDue && old is null) && !StoredJson.AreEqual(JsonOf(row), JsonOf(tables.Rows.Find(key)!)))
                throw new CommandFailedException($"it may store an unfilled value in {table.Name}.{fill.Column}");
        }

        object? ValueIn(Row row) => fill.Field.GetValue(fill.Table.RowIn(tables, row));

        static Type TypeOf(TableFill fill) => Nullable.GetUnderlyingType(fill.Field.FieldType) ?? fill.Field.FieldType;

        static JsonElement JsonOf(Row row) => StoredJson.Parse(TableRow.Of(row).Json);
    }
}
