using System.Runtime.InteropServices;
using System.Text;

namespace Raft.Actors.Machines;

/// <summary>
/// Splits a file into its JSON objects, as editors, shells and <c>sqlite3</c> save it: in UTF-8 or with a byte order
/// mark, with any line ends, and with objects that a formatter has spread over several lines. It holds only one object.
/// </summary>
internal sealed class CorrectionReader(Stream file)
{
    private const int ChunkBytes = 64 << 10;

    // UTF-32 comes first, because its mark begins with that of UTF-16.
    private static readonly Encoding[] Wide =
    [
        new UTF32Encoding(false, true, true), new UTF32Encoding(true, true, true),
        new UnicodeEncoding(false, true, true), new UnicodeEncoding(true, true, true),
    ];

    private readonly byte[] _raw = new byte[ChunkBytes];
    private readonly List<byte> _object = [];
    private ArraySegment<byte> _chunk = ArraySegment<byte>.Empty;
    private Decoder? _decoder;
    private bool _hasBegun;
    private int _line = 1, _at, _last;

    /// <summary>The number of the line on which the last object begins.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>Returns null at the end of the file.</summary>
    /// <exception cref="FormatException">What begins on <see cref="Line"/> is no correction.</exception>
    public Correction? Next()
    {
        int next;
        do
            (next, Line) = (NextByte(), _line);
        while (IsSpace(next) || next == 0x1A || (next == 0xEF && NextByte() == 0xBB && NextByte() == 0xBF));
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
        return Correction.Read(CollectionsMarshal.AsSpan(_object));
    }

    private static bool IsSpace(int next) => next is ' ' or '\t' or '\r' or '\n';

    private static bool IsPunctuation(int next) => next is '{' or '}' or '[' or ']' or ':' or ',';

    /// <summary>Drops the spaces between its tokens, but never joins two of them.</summary>
    private void ReadObject()
    {
        _object.Clear();
        _object.Add((byte)'{');
        for (var (depth, isInText, isEscaped) = (1, false, false); depth > 0;)
        {
            var next = NextByte();
            if (next < 0 || (isInText && next is '\r' or '\n'))
                throw new FormatException(
                    $"it ends within {(isInText ? "a string" : "its object")}. The file may be cut off");
            if (!isInText && IsSpace(next) && (IsPunctuation(_object[^1]) || _object[^1] == ' '))
                continue;
            if (!isInText && IsPunctuation(next) && _object[^1] == ' ')
                _object.RemoveAt(_object.Count - 1);
            if (_object.Count == Correction.MaxBytes)
                throw new FormatException($"it has more than {Correction.MaxBytes >> 20} MiB, or lacks a closing }}");
            _object.Add(!isInText && IsSpace(next) ? (byte)' ' : (byte)next);
            depth += isInText ? 0 : next == '{' ? 1 : next == '}' ? -1 : 0;
            (isInText, isEscaped) = (isInText ^ (next == '"' && !isEscaped), isInText && next == '\\' && !isEscaped);
        }
    }

    /// <summary>The next byte of the file in UTF-8, or -1.</summary>
    private int NextByte()
    {
        while (_at == _chunk.Count)
        {
            if (!Fill())
                return -1;
        }

        var next = _chunk[_at++];
        if (next == '\r' || (next == '\n' && _last != '\r'))
            _line++;
        return _last = next;
    }

    private bool Fill()
    {
        var bytes = new ArraySegment<byte>(_raw, 0, file.ReadAtLeast(_raw, 4, throwOnEndOfStream: false));
        if (!_hasBegun)
            _decoder = Array.Find(Wide, one => bytes.AsSpan().StartsWith(one.Preamble))?.GetDecoder();
        (_hasBegun, _at, _chunk) = (true, 0, _decoder is null ? bytes : InUtf8(bytes));
        return bytes.Count > 0;
    }

    private byte[] InUtf8(ReadOnlySpan<byte> bytes)
    {
        try
        {
            var text = new char[bytes.Length + 4];
            return Encoding.UTF8.GetBytes(text, 0, _decoder!.GetChars(bytes, text, flush: bytes.IsEmpty));
        }
        catch (DecoderFallbackException)
        {
            throw new FormatException("the text from here on is not valid Unicode. Save the file in UTF-8");
        }
    }
}
