using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that a job visits in one step. Rows can move within an index while it runs, but never within their table.
/// So it goes in the order of their keys whatever its range is, and the last key says what is done: a row that stays in
/// the range is visited exactly once, and no row twice.
/// </summary>
/// <param name="tables">The transaction.</param>
/// <param name="range">The job's range as the step begins.</param>
/// <param name="job">The job.</param>
internal sealed class VisitedRows(TableTransaction tables, TableScan range, TableJob job)
{
    /// <summary>Each step sorts the keys of a range up to this size. For a larger one, it filters the table.</summary>
    private const int MaxSorted = 10_000;

    private readonly BoundTable _table = range.Table.BoundIn(tables);
    private readonly byte[] _marks = JobRecords.MarksOf(job.Order!);
    private bool _hasMarks;

    /// <param name="visit">Runs the user's step for a row.</param>
    public JobPlan Plan(Action<Row> visit)
    {
        _hasMarks = tables.Rows.WithPrefix(TableHead.Entries, _marks).Any();
        var begun = job with { Cursor = InTable(job.Cursor), End = InTable(job.End) };
        var all = JobPlan.Through(tables, begun, TableHead.Data, _table.Stored.Prefix, _ => null);
        var names = range.RowsAfter(all.Job.Cursor, MaxSorted)?.TakeWhile(row => !all.Job.EndsBefore(row)) ?? all.Rows;
        return new(all.Job, names, Visit)
        {
            // An earlier row of this step may have changed it.
            Includes = name => tables.Rows.Find(name) is { } row && range.Has(row)
                && !(_hasMarks && tables.Rows.Find(MarkOf(name)) is not null),
        };

        string? Visit(Row name)
        {
            var changes = tables.KeyChanges = [];
            visit(tables.Charge(tables.Rows.Find(name))!);
            tables.KeyChanges = null;

            // A row that the step has moved to a later key would be visited again, perhaps for ever.
            foreach (var added in changes.DistinctBy(one => Convert.ToBase64String(one.Key.Name.Span))
                .Where(one => one.IsAdded && IsAhead(one.Key, name, all.Job)))
            {
                tables.Rows.Put(MarkOf(added.Key).With(new CompactWriter(2).Number(0).Written));
                _hasMarks = true;
            }

            return null;
        }
    }

    private bool IsAhead(Row key, Row present, TableJob begun) =>
        key.Name.Span.StartsWith(_table.Stored.Prefix) && Row.Order.Compare(key, present) > 0 && !begun.EndsBefore(key);

    private Row MarkOf(Row row) => Row.Key(TableHead.Entries, (byte[])[.. _marks, .. _table.KeyIn(row).Span]);

    /// <summary>A migration that keeps the keys gives their table another id.</summary>
    private ReadOnlyMemory<byte> InTable(ReadOnlyMemory<byte> name) => name.IsEmpty
        ? name
        : _table.KeyOf(name.Span[KeyBytes.PrefixOf(new CompactReader(name).Number()).Length..]).Name;
}
