using System.Text.Json;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>An entry of an index whose row is missing or has other values, in the state at a position.</summary>
internal sealed record WrongEntry(TableIndex Index, long Position);

/// <summary>
/// The index entries of one row. They follow from its complete JSON, so every release writes the same.
/// </summary>
/// <param name="tables">The transaction.</param>
/// <param name="table">The row's table.</param>
/// <param name="key">The row's key in <see cref="TableHead.Data"/>.</param>
internal readonly struct IndexEntries(TableTransaction tables, BoundTable table, Row key)
{
    /// <summary>The row that an entry refers to.</summary>
    /// <exception cref="CommandFailedException">It is missing, or has other values.</exception>
    public static Row RowOf(Row entry, BoundTable table, TableTransaction tables, RowChanges? asOf = null)
    {
        var id = new CompactReader(entry.Name).Number();
        var (index, columns) = Array.Find(table.Indexes, one => one.Index.Id == id);
        if (tables.Rows.Find(KeyOfRow(entry, table), asOf) is { } row
            && ValuesOf(StoredJson.Parse(table.Complete(TableRow.Of(row))), index, columns).Bytes is { } values
            && entry.Name.Span.StartsWith(values))
            return row;
        tables.OnWrongEntry?.Invoke(new(index, tables.Before.Position));
        throw tables.Fail(TableFailure.NotNow($"the index {index.Name} has a wrong entry, so it is built again"));
    }

    /// <summary>The key of that row in <see cref="TableHead.Data"/>.</summary>
    public static Row KeyOfRow(Row entry, BoundTable table)
    {
        var length = (int)new CompactReader(entry.Value).Number();
        return Row.Key(TableHead.Data, (byte[])[.. table.Stored.Prefix, .. entry.Name.Span[^length..]]);
    }

    /// <summary>The beginnings of a row's entries that no other row may share.</summary>
    public static IEnumerable<(TableIndex Index, byte[] Values)> UniqueValuesOf(BoundTable table, TableRow? row) =>
        from one in row is null ? [] : table.Indexes
        where one.Index.IsUnique
        let values = ValuesOf(StoredJson.Parse(table.Complete(row!.Value)), one.Index, one.Columns)
        where values is { Bytes: not null, HasNull: false }
        select (one.Index, values.Bytes);

    /// <summary>The entries that a form of the row has in one index of its table.</summary>
    public IEnumerable<Row> In(long indexId, JsonElement complete)
    {
        var (index, columns) = Array.Find(table.Indexes, one => one.Index.Id == indexId);
        return ValuesOf(complete, index, columns).Bytes is { } values ? [EntryOf(values)] : [];
    }

    /// <summary>
    /// Follows a change of the row in all indexes, also in those that are being built. A complete index has the entry
    /// for the old values and none for the new ones, so the leader need not look for them.
    /// </summary>
    public void Replace(TableRow? old, TableRow? next)
    {
        var (before, after) = (JsonOf(old), JsonOf(next));
        foreach (var (index, columns) in table.Indexes)
        {
            var build = tables.BuildOf(index);
            var (gone, added) = (ValuesOf(before, index, columns), ValuesOf(after, index, columns));
            if (gone.Bytes.AsSpan().SequenceEqual(added.Bytes))
                continue;
            if (gone.Bytes is not null && build is not { IsAbandoned: true })
                tables.Rows.Put(KeyOf(gone.Bytes), build is null ? FormerRow.Of(EntryOf(gone.Bytes)) : default);
            if (added.Bytes is null)
                continue;
            if (Misfit(added, next!.Value) is { } misfit)
                throw tables.Fail(
                    Refusal(index, columns, misfit, added.HasUnnamedEnum ? null : FailureDetails.TooLarge));
            if (NewDuplicate(index, columns, added, next.Value) is { } duplicate)
                throw tables.Fail(
                    Refusal(index, columns, duplicate, FailureDetails.OfLibrary(FailureCodes.Duplicate, index.Name)));
            if (build is not { IsAbandoned: true })
                tables.Rows.Put(EntryOf(added.Bytes), build is null ? FormerRow.Of(null) : default);
        }
    }

    /// <summary>
    /// Adds the row to an index that is being built. Returns how it violates that index, or null. A duplicate gets its
    /// entry too, so that its values stay taken when the other row gives them up.
    /// </summary>
    public string? Build(TableIndex index, Shape[] columns, TableRow row)
    {
        var values = ValuesOf(JsonOf(row), index, columns);
        if (values.Bytes is null)
            return null;
        if (Misfit(values, row) is { } misfit)
            return misfit;
        tables.Rows.Put(EntryOf(values.Bytes));
        return index.IsUnique && !values.HasNull ? Duplicate(values.Bytes, row) : null;
    }

    /// <summary>Why no index can have some values, or null.</summary>
    private static string? Misfit(Values values, TableRow row) =>
        values.Bytes!.Length - Varint.SizeOf(new CompactReader(values.Bytes).Number()) > TableLimits.KeyBytes
            ? $"the values of {row.KeyText} have more than {TableLimits.KeyBytes} bytes"
        : values.HasUnnamedEnum ? $"{row.KeyText} has a number that is no member of its enum"
        : null;

    /// <summary>The id of the index and the row's values, or no bytes if the row is not in the index.</summary>
    private static Values ValuesOf(JsonElement? row, TableIndex index, Shape[] columns)
    {
        if (row is null)
            return default;
        var (to, hasNull, hasUnnamed) = (new CompactWriter().Number(index.Id), false, false);
        foreach (var column in columns)
        {
            hasNull |= !row.Value.TryGetProperty(column.Name, out var value) || value.ValueKind == JsonValueKind.Null;
            hasUnnamed |= KeyBytes.HasUnnamedEnum(value, column);
            to.Key(value, column);
        }

        return hasNull && columns.Length == 1 ? default : new(to.Written.ToArray(), hasNull, hasUnnamed);
    }

    /// <summary>A release that lacks one of the properties has not chosen its value, so another may succeed.</summary>
    private CommandFailedException Refusal(TableIndex index, Shape[] columns, string problem, FailureDetails? kind)
    {
        var own = new Shape("", ShapeKind.Collection, Shape.Map, [table.Key.Own, table.Row.Own]);
        var reason = $"the index {index.Name} refuses the row: {problem}";
        var lacking = columns.FirstOrDefault(one => PartsOf(one) != PartsOf(TableCatalog.ColumnOf(own, one.Name)));
        return lacking is not null
            ? TableFailure.NeedsUpgrade(
                $"{reason}. The leader's release lacks {lacking.Name} or a part of it: deploy one that has it, or "
                + "drop the index with raft tables --drop-index")
            : new(reason) { Kind = kind };

        static int? PartsOf(Shape? column) => column?.Flatten().Count(part => !part.IsChoice);
    }

    private JsonElement? JsonOf(TableRow? row) => row is { } known ? StoredJson.Parse(table.Complete(known)) : null;

    private Row KeyOf(byte[] values) =>
        Row.Key(TableHead.Entries, (byte[])[.. values, .. key.Name.Span[table.Stored.Prefix.Length..]]);

    private Row EntryOf(byte[] values) =>
        KeyOf(values).With(new CompactWriter(2).Number(key.Name.Length - table.Stored.Prefix.Length).Written);

    /// <summary>Only an index with all rows can tell. An older one of the same properties will do.</summary>
    private string? NewDuplicate(TableIndex index, Shape[] columns, Values values, TableRow row)
    {
        if (!index.IsUnique || values.HasNull)
            return null;
        if (tables.BuildOf(index) is not { KnowsAllValues: false } build)
            return Duplicate(values.Bytes!, row);
        foreach (var (other, _) in table.Indexes)
        {
            if (other.Columns.SequenceEqual(index.Columns) && tables.BuildOf(other) is null)
                return Duplicate(ValuesOf(JsonOf(row), other, columns).Bytes!, row);
        }

        throw tables.Fail(TableFailure.NotNow(
            $"a new value must wait for the index {index.Name}, which "
            + (build.IsStuck ? "could not be built: see raft status" : "is being built")));
    }

    private string? Duplicate(byte[] values, TableRow row)
    {
        var own = KeyOf(values);
        return tables.Rows.WithPrefix(TableHead.Entries, values).FirstOrDefault(one => Row.Order.Compare(one, own) != 0)
            is { } other
            ? $"{row.KeyText} has the same values as {TableRow.Of(RowOf(other, table, tables)).KeyText}"
            : null;
    }

    private readonly record struct Values(byte[]? Bytes, bool HasNull, bool HasUnnamedEnum);
}
