using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>Turns <see cref="KeyBytes"/> back into the JSON of their key, so an index entry needs no row.</summary>
internal static class KeyJson
{
    /// <summary>
    /// Whether all keys of a shape can come back. The bytes of others lack something, such as a decimal's scale or the
    /// offset of a time.
    /// </summary>
    public static bool Supports(Shape key) => key.Flatten().All(part => part.Kind != ShapeKind.Atom
        || part.Type is nameof(Int32) or nameof(Int64) or nameof(String) or nameof(Guid) or nameof(DateOnly));

    public static byte[] Of(ReadOnlySpan<byte> bytes, Shape key)
    {
        var json = new StringBuilder();
        Write(json, ref bytes, key);
        return Encoding.UTF8.GetBytes(json.ToString());
    }

    private static void Write(StringBuilder json, ref ReadOnlySpan<byte> bytes, Shape shape)
    {
        if (Take(ref bytes, 1)[0] == KeyBytes.Null)
            json.Append("null");
        else if (shape.Kind == ShapeKind.Record)
            WriteRecord(json, ref bytes, shape);
        else if (shape.Kind == ShapeKind.Enum || shape.Type == nameof(String))
            WriteText(json, ref bytes);
        else if (shape.Type == nameof(Guid))
            json.Append(CultureInfo.InvariantCulture, $"\"{new Guid(Take(ref bytes, 16), bigEndian: true)}\"");
        else if (shape.Type == nameof(DateOnly))
            json.Append(CultureInfo.InvariantCulture, $"\"{DateOnly.FromDayNumber((int)Integer(ref bytes)):O}\"");
        else
            json.Append(CultureInfo.InvariantCulture, $"{Integer(ref bytes)}");
    }

    private static void WriteRecord(StringBuilder json, ref ReadOnlySpan<byte> bytes, Shape shape)
    {
        json.Append('{');
        foreach (var (at, part) in shape.Parts.Index())
        {
            json.Append(at == 0 ? "\"" : ",\"").Append(JsonEncodedText.Encode(part.Name).Value).Append("\":");
            Write(json, ref bytes, part);
        }

        json.Append('}');
    }

    // A JSON writer would replace half of a surrogate pair.
    private static void WriteText(StringBuilder json, ref ReadOnlySpan<byte> bytes)
    {
        json.Append('"');
        while (Take(ref bytes, 1)[0] is not 0 and var first)
        {
            var high = first < 0x80 ? 0 : first < 0xC0 ? first & 0x3F : Take(ref bytes, 1)[0];
            var unit = first < 0x80 ? first - 1 : (high << 8) | Take(ref bytes, 1)[0];
            if (char.IsAsciiLetterOrDigit((char)unit))
                json.Append((char)unit);
            else
                json.Append(CultureInfo.InvariantCulture, $"\\u{unit:x4}");
        }

        json.Append('"');
    }

    private static long Integer(ref ReadOnlySpan<byte> bytes)
    {
        var head = Take(ref bytes, 1)[0];
        var number = head < 0x80 ? -1L : 0;
        foreach (var next in Take(ref bytes, (head < 0x80 ? head ^ 0xFF : head) - 0x80))
            number = (number << 8) | next;
        return number;
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> bytes, int length)
    {
        var taken = bytes[..length];
        bytes = bytes[length..];
        return taken;
    }
}
