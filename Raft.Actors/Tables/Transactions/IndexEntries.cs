using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>An entry of an index whose row is missing or has other values, in the state at a position.</summary>
internal sealed record WrongEntry(TableIndex Index, long Position);

/// <summary>The index entries of one row: one for each of its <see cref="IndexValues"/>.</summary>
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
        if (tables.Rows.Find(KeyOfRow(entry, table), asOf) is { } row)
        {
            foreach (var value in IndexValues.Of(table, TableRow.Of(row)).In(index, columns))
            {
                if (entry.Name.Span.StartsWith(value.Bytes))
                    return row;
            }
        }

        tables.OnWrongEntry?.Invoke(new(index, tables.Before.Position));
        throw tables.Fail(TableFailure.NotNow($"the index {index.Name} has a wrong entry, so it is built again"));
    }

    /// <summary>The key of that row in <see cref="TableHead.Data"/>.</summary>
    public static Row KeyOfRow(Row entry, BoundTable table) =>
        Row.Key(TableHead.Data, (byte[])[.. table.Stored.Prefix, .. KeyIn(entry).Span]);

    /// <summary>The <see cref="KeyBytes"/> of that row's key.</summary>
    public static ReadOnlyMemory<byte> KeyIn(Row entry) => entry.Name[^(int)new CompactReader(entry.Value).Number()..];

    /// <summary>The beginnings of a row's entries that no other row may share.</summary>
    public static IEnumerable<(TableIndex Index, byte[] Values)> UniqueValuesOf(BoundTable table, IndexValues row) =>
        from one in table.Indexes
        where one.Index.IsUnique
        from value in row.In(one.Index, one.Columns)
        where !value.HasNull
        select (one.Index, value.Bytes);

    /// <summary>A release that lacks one of the properties has not chosen its value, so another may succeed.</summary>
    public static CommandFailedException Refusal(
        BoundTable table, TableIndex index, string problem, FailureDetails? kind)
    {
        var reason = $"the index {index.Name} refuses the row: {problem}";
        var (stored, own) = (TableOf(table.Key.Stored, table.Row.Stored), TableOf(table.Key.Own, table.Row.Own));
        var lacking = index.Columns.Zip(index.ValuesIn(stored), index.ValuesIn(own))
            .FirstOrDefault(column => PartsOf(column.Second) != PartsOf(column.Third)).First;
        return lacking is not null
            ? TableFailure.NeedsUpgrade(
                $"{reason}. The leader's release lacks {lacking} or a part of it: deploy one that has it, or "
                + "drop the index with raft tables --drop-index")
            : new(reason) { Kind = kind };

        static Shape TableOf(Shape key, Shape row) => new("", ShapeKind.Collection, Shape.Map, [key, row]);

        static int? PartsOf(Shape? column) => column?.Flatten().Count(part => !part.IsChoice);
    }

    /// <summary>The entries that a form of the row has in one index of its table.</summary>
    public Row[] In(long indexId, IndexValues row)
    {
        var ((index, columns), entries) = (Array.Find(table.Indexes, one => one.Index.Id == indexId), this);
        return Array.ConvertAll(row.In(index, columns), value => entries.EntryOf(value.Bytes));
    }

    /// <summary>
    /// Follows a change of the row in all indexes, also in those that are being built. A complete index has the entries
    /// for the old values and none for the new ones, so the leader need not look for them.
    /// </summary>
    public void Replace(TableRow? old, TableRow? next)
    {
        var (before, after) = (IndexValues.Of(table, old), IndexValues.Of(table, next));
        var (hadBytes, hasBytes) = (0L, 0L);
        foreach (var (index, columns) in table.Indexes)
        {
            if (before.IsUnchanged(after, index))
                continue;
            var build = tables.BuildOf(index);
            var (had, has) = (before.In(index, columns), after.In(index, columns));
            if (index.HasSeveralEntries)
                (hadBytes, hasBytes) = (hadBytes + BytesOf(had), hasBytes + BytesOf(has));

            // A build leaves out a row with too many items or words, and their deletions would be too large as well.
            var lost = build is { IsAbandoned: true } ? [] : IndexValues.Except(had, has);
            foreach (var gone in build is not null && index.HasSeveralEntries ? Stored(lost) : lost)
                tables.Rows.Put(KeyOf(gone.Bytes), build is null ? FormerRow.Of(EntryOf(gone.Bytes)) : default);
            foreach (var added in IndexValues.Except(has, had))
            {
                if (Misfit(added, has.Length, next!.Value) is { } misfit)
                    throw tables.Fail(
                        Refusal(table, index, misfit, added.HasUnnamedEnum ? null : FailureDetails.TooLarge));
                if (NewDuplicate(index, added, next.Value) is { } duplicate)
                    throw tables.Fail(Refusal(
                        table, index, duplicate, FailureDetails.OfLibrary(FailureCodes.Duplicate, index.Name)));
                if (build is not { IsAbandoned: true })
                    tables.Rows.Set(KeyOf(added.Bytes), ValueOfEntry, build is null ? FormerRow.Of(null) : default);
                if (index.Parent is not null)
                    tables.References.NoteChild(table, index, added, next.Value);
            }
        }

        if (hasBytes > hadBytes && Excess(next!.Value, hasBytes + UnchangedBytes(before, after)) is { } excess)
            throw tables.Fail(CommandFailedException.TooLarge(excess));
    }

    /// <summary>Gives up the unique values that the row is about to lose, so that another row can take them.</summary>
    public void Free(IndexValues before, IndexValues after)
    {
        foreach (var (index, columns) in table.Indexes.Where(one => one.Index.IsUnique))
        {
            foreach (var gone in IndexValues.Except(before.In(index, columns), after.In(index, columns)))
                tables.Rows.Put(KeyOf(gone.Bytes));
        }
    }

    /// <summary>
    /// Adds the row to an index that is being built. Returns how it violates that index, or null. A duplicate gets its
    /// entry too, so that its values stay taken when the other row gives them up.
    /// </summary>
    public string? Build(TableIndex index, Shape[] columns, TableRow row)
    {
        var all = IndexValues.Of(table, row);
        var (values, violation) = (all.In(index, columns), default(string));
        var excess = index.HasSeveralEntries ? Excess(row, BytesOf(values) + BytesOf(all, one => one != index)) : null;
        foreach (var value in values)
        {
            var misfit = Misfit(value, values.Length, row) ?? excess;
            if (misfit is null)
                tables.Rows.Put(EntryOf(value.Bytes));
            violation ??= misfit ?? (index.IsUnique && !value.HasNull ? Duplicate(value.Bytes, row) : null);
        }

        return violation;
    }

    /// <summary>Why no index can have one of a row's values, or null.</summary>
    private static string? Misfit(IndexValue value, int count, TableRow row) =>
        value.Key.Length > TableLimits.KeyBytes
            ? $"the values of {row.KeyText} have more than {TableLimits.KeyBytes} bytes"
        : value.HasUnnamedEnum ? $"{row.KeyText} has a number that is no member of its enum"
        : count > TableLimits.EntriesOfARow
            ? $"{row.KeyText} has more than {TableLimits.EntriesOfARow} different items or words"
        : null;

    /// <summary>
    /// Why the entries of a row's items and words are too large, or null. Edits can add them bit by bit, but one
    /// command must remove them all, and needs room for its other changes too.
    /// </summary>
    private string? Excess(TableRow row, long bytes) => tables.MaxResultBytes / 4 * 3 is var most && bytes > most
        ? $"the index entries for the items and words of {row.KeyText} would have more than {most} bytes (3/4 of "
            + "raft.max-command-size), which is too much to remove the row. Each entry repeats the key: use a shorter "
            + "one, or fewer items and words"
        : null;

    private IndexValue[] Stored(IndexValue[] values)
    {
        var stored = new List<IndexValue>();
        foreach (var value in values)
        {
            if (tables.Rows.Find(KeyOf(value.Bytes)) is not null)
                stored.Add(value);
        }

        return [.. stored];
    }

    private long UnchangedBytes(IndexValues before, IndexValues after) =>
        BytesOf(after, index => before.IsUnchanged(after, index));

    /// <summary>The size of the removal of a row's items and words from some indexes.</summary>
    private long BytesOf(IndexValues row, Func<TableIndex, bool> includes) => BytesOf(table.Indexes
        .Where(one => one.Index.HasSeveralEntries && includes(one.Index))
        .SelectMany(one => row.In(one.Index, one.Columns)));

    private long BytesOf(IEnumerable<IndexValue> values)
    {
        var beside = (long)table.KeyIn(key).Length + TableResult.RowOverhead;
        return values.Sum(value => value.Bytes.Length + beside);
    }

    private Row KeyOf(byte[] values) =>
        Row.Key(TableHead.Entries, (byte[])[.. values, .. key.Name.Span[table.Stored.Prefix.Length..]]);

    private Row EntryOf(byte[] values) => KeyOf(values).With(ValueOfEntry);

    private ReadOnlyMemory<byte> ValueOfEntry => new CompactWriter(2).Number(table.KeyIn(key).Length).Written;

    private string? NewDuplicate(TableIndex index, IndexValue value, TableRow row)
    {
        if (!index.IsUnique || value.HasNull)
            return null;
        var complete = tables.Complete(table, index, "a new value");
        return Duplicate([.. KeyBytes.PrefixOf(complete.Id), .. value.Key.Span], row);
    }

    private string? Duplicate(byte[] values, TableRow row)
    {
        var own = KeyOf(values);
        return tables.Rows.WithPrefix(TableHead.Entries, values).FirstOrDefault(one => Row.Compare(one, own) != 0)
            is { } other
            ? $"{row.KeyText} has the same values as {TableRow.Of(RowOf(other, table, tables)).KeyText}"
            : null;
    }
}
