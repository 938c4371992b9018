using System.Collections.Immutable;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Raft.Testing.Schema;

/// <summary>
/// A line of a schema file with the lines that are indented below it: <c>name: type key=JSON key=JSON</c>.
/// </summary>
internal sealed record SchemaLine(
    string Name, string Type, ImmutableArray<(string Key, string Json)> Values, ImmutableArray<SchemaLine> Below)
{
    private const int Indent = 2, MaxDepth = 110;

    private static readonly JsonSerializerOptions Json =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string JsonOf<T>(T value) => JsonSerializer.Serialize(value, Json);

    /// <summary>Reads all lines of a file. It skips comments and empty lines.</summary>
    /// <exception cref="FormatException">A line is anything else. The message has its number.</exception>
    public static ImmutableArray<SchemaLine> ReadAll(IEnumerable<string> text)
    {
        var lines = new Queue<(int Index, string Item)>(
            text.Index().Where(line => line.Item.AsSpan().TrimStart() is not ([] or ['#', ..])));
        var all = Read(0);
        return lines.TryPeek(out var odd) ? throw Wrong(odd.Index, "it has the wrong indentation") : all;

        ImmutableArray<SchemaLine> Read(int depth)
        {
            var found = ImmutableArray.CreateBuilder<SchemaLine>();
            while (depth < MaxDepth && lines.TryPeek(out var line)
                && line.Item.AsSpan().IndexOfAnyExcept(' ') == depth * Indent)
                found.Add(Parse(lines.Dequeue().Index, line.Item.Trim()) with { Below = Read(depth + 1) });
            return found.ToImmutable();
        }
    }

    /// <summary>The JSON for a key, or null.</summary>
    public string? Find(string key) => Values.FirstOrDefault(one => one.Key == key).Json;

    public T Get<T>(string key, T otherwise) =>
        Find(key) is { } json ? JsonSerializer.Deserialize<T>(json, Json) ?? otherwise : otherwise;

    public IEnumerable<string> Write(int depth = 0)
    {
        var isPlain = Name.Length > 0 && Name.All(c => char.IsLetterOrDigit(c) || c is '_' or '-' or ':' or '@');
        var values = string.Concat(Values.Select(one => $" {one.Key}={one.Json.ReplaceLineEndings(" ")}"));
        return Below.SelectMany(line => line.Write(depth + 1))
            .Prepend($"{new string(' ', depth * Indent)}{(isPlain ? Name : JsonOf(Name))}: {Type}{values}");
    }

    private static SchemaLine Parse(int index, string line)
    {
        try
        {
            var rest = line.AsSpan();
            var name = rest[0] == '"' ? JsonSerializer.Deserialize<string>(TakeJson(ref rest))! : null;
            name ??= Take(ref rest, ": ", isKept: true);
            var type = Take(ref rest, ": ").Length == 0 ? Take(ref rest, " ", isOptional: true) : "";
            var values = ImmutableArray.CreateBuilder<(string, string)>();
            for (; !rest.IsEmpty; rest = rest.TrimStart())
                values.Add((Take(ref rest, "="), TakeJson(ref rest)));
            return type.Length > 0 ? new(name, type, values.ToImmutable(), []) : throw new FormatException();
        }
        catch (Exception wrong) when (wrong is JsonException or FormatException or InvalidOperationException)
        {
            throw Wrong(index, line.StartsWith("<<<<<<<", StringComparison.Ordinal)
                ? "it has a conflict of a merge. Keep the lines of both sides. But if both have added the same "
                    + "version, keep only the side that is deployed first, give the other the next version in your "
                    + "code, and accept that"
                : "it is not of the form name: type key=value");
        }
    }

    private static string Take(ref ReadOnlySpan<char> rest, string end, bool isKept = false, bool isOptional = false)
    {
        var at = rest.IndexOf(end);
        var text = at >= 0 ? rest[..at].ToString() : isOptional ? rest.ToString() : throw new FormatException();
        rest = rest[(at < 0 ? rest.Length : isKept ? at : at + end.Length)..];
        return text;
    }

    private static string TakeJson(ref ReadOnlySpan<char> rest)
    {
        var bytes = Encoding.UTF8.GetBytes(rest.ToString());
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { AllowMultipleValues = true, MaxDepth = 320 });
        if (!reader.Read())
            throw new FormatException();
        reader.Skip();
        var json = Encoding.UTF8.GetString(bytes, 0, (int)reader.BytesConsumed);
        rest = rest[json.Length..];
        return json;
    }

    private static FormatException Wrong(int index, string why) => new($"line {index + 1} cannot be read: {why}");
}
