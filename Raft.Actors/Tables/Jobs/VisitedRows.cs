using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that a job visits in one step. Rows can move within an index while it runs, but never within their table.
/// So its last pass goes in the order of their keys, and the last key says what is done: a row that stays in the range
/// is visited exactly once, and no row twice. If the range has another order, a first pass follows that, and marks each
/// row. That leaves only rows that were added or moved meanwhile. The first pass can begin again at any time, and does
/// so when a release or a migration has changed the order.
/// </summary>
/// <param name="tables">The transaction.</param>
/// <param name="range">The job's range as the step begins.</param>
/// <param name="job">The job.</param>
/// <param name="visit">Runs the user's step for a row.</param>
internal sealed class VisitedRows(TableTransaction tables, TableScan range, TableJob job, Action<Row> visit)
{
    /// <summary>Each step sorts the keys of a range up to this size. For a larger one, it filters the table.</summary>
    private const int MaxSorted = 10_000;

    private readonly BoundTable _table = range.Table.BoundIn(tables);
    private readonly byte[] _marks = JobRecords.MarksOf(job.Order!);
    private VisitCursor _at = VisitCursor.Read(job.Cursor);
    private bool _hasMarks, _hasMovedRows;

    private bool IsInFirstPass => !_at.Last.IsEmpty;

    /// <summary>The job with the last key of its table, as the first step has found that.</summary>
    private TableJob Begun => field ??= JobPlan.WithEnd(
        tables, job with { End = InTable(job.End) }, TableHead.Data, _table.Stored.Prefix);

    public JobPlan Plan()
    {
        _hasMarks = tables.Rows.WithPrefix(TableHead.Entries, _marks).Any();
        if (_at.Range != range.Print)
            _at = new(_at.Key, range.Print, default, range.IsInKeyOrder ? default : range.LastPlace());
        return new(Begun, FirstPass().Concat(LastPass()).Concat(DeleteMarks()), Visit)
        {
            Includes = IsDue,
            CursorAt = _ => _at.Write(),
        };
    }

    private IEnumerable<Row> FirstPass()
    {
        for (_hasMovedRows = IsInFirstPass; _hasMovedRows;)
        {
            _hasMovedRows = false;
            foreach (var (name, place) in range.Places(_at.Place, _at.Last))
            {
                _at = _at with { Place = place };
                yield return name;
                if (_hasMovedRows)
                    break;
            }
        }

        _at = _at with { Place = default, Last = default };
    }

    private IEnumerable<Row> LastPass()
    {
        var done = _at.Key.IsEmpty ? default : _table.KeyOf(_at.Key.Span).Name;
        var names = range.RowsAfter(done, MaxSorted)
            ?? tables.Rows.WithPrefix(TableHead.Data, _table.Stored.Prefix, done);
        foreach (var name in names.TakeWhile(name => !Begun.EndsBefore(name)))
        {
            _at = _at with { Key = _table.KeyIn(name) };
            yield return name;
        }
    }

    /// <summary>
    /// Gives a name behind the job's end before each deletion, so a step can end there. The library's own work would
    /// let the marks of many jobs pile up during a build.
    /// </summary>
    private IEnumerable<Row> DeleteMarks()
    {
        var behind = Row.Key(TableHead.Data, (byte[])[.. Begun.End.Span, 0]);
        foreach (var mark in _hasMarks ? tables.Rows.WithPrefix(TableHead.Entries, _marks) : [])
        {
            _at = _at with { Key = _table.KeyIn(behind) };
            yield return behind;
            tables.Rows.Delete(mark);
        }
    }

    /// <summary>It reads the row anew, because an earlier row of this step may have changed it.</summary>
    private bool IsDue(Row name) =>
        (IsInFirstPass ? IsAhead(name) : !Begun.EndsBefore(name))
        && !(_hasMarks && tables.Rows.Find(MarkOf(name)) is not null)
        && PlaceOf(name) is { IsEmpty: false } place && (!IsInFirstPass || place.Span.SequenceEqual(_at.Place.Span));

    private string? Visit(Row name)
    {
        var changes = tables.ChangedKeys = [];
        visit(tables.Charge(tables.Rows.Find(name))!);
        tables.ChangedKeys = null;

        // A row that the step has given a later key would be visited again, perhaps for ever.
        var keys = changes.Prepend((Key: name, IsAdded: true)).Where(one => IsAhead(one.Key))
            .DistinctBy(one => Convert.ToBase64String(one.Key.Name.Span));
        foreach (var (key, isDone) in keys)
        {
            if (isDone)
                Mark(key);
            else if (IsInFirstPass)
                Follow(key);
        }

        return null;
    }

    private void Mark(Row name)
    {
        tables.Rows.Put(MarkOf(name).With(new CompactWriter(2).Number(0).Written));
        _hasMarks = true;
    }

    /// <summary>The step has changed another row, which the first pass must find in its new place.</summary>
    private void Follow(Row name)
    {
        _hasMovedRows = true;
        if (PlaceOf(name) is { IsEmpty: false } place
            && place.Span.SequenceCompareTo(_at.Last.Span) > 0 != range.IsDescending)
            _at = _at with { Last = place };
    }

    private ReadOnlyMemory<byte> PlaceOf(Row name) => tables.Rows.Find(name) is { } row ? range.PlaceOf(row) : default;

    /// <summary>Whether the last pass will still come to a key.</summary>
    private bool IsAhead(Row name) => name.Name.Span.StartsWith(_table.Stored.Prefix) && !Begun.EndsBefore(name)
        && _table.KeyIn(name).Span.SequenceCompareTo(_at.Key.Span) > 0;

    private Row MarkOf(Row row) => Row.Key(TableHead.Entries, (byte[])[.. _marks, .. _table.KeyIn(row).Span]);

    /// <summary>A migration that keeps the keys gives their table another id.</summary>
    private ReadOnlyMemory<byte> InTable(ReadOnlyMemory<byte> name) => name.IsEmpty
        ? name
        : _table.KeyOf(name.Span[KeyBytes.PrefixOf(new CompactReader(name).Number()).Length..]).Name;
}
