using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The two functions of a migration with <c>back</c>. Until the switch only the old form is stored, so an earlier
/// release can come back: each row is converted when a handler reads it, and converted back when a handler sets it.
/// </summary>
internal sealed class RowConverter
{
    private const int ProbedRows = 1000;

    private readonly TableRelease _release;
    private readonly TableAccess _table;
    private readonly Func<object, object?> _convert, _back;

    /// <summary>The indexes that both records have, with the members that they sort by.</summary>
    private readonly List<(TableIndex Index, StoredMember[] Old, StoredMember[] New)> _shared;

    private volatile bool _isProbed;

    public RowConverter(
        TableRelease release, TableAccess former, TableAccess table, Func<object, object?> convert,
        Func<object, object?> back)
    {
        (_release, Former, _table, _convert, _back) = (release, former, table, convert, back);
        _shared =
        [
            .. from own in table.Indexes
               from old in former.Indexes.Where(one => LayoutOf(former, one.Index) == LayoutOf(table, own.Index))
               select (own.Index, old.Members, own.Members),
        ];

        static string LayoutOf(TableAccess table, TableIndex index) => string.Join(
            ',', index.Columns.Select(name => TableCatalog.LayoutOf(TableCatalog.ColumnOf(table.Shape, name))));
    }

    /// <summary>The table with the old record.</summary>
    public TableAccess Former { get; }

    /// <summary>The lists whose order the switch does not change: see <see cref="TableStep.KeptLists"/>.</summary>
    public IEnumerable<string> SharedLists => _shared.Select(one => string.Join(',', one.Index.Columns));

    private JsonFormat Format => _release.Format;

    /// <summary>Whether the old form's index can answer for one of the new record.</summary>
    public bool Shares(TableIndex index) => _shared.Exists(one => one.Index == index);

    /// <summary>Converts a row. It is thread-safe.</summary>
    /// <exception cref="CommandFailedException">The function has failed.</exception>
    public object Convert(object old)
    {
        var row = Call(_convert, old, "its migration");
        return ChangedIndex(old, row) is { } problem ? throw new CommandFailedException(problem) : row;
    }

    public bool CanConvert(object old) => TryCall(_convert, old) is { } row && ChangedIndex(old, row) is null;

    /// <summary>
    /// Refuses to rely on the shared indexes if the function changes their values in one of the first rows. A search
    /// could not notice that by itself, because it would not find such a row. Only a dry run looks at all rows.
    /// </summary>
    public void ProbeIndexes(TableTransaction tables, BoundTable table)
    {
        if (_isProbed || _shared.Count == 0)
            return;
        foreach (var stored in tables.Rows.WithPrefix(TableHead.Data, table.Stored.Prefix).Take(ProbedRows))
        {
            if (Former.ProblemOf(new(tables.Rows, tables.Before), table, stored) is null
                && Former.RowIn(tables, stored) is var old && TryCall(_convert, old) is { } row
                && ChangedIndex(old, row) is { } problem)
                throw tables.RefuseOnAllNodes(
                    $"no index of {_table.Name} can be used, because at {TableRow.Of(stored).KeyText}, {problem}");
        }

        _isProbed = true;
    }

    /// <summary>Converts a row for the copy, which must store what handlers have seen until then.</summary>
    public object ConvertTwice(object old) => Convert(old) is var row && IsRepeatable(old, row)
        ? row
        : throw new CommandFailedException(
            "its migration gives two different results. It must not use the clock or random values");

    /// <summary>The row that a handler reads.</summary>
    public object Read(TableTransaction tables, Row stored)
    {
        var old = Former.RowIn(tables, stored);
        try
        {
            return Convert(old);
        }
        catch (CommandFailedException failed)
        {
            throw tables.RefuseOnAllNodes(
                $"the row {TableRow.Of(stored).KeyText} of {_table.Name} cannot be read, because {failed.Message}");
        }
    }

    /// <summary>The old record for a row that a handler sets.</summary>
    /// <param name="tables">The transaction.</param>
    /// <param name="replaced">The stored row with that key, or null.</param>
    /// <param name="row">The new record.</param>
    public object Back(TableTransaction tables, Row? replaced, object row)
    {
        var wanted = StoredJson.Parse(Format.WriteValue(row, _table.RowType));
        var before = replaced is null ? null : Former.RowIn(tables, replaced);
        if (_shared.Exists(one => one.Index.IsUnique))
            ProbeIndexes(tables, _table.BoundIn(tables));
        var (old, problem) = TryBack(before, row, wanted);
        return old ?? throw tables.RefuseOnAllNodes(
            $"this row of {_table.Name} cannot be stored before the migration of version {_table.MigratesAt} is "
            + $"activated and complete, because {problem}");
    }

    /// <summary>The JSON of a stored row in the new form, or null if the function fails on it.</summary>
    public JsonElement? NewForm(TableTransaction tables, Row stored) =>
        TryCall(_convert, Former.RowIn(tables, stored)) is { } row ? JsonOf(row, _table) : null;

