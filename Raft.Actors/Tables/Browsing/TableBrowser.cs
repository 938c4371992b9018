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
        var rows = asked.Key is null
            ? tables.Rows.WithPrefix(TableHead.Data, table.Stored.Prefix, CursorOf(table, asked.After))
            : tables.Rows.Find(KeyOf(table, asked.Key)) is { } found ? [found] : [];
        var (shown, bytes, last) = (new List<ShownRow>(), 0, default(Row));
        foreach (var row in rows)
        {
            if (shown.Count == asked.Count || bytes >= MaxPageBytes)
                return new(columns, shown, Base64Url.EncodeToString(last!.Name.Span));
            shown.Add(Show(table, TableRow.Of(row), columns));
            (bytes, last) = (bytes + shown[^1].Json.Length, row);
        }

        return new(columns, shown, null);
    }

    private static byte[] CursorOf(BoundTable table, string? token) => token is null ? []
        : Base64Url.IsValid(token) && Base64Url.DecodeFromChars(token) is var name
            && name.AsSpan().StartsWith(table.Stored.Prefix) ? name
        : throw new FormatException($"The parameter after must have the value next of a page of {table.Stored.Name}.");

    /// <summary>Reads a key in the form in which a page shows it.</summary>
    private static Row KeyOf(BoundTable table, string text)
    {
        var shape = table.Key.Stored;
        var isText = shape.Type is nameof(String) or nameof(Char) or nameof(RaftBytes);
        return (isText ? null : Try(() => text)) ?? Try(() => $"\"{JsonEncodedText.Encode(text)}\"")
            ?? throw new FormatException($"This is no key of {table.Stored.Name}, whose keys are {TypeOf(shape)}.");

        Row? Try(Func<string> json)
        {
            try
            {
                var name = new CompactWriter().Raw(table.Stored.Prefix).Key(JsonElement.Parse(json()), shape);
                return Row.Key(TableHead.Data, name.Written);
            }
            catch (Exception wrong) when (wrong is JsonException or FormatException or InvalidOperationException
                or KeyNotFoundException or ArgumentException)
            {
                return null;
            }
        }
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
