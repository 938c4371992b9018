using System.Text;
using System.Text.RegularExpressions;

namespace Raft.Host.Configuration;

/// <summary>A key in a file or an option.</summary>
/// <param name="Path">Its full name; each segment is an element.</param>
/// <param name="File">The file or the command-line option.</param>
/// <param name="Line">The line, from 1; 0 for an option.</param>
/// <param name="Value">Its value as text; a section is <c>{…}</c>.</param>
internal sealed record WrittenKey(IReadOnlyList<string> Path, string File, int Line, string Value)
{
    public const string Section = "{…}";

    public string Name => string.Join('.', Path);

    public bool IsSection => Value == Section;

    public string Place => PlaceOf(File, Line);

    public static string PlaceOf(string file, int line) => line == 0 ? file : $"{file}:{line}";
}

/// <summary>
/// Finds the places of keys, which the HOCON parser does not return. It also refuses a text in which a brace, a
/// bracket, a quote or a value is missing: the parser accepts it, and silently ignores other settings.
/// </summary>
internal sealed class HoconScan
{
    private const string TripleQuote = "\"\"\"";

    private readonly string _text;
    private readonly string _file;
    private readonly List<WrittenKey> _keys = [];
    private readonly Stack<Section> _open = new();
    private readonly List<string> _path = [];
    private readonly List<int> _commasAfterSections = [];
    private int _at;
    private int _line;

    private HoconScan(string text, string file, int line) => (_text, _file, _line) = (text, file, line);

    /// <summary>The keys of one text in the order in which they are written.</summary>
    /// <param name="text">The text.</param>
    /// <param name="file">The file or the command-line option.</param>
    /// <param name="line">The number of the first line; 0 for an option, which has no lines.</param>
    /// <exception cref="UsageException">Something is missing; the message has its place.</exception>
    public static IReadOnlyList<WrittenKey> Keys(string text, string file, int line = 1) => Read(text, file, line).Keys;

    /// <summary>The same, and the text for the parser, which takes no comma after the brace of a section.</summary>
    public static (IReadOnlyList<WrittenKey> Keys, string Text) Read(string text, string file, int line = 1)
    {
        var scan = new HoconScan(text, file, line);
        scan.Scan();
        var parsed = text.ToCharArray();
        scan._commasAfterSections.ForEach(at => parsed[at] = '\n');
        return (scan._keys, new string(parsed));
    }

    private char Here => _at < _text.Length ? _text[_at] : '\0';

    private void Scan()
    {
        while (SkipToKey())
        {
            if (Here is '}' or ']')
                CloseSection();
            else if (Here == '{' && _open.Count == 0)
                OpenSection(new Section(0, _line, HasSign: false, IsWholeText: true));
            else if (!TrySkipInclude())
                ReadKey();
        }
        if (_open.TryPeek(out var section))
            throw NotClosed('{', section.Line);
    }

    private void ReadKey()
    {
        var (before, line) = (_path.Count, _line);
        do
        {
            SkipBlanks();
            _path.Add(Here == '"' ? Quoted() : Unquoted());
            SkipBlanks();
        }
        while (Take('.'));

        SkipSpace();
        var hasSign = Take('=') || Take(':');
        SkipSpace();
        if (Here == '{')
        {
            _keys.Add(new WrittenKey([.. _path], _file, line, WrittenKey.Section));
            OpenSection(new Section(before, _line, hasSign, IsWholeText: false));
            return;
        }
        // The last word may be a value, even a secret one, so the message does not show it.
        if (!hasSign)
            throw Wrong(line, $"{string.Join('.', _path).Split(' ', '\t')[0]} has no value: write KEY = VALUE");
        _keys.Add(new WrittenKey([.. _path], _file, line, Value()));
        Leave(before);
    }

    private void OpenSection(Section section)
    {
        _open.Push(section);
        _at++;
    }

    private void CloseSection()
    {
        if (Here == ']' || !_open.TryPop(out var section))
            throw Wrong(_line, $"this {Here} closes nothing: remove it, or add what opens it");
        _at++;
        Leave(section.Depth);
        // A value can continue after its braces: a = { b = 1 } ${c}.
        if (section.HasSign)
            Value();
        SkipSpace();
        if (Here == ',')
            _commasAfterSections.Add(_at);
        if (section.IsWholeText && SkipToKey())
            throw Wrong(_line, "this is after the } that ends the file: move it before that }, or remove it");
    }

    private void Leave(int depth) => _path.RemoveRange(depth, _path.Count - depth);

    private bool TrySkipInclude()
    {
        const string word = "include";
        if (!IsAt(word))
            return false;
        var (at, line) = (_at, _line);
        _at += word.Length;
        SkipSpace();
        if (Here == '"')
        {
            Quoted();
            return true;
        }
        (_at, _line) = (at, line);
        return false;
    }

