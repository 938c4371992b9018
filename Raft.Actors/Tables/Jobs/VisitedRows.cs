using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that a job visits in one step. Rows can move within an index while it runs, but never within their table.
/// So its last pass goes in the order of their keys, and the last key says what is done: a row that stays in the range
/// is visited exactly once, and no row twice. If the range has another order, a first pass follows that, and marks each
/// row. That leaves only the rows that have moved past it meanwhile.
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
        var begun = job with
        {
            Cursor = job.IsInFirstPass ? default : InTable(job.Cursor),
            End = InTable(job.End),
            IsInFirstPass = job.IsInFirstPass && !range.IsInKeyOrder,
        };
        var all = JobPlan.Through(tables, begun, TableHead.Data, _table.Stored.Prefix, _ => null);
        return begun.IsInFirstPass ? FirstPass(all.Job with { Cursor = job.Cursor }, visit) : LastPass(all, visit);
    }

    /// <summary>Its cursor also has the last place at its beginning, since new rows could outrun it.</summary>
    private JobPlan FirstPass(TableJob begun, Action<Row> visit)
    {
        var from = new CompactReader(begun.Cursor);
        var (after, last) = begun.Cursor.IsEmpty ? (default, range.LastPlace()) : (from.Blob(), from.Blob());
        return new(begun, last.IsEmpty ? [] : range.Places(after, last), name => Visit(name, begun, visit))
        {
            Includes = name => DueRow(name, begun) is { } row && range.HasAt(row, name.Value.Span),
            CursorAt = name => new CompactWriter().Blob(name.Value.Span).Blob(last.Span).Written,
        };
    }

    private JobPlan LastPass(JobPlan all, Action<Row> visit)
    {
        var names = range.RowsAfter(all.Job.Cursor, MaxSorted)?.TakeWhile(row => !all.Job.EndsBefore(row)) ?? all.Rows;
        return new(all.Job, names.Concat(DeleteMarks(all.Job)), name => Visit(name, all.Job, visit))
        {
            Includes = name => DueRow(name, all.Job) is { } row && range.Has(row),
        };
    }

    /// <summary>
    /// Gives a name behind the job's end before each deletion, so a step can end there. The library's own work would
    /// let the marks of many jobs pile up during a build.
    /// </summary>
    private IEnumerable<Row> DeleteMarks(TableJob begun)
    {
        var behind = Row.Key(TableHead.Data, (byte[])[.. begun.End.Span, 0]);
        foreach (var mark in _hasMarks ? tables.Rows.WithPrefix(TableHead.Entries, _marks) : [])
        {
            yield return behind;
            tables.Rows.Delete(mark);
        }
    }

    /// <summary>The row as it is now, because an earlier row of this step may have changed it; or null.</summary>
    private Row? DueRow(Row name, TableJob begun) =>
        begun.EndsBefore(name) || (_hasMarks && tables.Rows.Find(MarkOf(name)) is not null)
            ? null
            : tables.Rows.Find(name);

    private string? Visit(Row name, TableJob begun, Action<Row> visit)
    {
        var changes = tables.KeyChanges = [];
        visit(tables.Charge(tables.Rows.Find(name))!);
        tables.KeyChanges = null;

        // A row that the step has moved to a later key would be visited again, perhaps for ever.
        var added = changes.DistinctBy(one => Convert.ToBase64String(one.Key.Name.Span)).Where(one => one.IsAdded);
        foreach (var key in added.Select(one => one.Key).Append(name).Where(key => IsAhead(key, name, begun)))
        {
            tables.Rows.Put(MarkOf(key).With(new CompactWriter(2).Number(0).Written));
            _hasMarks = true;
        }

        return null;
    }

    /// <summary>Whether the last pass will still come to a key.</summary>
    private bool IsAhead(Row key, Row present, TableJob begun) =>
        key.Name.Span.StartsWith(_table.Stored.Prefix) && !begun.EndsBefore(key)
        && (begun.IsInFirstPass || Row.Order.Compare(key, present) > 0);

    private Row MarkOf(Row row) => Row.Key(TableHead.Entries, (byte[])[.. _marks, .. _table.KeyIn(row).Span]);

    /// <summary>A migration that keeps the keys gives their table another id.</summary>
    private ReadOnlyMemory<byte> InTable(ReadOnlyMemory<byte> name) => name.IsEmpty
        ? name
        : _table.KeyOf(name.Span[KeyBytes.PrefixOf(new CompactReader(name).Number()).Length..]).Name;
}