    /// <summary>
    /// Converts a stored row back and forth. Returns the properties of the old record that this changes, and why a
    /// command could not save the row as it is. A row that cannot be converted is for the copy to report.
    /// </summary>
    public (List<string> Discarded, string? Problem) RoundTrip(TableTransaction tables, Row stored)
    {
        try
        {
            using var culture = InvariantScope.Begin();
            var old = Former.RowIn(tables, stored);
            var row = Convert(old);
            var seen = TryCall(_back, row);
            return seen is not null && AreSame(old, seen, Former) ? ([], null) : (
                seen is null ? [] : Differences(JsonOf(old, Former), JsonOf(seen, Former)),
                TryBack(old, row, JsonOf(row, _table)).Problem);
        }
        catch (Exception wrong) when (wrong is not OutOfMemoryException)
        {
            return ([], null);
        }

        static List<string> Differences(JsonElement old, JsonElement seen) =>
            old.ValueKind != JsonValueKind.Object || seen.ValueKind != JsonValueKind.Object ? ["the value"]
            : [
                .. old.EnumerateObject().Where(part => !seen.TryGetProperty(part.Name, out var same)
                        || !StoredJson.AreEqual(part.Value, same, isExact: true))
                    .Select(part => part.Name),
            ];
    }

    private (object? Old, string? Problem) TryBack(object? before, object row, JsonElement wanted)
    {
        try
        {
            var plain = Call(_back, row, "back");
            var (old, isWhole) = WithUnconverted(plain, before, wanted);
            return isWhole && Gives(old) ? (old, null)
                : isWhole && !Gives(plain) ? (null, $"{Former.RowType.Name} cannot hold one of its values")
                : (null, $"it changes an item of a collection in which {Former.RowType.Name} has values that the "
                    + "migration discards, and an earlier release would lose them");
        }
        catch (CommandFailedException failed)
        {
            return (null, failed.Message);
        }

        // Only what is stored counts. A local time in memory still knows which of two equal hours it means.
        bool Gives(object old) => StoredJson.AreEqual(
            wanted, JsonOf(Convert(Parse(Format.WriteValue(old, Former.RowType, refusesNull: false))), _table));
    }

    private string? ChangedIndex(object old, object row)
    {
        foreach (var (index, before, after) in _shared)
        {
            for (var at = 0; at < before.Length; at++)
            {
                if (!SortAlike(index.Columns[at], before[at].Field.GetValue(old), after[at].Field.GetValue(row)))
                    return $"its migration changes {index.Columns[at]}, so a search would use the old value. Remove "
                        + $"that [RaftIndex] from {Former.RowType.Name}, so that searches wait for the switch";
            }
        }

        return null;
    }

    private bool IsRepeatable(object old, object row) => AreSame(row, Convert(old), _table);

    private bool AreSame(object one, object other, TableAccess table) =>
        StoredJson.AreEqual(JsonOf(one, table), JsonOf(other, table), isExact: true);

    /// <summary>
    /// Keeps what the migration discards, as long as the command has not changed it. An earlier release needs it after
    /// a rollback, and so does a corrected function. A property whose old value would change the new row is not kept:
    /// it was merged into one that the command has changed.
    /// </summary>
    private (object Old, bool IsWhole) WithUnconverted(object next, object? before, JsonElement wanted)
    {
        var seen = Seen(before);
        if (before is null || (seen is not null && AreSame(before, seen, Former)))
            return (next, true);
        var (stored, plain, isReadable) = (JsonOf(before, Former), JsonOf(next, Former), seen is not null);
        if (!isReadable)
        {
            // The part of the row on which the functions work shows what they discard.
            var part = UnconvertedValues.MostOf(stored, plain, json => Seen(Parse(json)) is not null, false);
            (stored, seen) = (StoredJson.Parse(part), Seen(Parse(part)) ?? next);
        }

        // A row on which the function fails is never refused, because the copy waits until a command replaces it.
        var (merged, isWhole) = UnconvertedValues.Keep(stored, JsonOf(seen!, Former), plain);
        return isReadable && !isWhole
            ? (next, false)
            : (Parse(UnconvertedValues.MostOf(StoredJson.Parse(merged), plain, Fits, keepsLists: isReadable)), true);

        object? Seen(object? old) => TryCall(_back, TryCall(_convert, old));

        bool Fits(ReadOnlyMemory<byte> json) =>
            TryCall(_convert, Parse(json)) is { } row && StoredJson.AreEqual(wanted, JsonOf(row, _table));
    }

    private object Parse(ReadOnlyMemory<byte> json) =>
        Format.Read("", json, Former.RowType) is var read && read.Value is not null
            ? read.Value
            : throw new CommandFailedException(read.Problem);

    /// <summary>Null for a row on which the function fails. A command may replace it.</summary>
    private object? TryCall(Func<object, object?> function, object? row)
    {
        try
        {
            return row is null ? null : Call(function, row, "");
        }
        catch (CommandFailedException)
        {
            return null;
        }
    }

    // The scope hides the tables and the command's context: a reader of the feed has neither.
    private object Call(Func<object, object?> function, object row, string name)
    {
        using var scope = new HandlerScope(_release.Handlers, PendingWork.Empty, null);
        try
        {
            return function(row) ?? throw new InvalidOperationException("The function has returned null");
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            throw new CommandFailedException($"{name} threw {broken.GetType().Name}: {broken.Message}");
        }
    }

    private JsonElement JsonOf(object row, TableAccess table) =>
        StoredJson.Parse(Format.WriteValue(row, table.RowType, refusesNull: false));

    /// <summary>Whether an index has the same bytes for the values of a property in both forms.</summary>
    private bool SortAlike(string column, object? old, object? next) =>
        Former.BytesOf(old, TableCatalog.ColumnOf(Former.Shape, column)!)
            .SequenceEqual(_table.BytesOf(next, TableCatalog.ColumnOf(_table.Shape, column)!));
}
