using System.Text;

namespace Raft.Actors.Protocol;

/// <summary>
/// Reads text that a user has saved: UTF-8, or the encoding that a byte order mark names. It replaces nothing.
/// </summary>
internal static class StrictText
{
    // Unless this has the mark too, a reader that finds it changes to an encoding that does not throw.
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>The reader throws at invalid UTF-8, up to one buffer early. It leaves the stream open.</summary>
    public static StreamReader Open(Stream bytes, int bufferBytes) =>
        new(bytes, Utf8, detectEncodingFromByteOrderMarks: true, bufferBytes, leaveOpen: true);

    /// <summary>Whether a character may stand for invalid UTF-16 or UTF-32, at which a reader does not throw.</summary>
    public static bool IsReplacement(StreamReader text, int letter) =>
        letter == '\uFFFD' && text.CurrentEncoding != Utf8;

    /// <summary>Decodes a whole text.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="wrong">Creates the exception for the number of a line that is not valid.</param>
    public static string Decode(byte[] bytes, Func<int, Exception> wrong)
    {
        using var reader = Open(new MemoryStream(bytes), bufferBytes: 4096);
        try
        {
            var text = reader.ReadToEnd();
            var at = text.IndexOf('\uFFFD', StringComparison.Ordinal);
            return at >= 0 && IsReplacement(reader, text[at])
                ? throw wrong(1 + text.AsSpan(0, at).Count('\n'))
                : text;
        }
        catch (DecoderFallbackException)
        {
            // The exception's index counts from the reader's buffer.
            System.Text.Unicode.Utf8.ToUtf16(bytes, new char[bytes.Length], out var valid, out _, false);
            throw wrong(1 + bytes.AsSpan(0, valid).Count((byte)'\n'));
        }
    }
}
