using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Raft.Actors.Machines;

/// <summary>Reads a JSON string, also one with half of a surrogate pair, which System.Text.Json refuses.</summary>
internal static class JsonText
{
    public static string Of(JsonElement text) => Unescape(JsonMarshal.GetRawUtf8Value(text)[1..^1]);

    /// <summary>The escapes of JSON mean the same in a regular expression.</summary>
    /// <param name="escaped">What stands between the quotes.</param>
    public static string Unescape(ReadOnlySpan<byte> escaped) => Regex.Unescape(Encoding.UTF8.GetString(escaped));
}
