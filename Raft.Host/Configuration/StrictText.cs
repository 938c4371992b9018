using System.Text;

namespace Raft.Host.Configuration;

/// <summary>Decodes text that a user wrote, and replaces nothing in it.</summary>
internal static class StrictText
{
    private static readonly Encoding[] Encodings =
    [
        new UTF8Encoding(true, true), new UTF32Encoding(false, true, true), new UTF32Encoding(true, true, true),
        new UnicodeEncoding(false, true, true), new UnicodeEncoding(true, true, true),
    ];

    /// <summary>Decodes UTF-8, or the encoding that a byte order mark names.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="wrong">Creates the exception for the number of a line that is not valid.</param>
    public static string Decode(byte[] bytes, Func<int, Exception> wrong)
    {
        var marked = Array.Find(Encodings, one => bytes.AsSpan().StartsWith(one.Preamble));
        var text = bytes.AsSpan(marked?.Preamble.Length ?? 0);
        try
        {
            return (marked ?? Encodings[0]).GetString(text);
        }
        catch (DecoderFallbackException broken)
        {
            throw wrong(1 + text[..Math.Clamp(broken.Index, 0, text.Length)].Count((byte)'\n'));
        }
    }
}
