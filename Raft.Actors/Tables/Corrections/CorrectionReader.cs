using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Splits a file into its JSON objects, as editors, shells and <c>sqlite3</c> save it: in UTF-8 or with a byte order
/// mark, with any line ends, and with objects that a formatter has spread over several lines. It holds only one object.
/// </summary>
internal sealed class CorrectionReader(Stream file) : IDisposable
{
    // The smallest buffer, so that invalid bytes are noticed close to their line.
    private readonly StreamReader _text = StrictText.Open(file, bufferBytes: 128);
    private readonly StringBuilder _object = new();
    private int _line = 1, _last;

    /// <summary>The number of the line on which the last object begins.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>Returns null at the end of the file.</summary>
    /// <exception cref="FormatException">What begins on <see cref="Line"/> is no correction.</exception>
    public Correction? Next()
    {
        int next;
        do
            (next, Line) = (NextLetter(), _line);
        while (IsSpace(next) || next is '\u001A' or '\uFEFF');      // files that were joined have these within
        if (next < 0)
            return null;
        if (next != '{')
            throw new FormatException("each line must be a JSON object, which begins with {. " + next switch
            {
                '[' => "This is an array: write its items one below the other",
                ',' or '|' => "Write nothing between two objects, and select only one column",
                _ => "In sqlite3, use .mode list and .headers off",
            });
        ReadObject();
        var json = Encoding.UTF8.GetBytes(_object.ToString());
        return json.Length > Correction.MaxBytes ? throw TooLarge() : Correction.Read(json);
    }

    public void Dispose() => _text.Dispose();

    private static FormatException TooLarge() =>
        new($"it has more than {Correction.MaxBytes >> 20} MiB, or lacks a closing }}");

    private static bool IsSpace(int next) => next is ' ' or '\t' or '\r' or '\n';

    private static bool IsPunctuation(int next) => next is '{' or '}' or '[' or ']' or ':' or ',';

    /// <summary>Drops the spaces between its tokens, but never joins two of them.</summary>
    private void ReadObject()
    {
        _object.Clear().Append('{');
        for (var (depth, isInText, isEscaped) = (1, false, false); depth > 0;)
        {
            var next = NextLetter();
            if (next < 0 || (isInText && next is '\r' or '\n'))
                throw new FormatException(
                    $"it ends within {(isInText ? "a string" : "its object")}. The file may be cut off");
            if (!isInText && IsSpace(next) && (IsPunctuation(_object[^1]) || _object[^1] == ' '))
                continue;
            if (!isInText && IsPunctuation(next) && _object[^1] == ' ')
                _object.Length--;
            if (_object.Length == Correction.MaxBytes)
                throw TooLarge();
            _object.Append(!isInText && IsSpace(next) ? ' ' : (char)next);
            depth += isInText ? 0 : next == '{' ? 1 : next == '}' ? -1 : 0;
            (isInText, isEscaped) = (isInText ^ (next == '"' && !isEscaped), isInText && next == '\\' && !isEscaped);
        }
    }

    /// <summary>Returns -1 at the end of the file.</summary>
    private int NextLetter()
    {
        try
        {
            var next = _text.Read();
            if (next == '\r' || (next == '\n' && _last != '\r'))
                _line++;
            return _last = StrictText.IsReplacement(_text, next) ? throw new DecoderFallbackException() : next;
        }
        catch (DecoderFallbackException)
        {
            throw new FormatException("it, or the text just after it, is not valid UTF-8. Save the file as UTF-8");
        }
    }
}
