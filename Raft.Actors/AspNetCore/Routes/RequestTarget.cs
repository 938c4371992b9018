using System.Text;
using System.Text.Unicode;

namespace Raft.AspNetCore;

/// <summary>
/// The request's target as it was sent. The web server changes it: it resolves <c>/../</c>, keeps invalid escapes and
/// ignores unknown parameters. This class returns exactly the key that the client sent, or an error.
/// </summary>
internal sealed class RequestTarget
{
    private const int MostOnStack = 256;

    private static readonly Dictionary<string, string> None = [];

    private Dictionary<string, string> _parameters = None;

    private RequestTarget(string rawPath) => RawPath = rawPath;

    /// <summary>The path, still encoded.</summary>
    public string RawPath { get; }

    /// <summary>The key in the path, or null if there is none.</summary>
    public string? Key { get; internal set; }

    /// <summary>Whether the client wants only the head of the answer.</summary>
    public bool IsHead { get; internal set; }

    /// <summary>Whether it has no parameters, like most requests.</summary>
    public bool IsPlain => _parameters.Count == 0;

    /// <summary>
    /// Parses a target. Returns null, and the reason in <paramref name="problem"/>, if its parameters are invalid.
    /// </summary>
    public static RequestTarget? Parse(string raw, out string problem)
    {
        problem = "";
        var (path, query) = Cut(WithoutAuthority(raw), '?');
        var target = new RequestTarget(path);
        if (query.Length == 0)
            return target;
        target._parameters = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var part in query.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var (rawName, rawValue) = Cut(part, '=');
            if (Decode(rawName, plusIsSpace: true) is not { } name
                || Decode(rawValue, plusIsSpace: true) is not { } value)
                problem = $"The parameter '{part}' is not valid percent-encoded UTF-8.";
            else if (!target._parameters.TryAdd(name, value))
                problem = $"The parameter '{name}' is given twice.";
        }
        return problem.Length == 0 ? target : null;
    }

    /// <summary>A parameter's value, or null if it is absent.</summary>
    public string? this[string name] => _parameters.GetValueOrDefault(name);

    /// <summary>The first parameter that is not a known one, or null.</summary>
    public string? UnknownParameter(params ReadOnlySpan<string> known)
    {
        foreach (var name in _parameters.Keys)
        {
            if (!known.Contains(name))
                return name;
        }
        return null;
    }

    /// <summary>Decodes percent-encoding. Returns null if an escape is invalid or the bytes are not UTF-8.</summary>
    public static string? Decode(ReadOnlySpan<char> encoded, bool plusIsSpace = false)
    {
        var bytes = encoded.Length <= MostOnStack ? stackalloc byte[MostOnStack] : new byte[encoded.Length];
        var length = 0;
        for (var at = 0; at < encoded.Length; at++)
        {
            if (encoded[at] == '%')
            {
                if (at + 2 >= encoded.Length || !char.IsAsciiHexDigit(encoded[at + 1])
                    || !char.IsAsciiHexDigit(encoded[at + 2]))
                    return null;
                bytes[length++] = (byte)((Hex(encoded[at + 1]) << 4) | Hex(encoded[at + 2]));
                at += 2;
            }
            else if (encoded[at] == '+' && plusIsSpace)
            {
                bytes[length++] = (byte)' ';
            }
            else
            {
                // For characters that are not ASCII, a server may pass on bytes or decoded text; only escapes are
                // unambiguous.
                if (!char.IsAscii(encoded[at]))
                    return null;
                bytes[length++] = (byte)encoded[at];
            }
        }
        var utf8 = bytes[..length];
        return Utf8.IsValid(utf8) ? Encoding.UTF8.GetString(utf8) : null;
    }

    private static int Hex(char digit) => char.IsAsciiDigit(digit) ? digit - '0' : (digit | 0x20) - 'a' + 10;

    private static (string Before, string After) Cut(string text, char at)
    {
        var place = text.IndexOf(at, StringComparison.Ordinal);
        return place < 0 ? (text, "") : (text[..place], text[(place + 1)..]);
    }

    // RFC 9112 allows "GET http://host/path" to any server.
    private static string WithoutAuthority(string raw)
    {
        var scheme = raw.IndexOf("://", StringComparison.Ordinal);
        if (raw.StartsWith('/') || scheme < 0)
            return raw;
        var path = raw.IndexOf('/', scheme + 3);
        return path < 0 ? "/" : raw[path..];
    }
}
