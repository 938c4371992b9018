using System.Text;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>The values of the unique indexes, as they will be when the lines so far have been applied.</summary>
/// <param name="end">The tables at the end of the log.</param>
/// <param name="notes">Its entries get each value that has changed: the key of its row, or nothing if it is free.</param>
internal sealed class UndoneUniques(RolledTables end, ScratchRows<TableHead> notes)
{
    /// <summary>Takes back a command. If an index would refuse that, it changes nothing and returns why.</summary>
    public string? TakeBack(UndoStep step)
    {
        var freed = step.Rows.SelectMany(row => ValuesOf(row, row.After))
            .Select(one => one.Values).ToList();
        var taken = step.Rows.SelectMany(
            row => ValuesOf(row, row.Before),
            (row, one) => (Row: row, one.Index, one.Values)).ToList();
        var own = freed.Select(Convert.ToHexString).ToHashSet();
        foreach (var (row, index, values) in taken.Where(one => !own.Contains(Convert.ToHexString(one.Values))))
        {
            if (HolderOf(values, TableOf(row)) is { IsEmpty: false } other)
                return $"{index.Table} {TextOf(row.Key)} would get the values that {TextOf(other)} has now in the "
                    + $"unique index {index.Name}";
        }

        freed.ForEach(values => notes.Put(Row.Key(TableHead.Entries, values).With(default)));
        taken.ForEach(one => notes.Put(Row.Key(TableHead.Entries, one.Values).With(one.Row.Key.ToArray())));
        return null;
    }

    private static string TextOf(ReadOnlyMemory<byte> key) => Correction.Quote(Encoding.UTF8.GetString(key.Span));

    private BoundTable TableOf(LoggedRow row) => end.Tables.Of(row.Name)!;

    private IEnumerable<(TableIndex Index, byte[] Values)> ValuesOf(LoggedRow row, TableRow? state) =>
        IndexEntries.UniqueValuesOf(TableOf(row), IndexValues.Of(TableOf(row), state));

    private ReadOnlyMemory<byte> HolderOf(byte[] values, BoundTable table)
    {
        var first = Row.Key(TableHead.Entries, values);
        if (notes.View.Find(first) is { } changed)
            return changed.Value;
        return end.View.From(first).FirstOrDefault() is { } entry && entry.Name.Span.StartsWith(values)
            && end.View.Find(IndexEntries.KeyOfRow(entry, table)) is { } row ? TableRow.Of(row).Key : default;
    }
}
