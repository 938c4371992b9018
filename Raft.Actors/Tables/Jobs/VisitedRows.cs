using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The rows that a job visits in one step. Rows can move within an index while it runs, but never within their table.
/// So it passes them in the order of their keys, and the last key says what is done: it finds each row that stays in
/// the range exactly once, and no row twice. If the range has another order, that pass only takes a note of each row,
/// and then the job visits the rows of its <see cref="JobNotes"/>, as a SQL cursor with a sorted result does.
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
    private readonly JobNotes _notes = new(tables.Rows, job.Order!);
    private VisitCursor _at = VisitCursor.Read(job.Cursor);

    /// <summary>The note that has led to the present row, or null in the pass by key.</summary>
    private Row? _note;

    /// <summary>The job with the last key of its table, as the first step has found that.</summary>
    private TableJob Begun => field ??= JobPlan.WithEnd(
        tables, job with { End = InTable(job.End) }, TableHead.Data, _table.Stored.Prefix);

    public JobPlan Plan()
    {
        // A release or a migration can change the order. The rows that are left then get new notes.
        if (_at.Range != range.Print && (_at.Round > 0 || !range.IsInKeyOrder))
            _at = _at with { Range = range.Print, Round = _at.Round + 1 };
        return new(Begun, (_at.Note.IsEmpty ? ByKey() : []).Concat(ByNote()), Visit)
        {
            Includes = IsDueNow,
            CursorAt = _ => (_at with { NoteBytes = _at.NoteBytes + _notes.Growth }).Write(),
        };
    }

    private IEnumerable<Row> ByKey()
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

    private IEnumerable<Row> ByNote()
    {
        foreach (var note in _notes.After(_at.Note, _at.Round))
        {
            (_note, _at) = (note, _at with { Note = note.Name });
            yield return _table.KeyOf(note.Value.Span);
        }
    }

    /// <summary>
    /// Uses up the row's note, and takes a new one if its turn is still to come. It reads the row anew, because that
    /// may have left the range.
    /// </summary>
    private bool IsDueNow(Row name)
    {
        var key = _table.KeyIn(name);
        var place = !_notes.Excludes(key) && tables.Rows.Find(name) is { } row ? range.PlaceOf(row) : default;
        if (_note is not null)
            _notes.Remove(_note);
        if (place.IsEmpty)
            return false;
        if (_note is null ? _at.Round == 0 : _notes.IsOf(_note, _at.Round))
            return true;
        _notes.Add(key, _at.Round, place, range.IsDescending);
        return false;
    }

    private string? Visit(Row name)
    {
        var changes = tables.ChangedKeys = [];
        visit(tables.Charge(tables.Rows.Find(name))!);
        tables.ChangedKeys = null;

        // A row that the step has given a later key would be visited again, perhaps for ever.
        var added = changes.Where(one => MayBeAhead(one.Key))
            .DistinctBy(one => Convert.ToBase64String(one.Key.Name.Span)).Where(one => one.IsAdded);
        foreach (var (key, _) in added)
            _notes.Exclude(_table.KeyIn(key));
        return null;
    }

    /// <summary>Whether the job may still come to a key. Any key can have the note of a row that was removed.</summary>
    private bool MayBeAhead(Row name) => name.Name.Span.StartsWith(_table.Stored.Prefix) && !Begun.EndsBefore(name)
        && (_at.Round > 0 || _table.KeyIn(name).Span.SequenceCompareTo(_at.Key.Span) > 0);

    /// <summary>A migration that keeps the keys gives their table another id.</summary>
    private ReadOnlyMemory<byte> InTable(ReadOnlyMemory<byte> name) => name.IsEmpty
        ? name
        : _table.KeyOf(name.Span[KeyBytes.PrefixOf(new CompactReader(name).Number()).Length..]).Name;
}
