using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Shows rows to an operator, by the catalog alone. All values become text here, because JavaScript would round a large
/// number.
/// </summary>
internal static class TableBrowser
{
    private const int MaxPageBytes = 1 << 20, MaxCellLength = 200;

    /// <summary>The column of a row that is no record.</summary>
    private const string Whole = "Value";

    /// <summary>The properties of a table's rows, including those of all subclasses.</summary>
    public static IEnumerable<TableColumn> ColumnsOf(Shape table) =>
        table.Parts[1] is not { Kind: ShapeKind.Record } row ? [new(Whole, $"{table.Parts[1]}")]
        : TableCatalog.VariantsOf(table).SelectMany(variant => variant.Parts)
            .Select(part => part.IsChoice ? new(row.Type, "subclass") : new TableColumn(part.Name, $"{part}"))
            .DistinctBy(column => column.Name);

    /// <summary>The type of a key, with the names that its JSON needs.</summary>
    public static string TypeOf(Shape key) => key.Kind == ShapeKind.Record
        ? $"{{{string.Join(", ", key.Parts.Select(part => $"\"{part.Name}\": {TypeOf(part)}"))}}}"
        : $"{key}";

    /// <inheritdoc cref="TableEngine.Browse"/>
    public static RowsPage? Page(TableTransaction tables, RowsRequest asked)
    {
        if (!tables.Catalog.Tables.Any(one => one.Name == asked.Table))
            return null;
        var table = tables.Binding[asked.Table];
        var columns = ColumnsOf(tables.Catalog.Root.Find(asked.Table)!).Select(column => column.Name).ToList();
        var (shown, bytes, last) = (new List<ShownRow>(), 0, default(Row));
        foreach (var position in Positions(tables, table, asked))
        {
            if (shown.Count == asked.Count || bytes >= MaxPageBytes)
                return new(columns, shown, Base64Url.EncodeToString(last!.Name.Span));
            var row = asked.Search is null ? position : IndexEntries.RowOf(position, table, tables);
            shown.Add(Show(table, TableRow.Of(row), columns));
            (bytes, last) = (bytes + shown[^1].Json.Length, position);
        }

        return new(columns, shown, null);
    }

    /// <summary>The rows of the table, or for a search the entries of its index.</summary>
    private static IEnumerable<Row> Positions(TableTransaction tables, BoundTable table, RowsRequest asked)
    {
        if (asked.Key is not null)
            return tables.Rows.Find(KeyOf(table, asked.Key)) is { } found ? [found] : [];
        var (stored, prefix) = asked.Search is var (index, values)
            ? (TableHead.Entries, Search(tables, table, index, values))
            : (TableHead.Data, table.Stored.Prefix);
        return tables.Rows.WithPrefix(stored, prefix, CursorOf(prefix, asked.After));
    }

    private static byte[] Search(TableTransaction tables, BoundTable table, string name, string text)
    {
        var (index, columns) = Array.Find(table.Indexes, one => one.Index.Name == name);
        if (index is null)
            throw new FormatException($"The table {table.Stored.Name} has no index '{name}'.");
        if (tables.BuildOf(index) is not null)
            throw TableFailure.NotNow($"The index {name} is not complete, so it cannot be searched.");
        var values = TypedValues.First(text, columns) ?? throw new FormatException(
            $"This is no value of {name}, whose values are {string.Join(", ", columns.Select(TypeOf))}.");
        var prefix = new CompactWriter().Number(index.Id);
        if (!index.Is(IndexKind.Words))
            return values.Take(columns.Length).Index()
                .Aggregate(prefix, (to, one) => IndexValues.Write(to, index, one.Item, columns, one.Index))
                .Written.ToArray();
        return values[0].ValueKind == JsonValueKind.String && IndexedText.WordsOf(TextOf(values[0])) is [var word]
            ? prefix.TextKey(word).Written.ToArray()
            : throw new FormatException($"The index {name} has words. Type exactly one.");
    }

    private static byte[] CursorOf(byte[] prefix, string? token) => token is null ? []
        : Base64Url.IsValid(token) && Base64Url.DecodeFromChars(token) is var name && name.AsSpan().StartsWith(prefix)
            ? name
        : throw new FormatException("The parameter after must have the value next of a page of the same list.");

    private static Row KeyOf(BoundTable table, string text)
    {
        var shape = table.Key.Stored;
        var key = TypedValues.One(text, shape)
            ?? throw new FormatException($"This is no key of {table.Stored.Name}, whose keys are {TypeOf(shape)}.");
        return Row.Key(TableHead.Data, new CompactWriter().Raw(table.Stored.Prefix).Key(key, shape).Written);
    }

    private static ShownRow Show(BoundTable table, TableRow row, List<string> columns)
    {
        var json = table.Complete(row);
        var whole = StoredJson.Parse(json);
        var cells = table.Row.Stored.Kind != ShapeKind.Record ? [Cell(whole)]
            : columns.ConvertAll(name => whole.TryGetProperty(name, out var value) ? Cell(value) : null);
        return new(TextOf(StoredJson.Parse(row.Key)), cells, Encoding.UTF8.GetString(json.Span));
    }

    private static string? Cell(JsonElement value) => value.ValueKind == JsonValueKind.Null ? null
        : TextOf(value) is var text && text.Length <= MaxCellLength ? text
        : $"{text[..MaxCellLength]}…";

    private static string TextOf(JsonElement value) =>
        value.ValueKind == JsonValueKind.String ? KeyBytes.Read<string>(value) : value.GetRawText();
}
