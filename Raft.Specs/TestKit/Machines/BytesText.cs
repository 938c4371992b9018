using Raft.Actors.Machines;

namespace Raft.Testing.Machines;

/// <summary>Bytes as text if most of them are printable, otherwise as hexadecimal numbers.</summary>
internal static class BytesText
{
    private const int Shown = 100;

    /// <summary>The object in the bytes of a typed machine, as the first of the types that it has.</summary>
    public static string Of(TypedBytes format, ReadOnlyMemory<byte> written, params Type[] types) =>
        types.Select(type => format.Read(written, type).Value).FirstOrDefault(value => value is not null)?.ToString()
        ?? format.Read(written, types[0]).Problem;

    public static string Of(ReadOnlyMemory<byte> bytes)
    {
        var part = bytes[..Math.Min(bytes.Length, Shown)].ToArray();
        var rest = bytes.Length > Shown ? "…" : "";
        return part.Count(IsPrintable) * 4 >= part.Length * 3
            ? $"\"{string.Concat(part.Select(one => IsPrintable(one) ? (char)one : '·'))}{rest}\""
            : $"0x{Convert.ToHexString(part)}{rest}";
    }

    private static bool IsPrintable(byte one) => one is >= (byte)' ' and <= (byte)'~';
}