    private string Unquoted()
    {
        var start = _at;
        while (_at < _text.Length && !"=:{}[].,\"\n".Contains(Here) && !IsComment())
            _at++;
        return _at > start ? _text[start.._at].TrimEnd() : throw Wrong(_line, "a key is missing: write KEY = VALUE");
    }

    private string Quoted()
    {
        var line = _line;
        var text = new StringBuilder();
        for (_at++; Here != '"'; Next())
        {
            if (Here == '\\' && !Regex.IsMatch(_text.AsSpan(++_at), @"\A([""\\/bfnrt]|u[0-9a-fA-F]{4})"))
                throw Wrong(line, $"this \\ begins no escape sequence: {WrittenPaths.Backslashes}");
            if (_at >= _text.Length || Here == '\n')
                throw _text.AsSpan(0, _at).TrimEnd().EndsWith("\\\"")
                    ? Wrong(line, $"this \" is not closed, because \\\" is a character: {WrittenPaths.Backslashes}")
                    : NotClosed('"', line);
            text.Append(Here);
        }
        _at++;
        return text.ToString();
    }

    // To the end of the line, a comma or the brace that closes the section, whichever is first outside quotes and
    // brackets.
    private string Value()
    {
        var start = _at;
        var nested = new Stack<(char Mark, int Line)>();
        while (_at < _text.Length && (nested.Count > 0 || !(Here is '\n' or ',' or ']' or '}' || IsComment())))
        {
            if (IsAt(TripleQuote))
                SkipTripleQuoted();
            else if (Here == '"')
                Quoted();
            else if (IsComment())
                SkipLine();
            else if (nested.Count == 0 && (Here == '\\' || IsAt(":\\")))
                throw Wrong(_line, $"this \\ is in a value without quotes: {WrittenPaths.Backslashes}");
            else if (NeedsQuotes(inObject: nested.TryPeek(out var inner) && inner.Mark == '{'))
                throw Wrong(_line, IsAt("${?")
                    ? "${?NAME} is not supported: write the value"
                    : $"this {Here} is in a value without quotes: add them, or the missing value before it");
            else
                Nest(nested);
        }
        return nested.TryPeek(out var open) ? throw NotClosed(open.Mark, open.Line) : _text[start.._at].Trim();
    }

    private void Nest(Stack<(char Mark, int Line)> nested)
    {
        if (Here is '[' or '{')
            nested.Push((Here, _line));
        else if (Here is ']' or '}' && nested.Pop() is var (mark, line) && Here != Closing(mark))
            throw NotClosed(mark, line);
        Next();
    }

    private void SkipTripleQuoted()
    {
        var line = _line;
        var end = _text.IndexOf(TripleQuote, _at + TripleQuote.Length, StringComparison.Ordinal);
        if (end < 0)
            throw NotClosed('"', line);
        while (_at < end + TripleQuote.Length)
            Next();
    }

    private bool SkipToKey()
    {
        for (SkipSpace(); Here == ','; SkipSpace())
            _at++;
        return _at < _text.Length;
    }

    private bool IsAt(string mark) => string.CompareOrdinal(_text, _at, mark, 0, mark.Length) == 0;

    // Akka.NET silently ignores the rest of the section after such a character, or never ends.
    private bool NeedsQuotes(bool inObject) => Here switch
    {
        '=' or ':' => !inObject,
        '$' => !Regex.IsMatch(_text.AsSpan(_at), @"\A\$\{[\w.-]+\}"),
        _ => "?!@*&`^\\".Contains(Here),
    };

    private bool IsComment() => Here == '#' || IsAt("//");

    private void SkipLine()
    {
        while (_at < _text.Length && Here != '\n')
            _at++;
    }

    private void SkipBlanks()
    {
        while (Here is ' ' or '\t')
            _at++;
    }

    // Also comments.
    private void SkipSpace()
    {
        while (char.IsWhiteSpace(Here) || IsComment())
        {
            if (IsComment())
                SkipLine();
            else
                Next();
        }
    }

    private bool Take(char wanted)
    {
        if (Here != wanted)
            return false;
        _at++;
        return true;
    }

    private void Next()
    {
        if (Here == '\n' && _line > 0)
            _line++;
        _at++;
    }

    private static char Closing(char mark) => mark switch { '{' => '}', '[' => ']', _ => mark };

    private UsageException NotClosed(char mark, int line) =>
        Wrong(line, $"this {mark} is not closed: add the missing {Closing(mark)}");

    private UsageException Wrong(int line, string problem) => new($"{WrittenKey.PlaceOf(_file, line)}: {problem}");

    /// <param name="Depth">The length of the path outside it.</param>
    /// <param name="Line">The line of its opening brace.</param>
    /// <param name="HasSign">Whether = or : is before the brace.</param>
    /// <param name="IsWholeText">Whether the braces are around the whole text.</param>
    private readonly record struct Section(int Depth, int Line, bool HasSign, bool IsWholeText);
}
