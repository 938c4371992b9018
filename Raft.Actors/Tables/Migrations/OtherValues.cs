using System.Text;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>Varies one stored value, to find out whether a function uses it. Not each result fits its type.</summary>
internal static class OtherValues
{
    private const int MostMembers = 8;

    /// <summary>The JSON of some values in the place of one.</summary>
    public static IEnumerable<string> For(JsonElement value, Shape shape)
    {
        var json = value.GetRawText();
        IEnumerable<string> others = value.ValueKind switch
        {
            JsonValueKind.True or JsonValueKind.False => ["true", "false"],
            JsonValueKind.Number => ["0", "1", $"1{json.TrimStart('-')}"],
            JsonValueKind.String when shape.Kind == ShapeKind.Enum =>
                shape.Parts.Take(MostMembers).Select(member => $"\"{JsonEncodedText.Encode(member.Name)}\""),
            JsonValueKind.String => [$"\"x{json[1..^1]}x\"", .. WithOtherDigits(json)],
            _ => [],
        };
        return others.Append(shape.Default ?? json).Where(other => other != json).Distinct();
    }

    /// <summary>Some JSON with one of its values replaced.</summary>
    public static byte[] Replace(JsonElement whole, JsonElement value, string json)
    {
        var bytes = StoredJson.BytesOf(whole);
        var old = StoredJson.BytesOf(value);
        bytes.Overlaps(old, out var at);
        return [.. bytes[..at], .. Encoding.UTF8.GetBytes(json), .. bytes[(at + old.Length)..]];
    }

    /// <summary>Dates, times and GUIDs stay valid if only a digit changes.</summary>
    private static IEnumerable<string> WithOtherDigits(string json) =>
        from at in (int[])[json.AsSpan().IndexOfAnyInRange('0', '9'), json.AsSpan().LastIndexOfAnyInRange('0', '9')]
        where at >= 0
        select $"{json[..at]}{(json[at] == '1' ? '2' : '1')}{json[(at + 1)..]}";
}
