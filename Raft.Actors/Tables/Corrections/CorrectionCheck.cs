using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>A row of a line that has passed its check.</summary>
/// <param name="Given">The row in the line.</param>
/// <param name="Access">Its table in the leader's release.</param>
/// <param name="Table">Its table in the catalog.</param>
/// <param name="Name">Its key in <see cref="TableHead.Data"/>.</param>
/// <param name="Key">Its key as an object.</param>
/// <param name="Before">The complete JSON that it must have, or null.</param>
/// <param name="After">The complete JSON that it gets, or null.</param>
/// <param name="Value">The same as an object of the release.</param>
internal sealed record CheckedRow(
    CorrectedRow Given, TableAccess Access, BoundTable Table, Row Name, object Key, JsonElement? Before,
    JsonElement? After, object? Value);

/// <summary>
/// Checks on the leader whether a line fits a shard, without reading any row. The catalog checks no value's type, so
/// each new row must also pass through the release's own record unchanged.
/// </summary>
/// <param name="release">The leader's release.</param>
/// <param name="binding">The catalog.</param>
/// <param name="shard">The number of the shard.</param>
/// <param name="history">Its history, or null if it has none yet.</param>
internal sealed class CorrectionCheck(TableRelease release, CatalogBinding binding, int shard, string? history)
{
    private TableCatalog Catalog => binding.Catalog;

    /// <exception cref="FormatException">The line does not fit. The message says what to change.</exception>
    public List<CheckedRow> Of(Correction line)
    {
        if ((line.Shard ?? shard) != shard)
            throw new FormatException($"it is for shard {line.Shard}, and this group is not that shard");
        if (line.Rows.Count > TableLimits.ReadRows)
            throw new FormatException($"it has more than {TableLimits.ReadRows} rows");
        CheckHistory(line);
        foreach (var table in line.Rows.Select(row => row.Table).Distinct())
            CheckVersion(table, line.Version);
        var (rows, names) = (line.Rows.Select(row => Of(row, line.IsUndo)).ToList(), new SortedSet<Row>(Row.Order));
        return rows.Find(row => !names.Add(row.Name)) is { } twice
            ? throw new FormatException($"it has {twice.Given} twice")
            : rows;
    }

    /// <summary>The table of a row, and its key in <see cref="TableHead.Data"/>.</summary>
    public (BoundTable Table, Row Name) PlaceOf(CorrectedRow row)
    {
        var table = binding[row.Table];
        var name = new CompactWriter().Raw(table.Stored.Prefix).Key(row.Key, table.Key.Stored);
        return (table, Row.Key(TableHead.Data, name.Written));
    }

    /// <summary>Adds the catalog's defaults to a row of a line.</summary>
    public static ReadOnlyMemory<byte> Complete(JsonElement row, BoundTable table) =>
        StoredJson.Complete(BytesOf(row), table.Row.Stored, StoredJson.Present);

    public static ReadOnlyMemory<byte> BytesOf(JsonElement value) => StoredJson.Write(to => StoredJson.Copy(to, value));

    /// <summary>A row that must exist shows that a line is in the right place. An insertion has no such row.</summary>
    private void CheckHistory(Correction line)
    {
        if (line.History is null && line.Rows.Any(row => row is { Before: null, After: not null }))
            throw new FormatException(
                "it inserts a row, so it must name its history, as the table _export of an export does. If the row "
                + $"belongs here, add \"history\":\"{history ?? "…"}\". In a set, \"routingKey\" finds its shard");
        if (line.History is not null && !line.History.Equals(history, StringComparison.OrdinalIgnoreCase))
            throw new FormatException(
                $"it is for the history {Correction.Quote(line.History)}, and the rows here have {history ?? "none"}. "
                + "It was written for another group or shard, or before a restore. Write it again from a new export. "
                + "To undo a command from before a restore, replace the history in the file, and read the dry run: "
                + "only the values in \"before\" then protect the writes since that restore");
    }

    /// <summary>A step can keep the names and the types of a table, and still change what its values mean.</summary>
    private void CheckVersion(string table, int? version)
    {
        if (!Catalog.Tables.Any(one => one.Name == table))
            throw new FormatException(
                $"there is no table {Correction.Quote(table)}, only "
                + Correction.Quote(string.Join(", ", Catalog.Tables.Select(one => one.Name))));
        var complete = Catalog.CompleteVersion;
        var steps = Catalog.Steps.Concat(binding.Release.Steps.Where(step => step.Kind == StepKind.Migrate))
            .Where(step => step.Table == table).ToList();
        if (steps.Find(step => !Catalog.HasSwitched(step.Version)) is { } pending)
            throw new FormatException(
                $"{table} takes no corrections until version {pending.Version} is activated and complete, because that "
                + "changes its rows. " + (pending.Version > Catalog.Version
                    ? "To undo an earlier mistake, roll the release back first, because raft undo does not cross the "
                        + "activation"
                    : "Wait until raft tables shows no more work, and write the line again from a new export"));
        if (version > complete)
            throw new FormatException($"it is for version {version} of the tables, and they have version {complete}");
        if (steps.Where(Catalog.Steps.Contains).MaxBy(step => step.Version) is not { } last || version >= last.Version)
            return;
        throw new FormatException($"version {last.Version} has changed the rows of {table}. " + (version is null
            ? $"If the line was written after that, add \"version\":{complete}"
            : $"The line is for version {version}. Convert its values yourself, and write it for version {complete} "
                + "with the row as it is now"));
    }

