using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// Identifies and compares the JSON of corrections, whatever spaces, escapes and order of properties an editor has
/// given it. The native program runs this too, so it needs no catalog and no reflection.
/// </summary>
internal static class CorrectionJson
{
    /// <summary>Identifies what a line does. Leaders store it in receipts, so it never changes.</summary>
    public static UInt128 IdOf(Correction line, int shard)
    {
        var to = new CompactWriter().Number(shard).Text(line.Note ?? "");
        foreach (var row in line.Rows)
            to.Text(row.Table).Value(row.Key).Value(row.Before).Value(row.After);
        return HashOf(to);
    }

    /// <summary>Identifies a row. The numbers 1.0 and 1.00 are one key.</summary>
    public static UInt128 IdOf(CorrectedRow row, int shard) =>
        HashOf(new CompactWriter().Number(shard).Text(row.Table).Value(row.Key, isExact: false));

    public static UInt128 HashOf(CompactWriter bytes) =>
        BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(bytes.Written.Span));

    /// <summary>The values in which two rows differ, each with its path. Null stands for a missing property.</summary>
    public static IEnumerable<(string Path, string? One, string? Other)> Differences(
        JsonElement? one, JsonElement? other, bool isExact = true, string path = "$")
    {
        if ((one, other) is ({ ValueKind: JsonValueKind.Object } first, { ValueKind: JsonValueKind.Object } second))
            return first.EnumerateObject().Concat(second.EnumerateObject()).Select(part => part.Name).Distinct()
                .SelectMany(name => Differences(Part(first, name), Part(second, name), isExact, $"{path}.{name}"));
        if ((one, other) is ({ ValueKind: JsonValueKind.Array } items, { ValueKind: JsonValueKind.Array } others)
            && items.GetArrayLength() == others.GetArrayLength())
            return items.EnumerateArray().Zip(others.EnumerateArray())
                .SelectMany((two, at) => Differences(two.First, two.Second, isExact, $"{path}[{at}]"));
        return StoredJson.AreEqual(one, other, isExact) ? [] : [(path, one?.GetRawText(), other?.GetRawText())];
    }

    /// <summary>What a line does to a row, with each changed value in full.</summary>
    public static IEnumerable<string> ChangesOf(CorrectedRow row) => (row.Before, row.After) switch
    {
        (null, { } after) => [$"{row}: insert {after.GetRawText()}"],
        ({ } before, null) => [$"{row}: delete {before.GetRawText()}"],
        _ => Differences(row.Before, row.After).Select(
            value => $"{row}: {value.Path} {value.One ?? "(its default)"} -> {value.Other ?? "(its default)"}"),
    };

    private static JsonElement? Part(JsonElement of, string name) =>
        of.TryGetProperty(name, out var value) ? value : null;

    private static CompactWriter Value(this CompactWriter to, JsonElement? json, bool isExact = true)
    {
        to.Byte((byte)(json?.ValueKind ?? JsonValueKind.Undefined));
        switch (json)
        {
            case { ValueKind: JsonValueKind.Object } record:
                to.Number(record.GetPropertyCount());
                foreach (var part in record.EnumerateObject().OrderBy(part => part.Name, StringComparer.Ordinal))
                    to.Text(part.Name).Value(part.Value, isExact);
                return to;
            case { ValueKind: JsonValueKind.Array } items:
                to.Number(items.GetArrayLength());
                foreach (var item in items.EnumerateArray())
                    to.Value(item, isExact);
                return to;
            case { ValueKind: JsonValueKind.String } text:
                return to.Characters(JsonText.Of(text)).Byte(0);
            case { ValueKind: JsonValueKind.Number } number:
                var digits = number.GetRawText();
                var isFraction = digits.Contains('.', StringComparison.Ordinal) && !digits.ContainsAny('e', 'E');
                return to.Text(isFraction && !isExact ? digits.TrimEnd('0').TrimEnd('.') : digits);
            default:
                return to;
        }
    }
}
