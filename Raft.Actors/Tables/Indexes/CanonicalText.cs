using System.Collections.Frozen;

namespace Raft.Actors.Machines;

/// <summary>
/// Gives one form to the texts that Unicode calls canonically equivalent, such as "é" and an "e" with a combining
/// accent. It works on code points, and uses only the <see cref="UnicodeEquivalents"/>.
/// </summary>
internal static class CanonicalText
{
    // A Hangul syllable is computed from its leading consonant, its vowel and perhaps a trailing consonant.
    private const int FirstSyllable = 0xAC00, LastSyllable = 0xD7A3, FirstLead = 0x1100, Leads = 19;
    private const int FirstVowel = 0x1161, Vowels = 21, NoTrail = 0x11A7, Trails = 28;

    private static readonly FrozenDictionary<int, (int Beginning, int Mark)> Parts = AllParts();

    private static readonly FrozenDictionary<(int Beginning, int Mark), int> Wholes =
        UnicodeEquivalents.Composed.ToArray().Chunk(3).ToFrozenDictionary(one => (one[1], one[2]), one => one[0]);

    private static readonly FrozenDictionary<int, int> Ranks = UnicodeEquivalents.MarkRuns.ToArray().Chunk(3)
        .SelectMany(run => Enumerable.Range(run[0], run[1] - run[0] + 1), (run, mark) => (mark, rank: run[2]))
        .ToFrozenDictionary(one => one.mark, one => one.rank);

    /// <summary>The form NFD, except that Hangul stays as it is. It has no case and no marks.</summary>
    public static List<int> Decompose(List<int> text)
    {
        var points = new List<int>(text.Count);
        text.ForEach(Add);
        for (var start = 0; start < points.Count; start++)
        {
            var end = start;
            while (end < points.Count && Ranks.ContainsKey(points[end]))
                end++;
            if (end > start + 1)
            {
                foreach (var mark in points[start..end].OrderBy(one => Ranks[one]))
                    points[start++] = mark;
            }
        }

        return points;

        void Add(int point)
        {
            if (!Parts.TryGetValue(point, out var parts))
            {
                points.Add(point);
                return;
            }

            Add(parts.Beginning);
            if (parts.Mark != 0)
                Add(parts.Mark);
        }
    }

    /// <summary>Appends a code point, and joins it with the one before if there is a character for both.</summary>
    public static void Compose(List<int> text, int point)
    {
        if (text is [.., var last] && WholeOf(last, point) is not 0 and var whole)
            text[^1] = whole;
        else
            text.Add(point);
    }

    private static int WholeOf(int first, int second) => (first, second) switch
    {
        ( >= FirstLead and < FirstLead + Leads, >= FirstVowel and < FirstVowel + Vowels) =>
            FirstSyllable + ((((first - FirstLead) * Vowels) + second - FirstVowel) * Trails),
        ( >= FirstSyllable and <= LastSyllable, > NoTrail and < NoTrail + Trails)
            when (first - FirstSyllable) % Trails == 0 => first + second - NoTrail,
        _ => Wholes.GetValueOrDefault((first, second)),
    };

    private static FrozenDictionary<int, (int, int)> AllParts()
    {
        int[] triples = [.. UnicodeEquivalents.Composed, .. UnicodeEquivalents.Replaced];
        return triples.Chunk(3).Select(one => KeyValuePair.Create(one[0], (one[1], one[2])))
            .Concat(Singles(0xF900, [.. UnicodeEquivalents.Ideographs]))
            .Concat(Singles(0x2F800, [.. UnicodeEquivalents.RareIdeographs])).ToFrozenDictionary();

        static IEnumerable<KeyValuePair<int, (int, int)>> Singles(int first, int[] others) =>
            from one in others.Index()
            where one.Item != 0
            select KeyValuePair.Create(first + one.Index, (one.Item, 0));
    }
}