    private CheckedRow Of(CorrectedRow row, bool isUndo)
    {
        try
        {
            var access = release.StoredAt(Catalog.CompleteVersion).FirstOrDefault(one => one.Name == row.Table)
                ?? throw new FormatException("the leader's release does not declare this table");
            var key = KeyOf(row.Key, access.Shape.Parts[0]);
            var (table, name) = PlaceOf(row);
            var (before, after) = (Whole(row.Before, table), Whole(row.After, table));
            if ((row.Before, row.After) is ({ } old, { } next) && Forgotten(old, next, after!.Value, "$") is { } path)
                throw new FormatException($"\"after\" lacks {path}. It must be the whole row");
            if (after is not null && name.Name.Length - table.Stored.Prefix.Length > TableLimits.KeyBytes)
                throw new FormatException($"its key has more than {TableLimits.KeyBytes} bytes");
            var value = after is null ? null : ValueOf(after.Value, before, access, table, isUndo);
            return new(row, access, table, name, key, before, after, value);
        }
        catch (Exception wrong) when (wrong is not OutOfMemoryException)
        {
            throw new FormatException($"{row}: {wrong.Message.TrimEnd('.')}");
        }
    }

    private static JsonElement? Whole(JsonElement? row, BoundTable table) => row is not { } given ? null
        : table.Row.Stored.Kind == ShapeKind.Record && given.ValueKind != JsonValueKind.Object
            ? throw new FormatException("a row of this table is a JSON object. In SQL, write json(_json)")
        : StoredJson.Parse(Complete(given, table));

    /// <summary>A property that only <c>after</c> lacks. Its default would replace the value unnoticed.</summary>
    private static string? Forgotten(JsonElement before, JsonElement given, JsonElement complete, string path) =>
        (before.ValueKind != complete.ValueKind ? [] : complete.ValueKind switch
        {
            JsonValueKind.Object => complete.EnumerateObject().Select(part =>
                !before.TryGetProperty(part.Name, out var old) ? null
                : !given.TryGetProperty(part.Name, out var next) ? $"{path}.{part.Name}"
                : Forgotten(old, next, part.Value, $"{path}.{part.Name}")),
            JsonValueKind.Array => before.EnumerateArray().Zip(given.EnumerateArray(), complete.EnumerateArray())
                .Select((item, at) => Forgotten(item.First, item.Second, item.Third, $"{path}[{at}]")),
            _ => [],
        }).FirstOrDefault(found => found is not null);

    /// <summary>The serializer names the type that it wanted, but not how to write one.</summary>
    private static string WithForm(string problem) =>
        problem.Contains("System.DateTime", StringComparison.Ordinal)
            ? $"{problem.TrimEnd('.')}. Write a time with a T and its zone, such as \"2027-01-31T14:05:00Z\""
        : problem.Contains("System.Int", StringComparison.Ordinal)
            ? $"{problem.TrimEnd('.')}. Write a whole number without quotes and without a fraction, such as 6"
        : problem;

    private object KeyOf(JsonElement given, Shape own)
    {
        var (key, problem) = release.Format.Read("", BytesOf(given), own.Source!);
        var written = StoredJson.Parse(release.Format.WriteValue(
            key ?? throw new FormatException(
                $"this is no key of the type {TableBrowser.TypeOf(own)}: {WithForm(problem)}. In SQL, write "
                + "json(_key_json)"),
            own.Source!));
        return StoredJson.AreEqual(given, written)
            ? key
            : throw new FormatException($"write this key as {Correction.Quote(written.GetRawText())}");
    }

    /// <summary>Returns the object that a handler would set to get exactly this JSON.</summary>
    private object ValueOf(JsonElement after, JsonElement? before, TableAccess access, BoundTable table, bool isUndo)
    {
        var (known, hidden) = StoredJson.Project(BytesOf(after), table.Row);
        var (value, problem) = release.Format.Read("", known, access.RowType);
        var written = release.Format.WriteValue(
            value ?? throw new FormatException($"the leader's release cannot read \"after\": {WithForm(problem)}"),
            access.RowType,
            refusesNull: !isUndo && (before is null || !HasUndeclaredNull(before.Value, access, table)));
        var whole = before is { } old
            ? StoredJson.Carry(written, BytesOf(old), table.Row)
            : StoredJson.Complete(written, table.Row.Stored, StoredJson.Present);
        if (whole.Length > TableLimits.RowBytes)
            throw new FormatException($"\"after\" has {whole.Length} bytes, and the limit is {TableLimits.RowBytes}");
        var stored = StoredJson.Parse(whole);
        if (StoredJson.AreEqual(after, stored))
            return value;
        var (path, wanted, got) = CorrectionJson.Differences(after, stored, isExact: false).First();
        hidden ??= before is { } present ? StoredJson.Project(BytesOf(present), table.Row).Hidden : null;
        throw new FormatException(
            $"{path} would be stored as {Correction.Quote(got ?? "nothing")}, and not as "
            + Correction.Quote(wanted ?? "nothing")
            + (hidden is null ? "" : $". The leader's release lacks {hidden}, so it can only keep that value. To "
                + "change it, deploy a release that has this property"));
    }

    private bool HasUndeclaredNull(JsonElement row, TableAccess access, BoundTable table) =>
        release.Format.Read("", StoredJson.Project(BytesOf(row), table.Row).Json, access.RowType).Value is { } value
        && access.HasUndeclaredNull(value);
}
