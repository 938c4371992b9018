using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// What a receipt keeps of its command: a zero byte, with which no JSON begins, and a SHA-256. Commands that
/// <see cref="StoredJson.AreEqual(JsonElement, JsonElement, bool)"/> have the same. It is stored, so it never changes.
/// </summary>
internal static class CommandHash
{
    private const int MostKeptBytes = 64 << 10;

    [ThreadStatic]
    private static CompactWriter? _spare;

    public static bool IsOne(ReadOnlyMemory<byte> stored) => stored.Span is [0, ..];

    /// <summary>Hashes a command as a revision of the catalog knew it, so an added property is no difference.</summary>
    /// <param name="command">The command.</param>
    /// <param name="stored">Its shape in the present catalog.</param>
    /// <param name="revision">The revision of the receipt.</param>
    /// <param name="salt">The receipt's key, so that equal values do not show as equal hashes.</param>
    public static byte[] Of(StoredMessage command, Shape stored, long revision, ReadOnlySpan<byte> salt)
    {
        var json = command.Json;
        try
        {
            json = StoredJson.AsOf(StoredJson.Complete(json, stored, command.Revision), stored, revision);
        }
        catch (CommandFailedException)
        {
            // It does not fit the catalog, so only the same JSON is a repetition.
        }

        return OfComplete(StoredJson.Parse(json), salt);
    }

    /// <summary>The same for JSON that has exactly the properties of that revision.</summary>
    public static byte[] OfComplete(JsonElement json, ReadOnlySpan<byte> salt)
    {
        var to = _spare ?? new();
        to.Clear();
        Write(to.Blob(salt), json);
        _spare = to.Written.Length <= MostKeptBytes ? to : null;
        var hash = new byte[1 + SHA256.HashSizeInBytes];
        SHA256.HashData(to.Written.Span, hash.AsSpan(1));
        return hash;
    }

    private static void Write(CompactWriter to, JsonElement value)
    {
        to.Byte((byte)value.ValueKind);
        switch (value.ValueKind)
        {
            case JsonValueKind.Number when StoredJson.BytesOf(value) is var digits && !digits.ContainsAny(".eE"u8)
                && digits.TrimEnd((byte)'0') is [.., not (byte)'-'] significant
                && digits.Length - significant.Length is < 10 and var zeros:
                to.Number(significant.Length + 2).Raw(significant).Byte((byte)'e').Byte((byte)('0' + zeros));
                break;
            case JsonValueKind.Number: to.Text(Normalized(value.GetRawText())); break;
            case JsonValueKind.String: to.Characters(JsonText.Of(value)).Byte(0); break;
            case JsonValueKind.Array:
                to.Number(value.GetArrayLength());
                foreach (var item in value.EnumerateArray())
                    Write(to, item);
                break;
            case JsonValueKind.Object:
                to.Number(value.GetPropertyCount());
                var (parts, count) = (new (string Name, JsonElement Value)[value.GetPropertyCount()], 0);
                foreach (var part in value.EnumerateObject())
                    parts[count++] = (part.Name, part.Value);
                parts.AsSpan().Sort(static (one, other) => string.CompareOrdinal(one.Name, other.Name));
                foreach (var (name, inner) in parts)
                    Write(to.Text(name), inner);
                break;
            default: break;
        }
    }

    /// <summary>Significant digits and an exponent, so that 1.50 equals 1.5 and 15e-1.</summary>
    private static string Normalized(string number)
    {
        var parts = number.Split('e', 'E');
        var point = parts[0].IndexOf('.', StringComparison.Ordinal);
        var digits = parts[0].Replace(".", "", StringComparison.Ordinal).TrimStart('-', '0');
        var significant = digits.TrimEnd('0');
        var exponent = (parts is [_, var written] ? BigInteger.Parse(written, CultureInfo.InvariantCulture) : 0)
            + (digits.Length - significant.Length) - (point < 0 ? 0 : parts[0].Length - point - 1);
        return significant.Length == 0 ? "0" : string.Create(
            CultureInfo.InvariantCulture, $"{(number[0] == '-' ? "-" : "")}{significant}e{exponent}");
    }
}
