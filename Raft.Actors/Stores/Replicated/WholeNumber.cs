using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace Raft.Actors.Replicated;

/// <summary>Writes and reads a 64-bit integer as JSON, because a counter is also a value.</summary>
internal static class WholeNumber
{
    public static ReadOnlyMemory<byte> Write(long number) =>
        Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>Reads the number. Returns null if the JSON is not a 64-bit integer.</summary>
    public static long? Read(ReadOnlyMemory<byte> json) =>
        Utf8Parser.TryParse(json.Span, out long number, out var length) && length == json.Length ? number : null;
}
