using System.Text.Json;
using System.Text.Unicode;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>The change of one row. <see cref="StoredJson.Parse"/> turns stored JSON into these values.</summary>
/// <param name="Table">The name of its table.</param>
/// <param name="Key">Its key.</param>
/// <param name="Before">The whole row as it must be now, or null if there must be none.</param>
/// <param name="After">The whole row that replaces it, or null to delete it.</param>
internal sealed record CorrectedRow(string Table, JsonElement Key, JsonElement? Before, JsonElement? After)
{
    /// <summary>The table and the key, for messages.</summary>
    public override string ToString() => $"{Table} {Correction.Quote(Key.GetRawText())}";
}

/// <summary>One line of a file of corrections: rows of one shard, which change together or not at all.</summary>
/// <param name="Rows">At least one row, and each only once.</param>
internal sealed record Correction(IReadOnlyList<CorrectedRow> Rows)
{
    /// <summary>The most bytes of a line.</summary>
    public const int MaxBytes = 4 << 20;

    private const int MaxQuoted = 100, MaxDepth = 320;
    /// <summary>What follows the name of a command in the note that takes it back.</summary>
    public const string AtPosition = " at position ";

    private const string TakesBack = "takes back ";

    /// <summary>The number of its shard, from 1. It is null or 1 for a group that is no shard.</summary>
    public int? Shard { get; init; }

    /// <summary>The key by which the application routes requests for these rows. It can replace the shard.</summary>
    public string? RoutingKey { get; init; }

    /// <summary>The shard's history: see <see cref="HistoryOf"/>. A line that inserts a row needs it.</summary>
    public string? History { get; init; }

    /// <summary>
    /// The <see cref="TableCatalog.CompleteVersion"/> that its rows follow. A line needs it once a migration, a fill or
    /// a drop has changed one of its tables.
    /// </summary>
    public int? Version { get; init; }

    /// <summary>Text for the reader. Two lines that differ only in it are different corrections.</summary>
    public string? Note { get; init; }

    /// <summary>
    /// The <see cref="RaftOnceAttribute"/> receipt of the command that it takes back, which goes with that command's
    /// rows; or empty. Otherwise a repeated request would succeed and store nothing. See <see cref="Receipts.UndoOf"/>.
    /// </summary>
    public ReadOnlyMemory<byte> Receipt { get; init; }

    /// <summary>
    /// Whether <c>raft undo</c> has written it, so that its rows have been stored before. They may have values that are
    /// refused in a new row. The note says so, because the files and the leaders of all versions have that field.
    /// </summary>
    public bool IsUndo => Note?.StartsWith(TakesBack, StringComparison.Ordinal) == true
        && Note.Contains(AtPosition, StringComparison.Ordinal);

    /// <summary>The note of the line that takes a command back.</summary>
    public static string NoteOf(string command) => TakesBack + command;

    /// <summary>The history of a backup, as lines and a node's status name it; null if it has stored none.</summary>
    public static string? HistoryOf(LedgerSnapshot backup) => BackupOrigin.Of(backup).History;

    /// <summary>The beginning of a text that may be long.</summary>
    public static string Quote(string text) => text.Length <= MaxQuoted ? text
        : $"{text[..(char.IsHighSurrogate(text[MaxQuoted - 1]) ? MaxQuoted - 1 : MaxQuoted)]}…";

    /// <summary>Reads one JSON object in UTF-8.</summary>
    /// <exception cref="FormatException">It is no correction. The message says what to change.</exception>
    public static Correction Read(ReadOnlySpan<byte> json) => Parse(json, nesting: 0, Read);

    /// <summary>Reads JSON that has corrections some levels below its root.</summary>
    public static T Parse<T>(ReadOnlySpan<byte> json, int nesting, Func<JsonElement, T> read)
    {
        if (!Utf8.IsValid(json))
            throw new FormatException("it is not valid UTF-8. Save the file in that encoding");
        try
        {
            return read(
                JsonElement.Parse(json, new() { MaxDepth = MaxDepth + nesting, AllowDuplicateProperties = false }));
        }
        catch (Exception broken) when (broken is JsonException or InvalidOperationException)
        {
            // The position in the message counts from the object, not from the file.
            throw new FormatException($"it is not valid JSON: {broken.Message.Split(" LineNumber:")[0].TrimEnd('.')}");
        }
    }

