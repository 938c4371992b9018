using System.Text;

namespace Raft.Host.Shell;

/// <summary>Splits a line of the prompt into words. A word in single or double quotes can contain spaces.</summary>
internal static class ShellWords
{
    private const string Space = " ";

    /// <summary>The words of a line.</summary>
    /// <param name="line">The line.</param>
    /// <param name="most">The most words; the last one is the rest of the line, with its spaces.</param>
    /// <param name="isOpen">Whether a quote is not closed.</param>
    /// <param name="blanks">The characters between words.</param>
    public static IReadOnlyList<string> Split(string line, int most, out bool isOpen, string blanks = Space)
    {
        var words = new List<string>();
        isOpen = false;
        for (var at = 0; at < line.Length && !isOpen;)
        {
            SkipBlanks(line, ref at, blanks);
            if (at == line.Length)
                break;
            words.Add(words.Count == most - 1
                ? Rest(line, ref at, out isOpen)
                : Word(line, ref at, out isOpen, blanks));
        }
        return words;
    }

    /// <summary>
    /// The last word of a line, empty after a space: its number, its beginning, and its text so far.
    /// </summary>
    public static (int Place, int From, string Typed) Last(string line)
    {
        for (var (place, at) = (0, 0); ; place++)
        {
            SkipBlanks(line, ref at);
            var from = at;
            var word = Word(line, ref at, out _);
            if (at == line.Length)
                return (place, from, word);
        }
    }

    /// <summary>A word with quotes, if it needs them.</summary>
    public static string Quote(string word) =>
        word.Length > 0 && !word.Contains(' ', StringComparison.Ordinal) && word[0] is not ('"' or '\'')
            ? word
            : word.Contains('"', StringComparison.Ordinal) ? $"'{word}'" : $"\"{word}\"";

    private static void SkipBlanks(string line, ref int at, string blanks = Space)
    {
        while (at < line.Length && blanks.Contains(line[at], StringComparison.Ordinal))
            at++;
    }

    private static string Word(string line, ref int at, out bool isOpen, string blanks = Space)
    {
        isOpen = false;
        if (at < line.Length && line[at] is '"' or '\'')
            return Quoted(line, ref at, out isOpen);
        var word = new StringBuilder();
        for (; at < line.Length && !blanks.Contains(line[at], StringComparison.Ordinal); at++)
            word.Append(line[at]);
        return word.ToString();
    }

    private static string Quoted(string line, ref int at, out bool isOpen)
    {
        var end = line.IndexOf(line[at], at + 1);
        isOpen = end < 0;
        var word = isOpen ? line[(at + 1)..] : line[(at + 1)..end];
        at = isOpen ? line.Length : end + 1;
        return word;
    }

    // If the rest is one text in quotes, the quotes are removed. Otherwise the rest stays unchanged.
    private static string Rest(string line, ref int at, out bool isOpen)
    {
        var from = at;
        var word = Word(line, ref at, out isOpen);
        if (line[at..].Trim(' ').Length == 0)
        {
            at = line.Length;
            return word;
        }
        at = line.Length;
        isOpen = false;
        return line[from..].TrimEnd(' ');
    }
}
