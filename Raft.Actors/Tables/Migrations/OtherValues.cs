using System.Text;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>Varies one stored value, to find out whether a function uses it. Not each result fits its type.</summary>
internal static class OtherValues
{
    private const int MostMembers = 8;

    private static readonly (string[] Types, string Json)[] Samples =
    [
        ([nameof(Int32)], "1"), ([nameof(Boolean)], "true"), ([nameof(String), nameof(Char)], "\"x\""),
        ([nameof(Guid)], "\"11111111-1111-1111-1111-111111111111\""),
        ([nameof(DateTime), nameof(DateTimeOffset)], "\"2001-01-01T00:00:00Z\""),
        ([nameof(DateOnly)], "\"2001-01-01\""), ([nameof(TimeOnly), nameof(TimeSpan)], "\"01:00:00\""),
        ([Shape.List, Shape.Stack, Shape.Set, Shape.Map], "[]"),
    ];

    /// <summary>The JSON of some values in the place of one.</summary>
    public static IEnumerable<string> For(JsonElement value, Shape shape)
    {
        var json = value.GetRawText();
        IEnumerable<string> others = value.ValueKind switch
        {
            JsonValueKind.True or JsonValueKind.False => ["true", "false"],
            JsonValueKind.Number => ["0", "1", $"1{json.TrimStart('-')}"],
            JsonValueKind.String or JsonValueKind.Null when shape.Kind == ShapeKind.Enum =>
                shape.Parts.Take(MostMembers).Select(member => Quoted(member.Name)),
            JsonValueKind.String => [$"\"x{json[1..^1]}x\"", .. WithOtherDigits(json)],
            JsonValueKind.Null when shape.Kind == ShapeKind.Record => [SampleOf(shape)],
            JsonValueKind.Null => Samples.Select(one => one.Json),
            _ => [],
        };
        return others.Append(shape.Default ?? json).Where(other => other != json).Distinct();
    }

    /// <summary>Some JSON with a value in the place of some of its own, which are in their order.</summary>
    public static byte[] Replace(JsonElement whole, IEnumerable<JsonElement> values, string json)
    {
        var rest = StoredJson.BytesOf(whole);
        var bytes = new List<byte>();
        foreach (var value in values)
        {
            if (!rest.Overlaps(StoredJson.BytesOf(value), out var at))
                continue;
            bytes.AddRange(rest[..at]);
            bytes.AddRange(Encoding.UTF8.GetBytes(json));
            rest = rest[(at + StoredJson.BytesOf(value).Length)..];
        }

        return [.. bytes, .. rest];
    }

    /// <summary>A record has only its required properties, and its first subclass.</summary>
    private static string SampleOf(Shape shape)
    {
        var choice = shape.Parts.FirstOrDefault(part => part.IsChoice);
        if (shape.Kind == ShapeKind.Enum)
            return Quoted(choice?.Name ?? "");
        if (shape.Kind != ShapeKind.Record)
            return Array.Find(Samples, one => one.Types.Contains(shape.Type)).Json ?? "1";
        var properties = (choice ?? shape).Parts.Where(part => part.Default is null).Select(part =>
            $"{Quoted(part.Name)}:{(part.IsNullable || part.AllowsNull == true ? "null" : SampleOf(part))}");
        if (choice is not null)
            properties = properties.Prepend($"{Quoted(shape.Type)}:{Quoted(choice.Name)}");
        return $"{{{string.Join(',', properties)}}}";
    }

    private static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    /// <summary>Dates, times and GUIDs stay valid if only a digit changes.</summary>
    private static IEnumerable<string> WithOtherDigits(string json) =>
        from at in (int[])[json.AsSpan().IndexOfAnyInRange('0', '9'), json.AsSpan().LastIndexOfAnyInRange('0', '9')]
        where at >= 0
        select $"{json[..at]}{(json[at] == '1' ? '2' : '1')}{json[(at + 1)..]}";
}