    /// <summary>Its JSON in UTF-8, without a line end. Keys and rows are copied byte for byte.</summary>
    public ReadOnlyMemory<byte> Write() => StoredJson.Write(to =>
    {
        to.WriteStartObject();
        if (Shard is { } shard)
            to.WriteNumber("shard", shard);
        if (RoutingKey is not null)
            to.WriteString("routingKey", RoutingKey);
        if (History is not null)
            to.WriteString("history", History);
        if (Version is { } version)
            to.WriteNumber("version", version);
        if (Note is not null)
            to.WriteString("note", Note);
        if (!Receipt.IsEmpty)
            to.WriteBase64String("receipt", Receipt.Span);
        to.WriteStartArray("rows");
        foreach (var row in Rows)
        {
            to.WriteStartObject();
            to.WriteString("table", row.Table);
            WriteValue(to, "key", row.Key);
            WriteValue(to, "before", row.Before);
            WriteValue(to, "after", row.After);
            to.WriteEndObject();
        }

        to.WriteEndArray();
        to.WriteEndObject();
    });

    /// <summary>Appends it to a file.</summary>
    public void WriteLine(Stream file)
    {
        file.Write(Write().Span);
        file.WriteByte((byte)'\n');
    }

    private static void WriteValue(Utf8JsonWriter to, string name, JsonElement? value)
    {
        to.WritePropertyName(name);
        if (value is { } known)
            StoredJson.Copy(to, known);
        else
            to.WriteNullValue();
    }

    public static Correction Read(JsonElement line)
    {
        CheckFields(line, "a correction", "shard", "routingKey", "history", "version", "note", "receipt", "rows");
        if (Field(line, "rows") is not { ValueKind: JsonValueKind.Array } rows || rows.GetArrayLength() == 0)
            throw new FormatException("""it needs "rows":[{"table":…,"key":…,"before":…,"after":…}]""");
        return new([.. rows.EnumerateArray().Select(ReadRow)])
        {
            Shard = Number(line, "shard"),
            RoutingKey = Text(line, "routingKey"),
            History = Text(line, "history"),
            Version = Number(line, "version"),
            Note = Text(line, "note"),
            Receipt = Text(line, "receipt") is null ? default
                : line.GetProperty("receipt").TryGetBytesFromBase64(out var name) ? name
                : throw new FormatException("\"receipt\" must stay as raft undo has written it"),
        };
    }

    private static CorrectedRow ReadRow(JsonElement row)
    {
        CheckFields(row, "a row", "table", "key", "before", "after");

        // A forgotten field must not delete a row.
        if (!row.TryGetProperty("before", out _) || !row.TryGetProperty("after", out _))
            throw new FormatException("each row needs \"before\" and \"after\". Write null where there is no row");
        return new(
            Text(row, "table") ?? throw new FormatException("each row needs \"table\""),
            Field(row, "key") ?? throw new FormatException("each row needs \"key\""),
            Field(row, "before"), Field(row, "after"));
    }

    public static void CheckFields(JsonElement value, string what, params string[] names)
    {
        if (value.ValueKind != JsonValueKind.Object)
            throw new FormatException($"{what} must be a JSON object, and not {Quote(value.GetRawText())}");
        if (value.EnumerateObject().Select(field => field.Name).Except(names).FirstOrDefault() is { } odd)
            throw new FormatException($"{what} has no field \"{Quote(odd)}\", only {string.Join(", ", names)}");
    }

    public static JsonElement? Field(JsonElement of, string name) =>
        of.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    public static string? Text(JsonElement of, string name) => Field(of, name) is not { } value ? null
        : value.ValueKind == JsonValueKind.String ? value.GetString()
        : throw new FormatException($"\"{name}\" must be a string, and not {Quote(value.GetRawText())}");

    public static int? Number(JsonElement of, string name) => Field(of, name) is not { } value ? null
        : value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out var number) && number > 0 ? number
        : throw new FormatException($"\"{name}\" must be a whole number from 1, and not {Quote(value.GetRawText())}");
}
