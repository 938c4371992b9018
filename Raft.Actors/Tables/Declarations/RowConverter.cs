using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// The two functions of a migration with <c>back</c>. Until the switch only the old form is stored, so an earlier
/// release can come back: each row is converted when a handler reads it, and converted back when a handler sets it.
/// </summary>
internal sealed class RowConverter
{
    private readonly TableRelease _release;
    private readonly TableAccess _table;
    private readonly Func<object, object?> _convert, _back;

    public RowConverter(
        TableRelease release, TableAccess former, TableAccess table, Func<object, object?> convert,
        Func<object, object?> back)
    {
        (_release, Former, _table, _convert, _back) = (release, former, table, convert, back);
        Indexes = new(former, table, old => TryCall(convert, old));
    }

    /// <summary>The table with the old record.</summary>
    public TableAccess Former { get; }

    public SharedIndexes Indexes { get; }

    private JsonFormat Format => _release.Format;

    /// <summary>Converts a row. It is thread-safe.</summary>
    /// <exception cref="CommandFailedException">The function has failed.</exception>
    public object Convert(object old)
    {
        var row = Call(_convert, old, "its migration");
        return Indexes.ChangeOf(old, row) is { } problem ? throw new CommandFailedException(problem) : row;
    }

    public bool CanConvert(object old) => TryCall(_convert, old) is { } row && Indexes.ChangeOf(old, row) is null;

    /// <summary>Converts a row for the copy, which must store what handlers have seen until then.</summary>
    public object ConvertTwice(object old) => Convert(old) is var row && IsRepeatable(old, row)
        ? row
        : throw new CommandFailedException(
            "its migration gives two different results. It must not use the clock or random values");

    /// <summary>The JSON of what <c>back</c> makes of a new record.</summary>
    /// <exception cref="CommandFailedException">The function has failed.</exception>
    public JsonElement OldForm(object row) => Former.JsonOf(Call(_back, row, "back"));

    /// <summary>The JSON of a stored row in the new form, or null if the function fails on it.</summary>
    public JsonElement? NewForm(TableTransaction tables, Row stored) =>
        TryCall(_convert, Former.RowIn(tables, stored)) is { } row ? _table.JsonOf(row) : null;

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
    /// <param name="key">The JSON of its key.</param>
    /// <param name="replaced">The stored row with that key, or null.</param>
    /// <param name="row">The new record.</param>
    public object Back(TableTransaction tables, byte[] key, Row? replaced, object row)
    {
        var wanted = StoredJson.Parse(Format.WriteValue(row, _table.RowType));
        Indexes.CheckWrite(
            tables, () => new(key, (replaced is null ? null : NewForm(tables, replaced)) ?? default), new(key, wanted));

        // After an activation no earlier release can return, so none needs what the migration discards.
        var before = replaced is null || tables.PhaseOf(_table.MigratesAt) == MigrationPhase.Activated
            ? null
            : Former.RowIn(tables, replaced);
        try
        {
            return ToStore(before, row, wanted);
        }
        catch (CommandFailedException failed)
        {
            throw tables.RefuseOnAllNodes(
                $"this row of {_table.Name} cannot be stored before the migration of version {_table.MigratesAt} has "
                + $"switched, because {failed.Message}");
        }
    }

    /// <summary>
    /// There is one candidate: what <c>back</c> returns, with the stored value wherever the command has changed
    /// nothing. So an earlier release finds what the migration discards, and so does a corrected function.
    /// </summary>
    private object ToStore(object? before, object row, JsonElement wanted)
    {
        var next = Call(_back, row, "back");
        var plain = Former.JsonOf(next);
        if (!Gives(Parse(plain)))
            throw new CommandFailedException($"{TypeNames.Show(Former.RowType)} cannot hold one of its values");
        if (before is null)
            return next;
        var seen = TryCall(_back, TryCall(_convert, before)) ?? throw new CommandFailedException(
            "the functions fail on the stored row, so nothing tells which of its values to keep. Deploy a corrected "
            + "migration, or remove that row first");
        var (stored, visible) = (Former.JsonOf(before), Former.JsonOf(seen));
        if (StoredJson.AreEqual(stored, visible, isExact: true))
            return next;
        var (json, isWhole) = UnconvertedValues.Keep(stored, visible, plain);
        return isWhole && Parse(StoredJson.Parse(json)) is var merged && Gives(merged)
            ? merged
            : throw new CommandFailedException(
                $"it changes a list or a value that has more in {TypeNames.Show(Former.RowType)} than the migration "
                + "passes on, and an earlier release would lose that");

        // Only what is stored counts. A local time in memory still knows which of two equal hours it means.
        bool Gives(object old) => StoredJson.AreEqual(wanted, _table.JsonOf(Convert(old)));
    }

    private bool IsRepeatable(object old, object row) =>
        StoredJson.AreEqual(_table.JsonOf(row), _table.JsonOf(Call(_convert, old, "its migration")), isExact: true);

    private object Parse(JsonElement json) =>
        Format.Read("", StoredJson.BytesOf(json).ToArray(), Former.RowType) is var read && read.Value is not null
            ? read.Value
            : throw new CommandFailedException(read.Problem);

    /// <summary>Null for a row on which the function fails.</summary>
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
}
