using System.Collections.Frozen;
using System.Text;

namespace Raft.Actors.Machines;

/// <summary>
/// How an index ignores case, and what it takes for a word. A row's old entries are computed again to delete them, so
/// these rules never change, and use nothing of the runtime's own Unicode data.
/// </summary>
internal static class IndexedText
{
    /// <summary>Only the beginning of a longer word counts, so that its entry fits.</summary>
    private const int MaxWordLength = 256;

    /// <summary>The usual forms of the halfwidth katakana, and of their two marks.</summary>
    private const string Katakana = "ヲァィゥェォャュョッーアイウエオカキクケコサシスセソタチツテトナニヌネノハヒフヘホマミムメモヤユヨラリルレロワン\u3099\u309A";

    private static readonly FrozenDictionary<int, int[]> Foldings = AllFoldings();

    /// <summary>
    /// Where the scripts without spaces begin and end: Thai, Lao, Myanmar, Khmer, kana and Han. Hangul is among them,
    /// because no space stands between a word and its particle.
    /// </summary>
    private static ReadOnlySpan<int> UnspacedBorders =>
    [
        0xE00, 0xF00, 0x1000, 0x10A0, 0x1780, 0x1800, 0x3005, 0x3008, 0x3040, 0x3100, 0x3131, 0x318F, 0x31F0, 0x3200,
        0x3400, 0xA000, 0xAC00, 0xD7A4, 0xF900, 0xFB00, 0x20000, 0x40000,
    ];

    /// <summary>The same for the soft hyphen, the Arabic tatweel, the joiners and the variation selectors.</summary>
    private static ReadOnlySpan<int> InvisibleBorders =>
        [0xAD, 0xAE, 0x640, 0x641, 0x200C, 0x200E, 0x2060, 0x2061, 0xFE00, 0xFE10, 0xE0100, 0xE01F0];

    /// <summary>
    /// Unicode's full case folding, in which "Straße" equals "STRASSE", of the <see cref="CanonicalText"/>. The result
    /// is composed, so that a letter without its accent is no beginning of it.
    /// </summary>
    public static string Fold(string text)
    {
        if (Ascii.IsValid(text))
            return string.Create(text.Length, text, (to, from) => Ascii.ToLower(from, to, out _));
        var (points, composed) = (new List<int>(text.Length), new List<int>(text.Length));
        for (var at = 0; at < text.Length; at += PointAt(text, at).Length)
            points.Add(PointAt(text, at).Point);
        foreach (var point in CanonicalText.Decompose(points))
        {
            foreach (var one in Foldings.TryGetValue(point, out var others) ? others : (ReadOnlySpan<int>)[point])
                CanonicalText.Compose(composed, one);
        }

        var folded = new StringBuilder(text.Length);
        foreach (var point in composed)
            _ = point <= char.MaxValue ? folded.Append((char)point) : folded.Append(char.ConvertFromUtf32(point));
        return folded.ToString();
    }

    /// <summary>
    /// The folded runs of letters, marks and numbers, in their order. In a script without spaces, each character and
    /// each pair of neighbours is a word.
    /// </summary>
    public static List<string> WordsOf(string text)
    {
        text = Searchable(text);
        var (words, start, neighbour) = (new List<string>(), 0, -1);
        for (var at = 0; at < text.Length;)
        {
            var (point, length) = PointAt(text, at);
            var isUnspaced = IsUnspaced(point);
            if (isUnspaced || !IsWithin(UnicodeTables.WordBorders, point))
            {
                Add(start, at);
                start = at + length;
            }

            if (isUnspaced)
                Add(at, at + length);
            if (isUnspaced && neighbour >= 0)
                Add(neighbour, at + length);
            neighbour = isUnspaced ? at : -1;
            at += length;
        }

        Add(start, text.Length);
        return words;

        void Add(int from, int to)
        {
            if (to > from)
                words.Add(text.Substring(from, Math.Min(to - from, MaxWordLength)));
        }
    }

    /// <summary>The runs without spaces that have several pairs. A row can have all those pairs, but apart.</summary>
    public static IEnumerable<string> RunsOf(string text) =>
        string.Concat(Searchable(text).EnumerateRunes().Select(one => IsUnspaced(one.Value) ? one.ToString() : " "))
            .Split(' ').Where(run => run.EnumerateRunes().Count() > 2);

    public static bool HasRuns(string text, IEnumerable<string> runs) =>
        Searchable(text) is var folded && runs.All(run => folded.Contains(run, StringComparison.Ordinal));

    /// <summary>
    /// Folds a text, and leaves out what nobody types into a search: invisible characters within a word, the width of a
    /// character, and the dot on an "i", whose case depends on the language. The mark of a keycap ends its digit.
    /// </summary>
    private static string Searchable(string text)
    {
        text = Fold(text.AsSpan().ContainsAnyInRange('\uFF01', '\uFF9F') ? new([.. text.Select(UsualWidth)]) : text);
        var kept = new StringBuilder(text.Length);
        for (var at = 0; at < text.Length;)
        {
            var (point, length) = PointAt(text, at);
            if (!IsWithin(InvisibleBorders, point))
                kept.Append(text, at, length);
            at += length;
        }

        return kept.Replace("i\u0307", "i").Replace('\u0131', 'i').Replace('\u20E3', ' ').ToString();
    }

    private static char UsualWidth(char one) => one switch
    {
        >= '\uFF01' and <= '\uFF5E' => (char)(one - '\uFF01' + '!'),
        >= '\uFF66' and <= '\uFF9F' => Katakana[one - '\uFF66'],
        _ => one,
    };

    /// <summary>Half of a surrogate pair stays as it is, and is no part of a word.</summary>
    private static (int Point, int Length) PointAt(string text, int at) =>
        Rune.TryGetRuneAt(text, at, out var rune) ? (rune.Value, rune.Utf16SequenceLength) : (text[at], 1);

    private static bool IsUnspaced(int point) =>
        IsWithin(UnspacedBorders, point) && IsWithin(UnicodeTables.WordBorders, point);

    private static bool IsWithin(ReadOnlySpan<int> borders, int point) =>
        borders.BinarySearch(point) is var at && (at >= 0 ? at + 1 : ~at) % 2 == 1;

    private static FrozenDictionary<int, int[]> AllFoldings()
    {
        var all = new Dictionary<int, int[]>();
        for (var run = UnicodeTables.FoldedRuns; run is [var first, var last, var step, var folded, ..]; run = run[4..])
        {
            for (var point = first; point <= last; point += step)
                all[point] = [folded + point - first];
        }

        foreach (var points in UnicodeTables.Expansions.ToArray().Chunk(4))
            all[points[0]] = [.. points.Skip(1).Where(point => point != 0)];
        return all.ToFrozenDictionary();
    }
}
