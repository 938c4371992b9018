using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Reads the keys and the values of an index that an operator types. A value is plain text or JSON, and a tuple or a
/// record can also be an array of its parts, such as <c>[2, 3]</c>.
/// </summary>
internal static class TypedValues
{
    /// <summary>The JSON of a value in its stored form, or null if the text is no value of that shape.</summary>
    public static JsonElement? One(string text, Shape shape)
    {
        var isText = shape.Type is nameof(String) or nameof(Char) or nameof(RaftBytes);
        return (isText ? null : Try(() => Checked(JsonElement.Parse(text), shape)))
            ?? Try(() => Checked(JsonElement.Parse($"\"{JsonEncodedText.Encode(text)}\""), shape));
    }

    /// <summary>The first values of an index, or null. Several are an array.</summary>
    public static JsonElement[]? First(string text, Shape[] columns)
    {
        if (columns.Length > 1 && Try(() => JsonElement.Parse(text)) is { ValueKind: JsonValueKind.Array } array
            && array.GetArrayLength() is > 0 and var count && count <= columns.Length)
        {
            var values = array.EnumerateArray().Zip(columns, (value, column) => Try(() => Checked(value, column)))
                .OfType<JsonElement>().ToArray();
            if (values.Length == count)
                return values;
        }

        return One(text, columns[0]) is { } only ? [only] : null;
    }

    /// <summary>It throws unless the value has the shape.</summary>
    private static JsonElement Checked(JsonElement value, Shape shape)
    {
        var stored = JsonElement.Parse(WithNames(value, shape));
        new CompactWriter().Key(stored, shape);
        return stored;
    }

    private static string WithNames(JsonElement value, Shape shape)
    {
        if (value.ValueKind != JsonValueKind.Array)
            return value.GetRawText();
        if (shape.Kind != ShapeKind.Record || value.GetArrayLength() != shape.Parts.Length)
            throw new FormatException();
        var parts = shape.Parts.Select(
            (part, at) => $"\"{JsonEncodedText.Encode(part.Name)}\":{WithNames(value[at], part)}");
        return $"{{{string.Join(',', parts)}}}";
    }

    private static JsonElement? Try(Func<JsonElement> read)
    {
        try
        {
            return read();
        }
        catch (Exception wrong) when (wrong is JsonException or FormatException or InvalidOperationException
            or KeyNotFoundException or ArgumentException)
        {
            return null;
        }
    }
}
