using System.Security.Cryptography;
using System.Text;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Indexes;

public sealed class IndexedTextSpecs
{
    [Theory]
    [InlineData("Ana@Example.ORG", "ana@example.org")]
    [InlineData("STRASSE", "Straße")]
    [InlineData("ΟΔΥΣΣΕΎΣ", "Οδυσσεύς")]
    [InlineData("ПРИВЕТ", "привет")]
    [InlineData("\U00010400", "\U00010428")]
    public void Texts_that_differ_in_case_fold_alike(string one, string other) =>
        Assert.Equal(IndexedText.Fold(one), IndexedText.Fold(other));

    [Theory]
    [InlineData("  Raft's log, v2.0_final! ", "raft s log v2 0 final")]
    [InlineData("Größe café—naïve", "grösse café naïve")]
    [InlineData("हिन्दी भाषा", "हिन्दी भाषा")]
    [InlineData("raft東京都 ❤️", "raft 東 京 東京 都 京都")]
    [InlineData("Donau\u00ADdampfer İstanbul 1\uFE0F\u20E3st 葛\U000E0100飾", "donaudampfer istanbul 1 st 葛 飾 葛飾")]
    [InlineData("?!", "")]
    public void Words_are_runs_of_letters_marks_and_numbers(string text, string words) =>
        Assert.Equal(words, string.Join(' ', IndexedText.WordsOf(text)));

    [Fact]
    public void Half_of_a_surrogate_pair_stays_and_separates_words()
    {
        Assert.Equal("a\uD800b", IndexedText.Fold("A\uD800B"));
        Assert.Equal(["a", "b"], IndexedText.WordsOf("A\uD800B"));
    }

    /// <summary>Stored entries would become wrong, so never update this hash.</summary>
    [Fact]
    public void The_rules_for_all_code_points_never_change()
    {
        var all = new StringBuilder();
        foreach (var points in Enumerable.Range(0, 0x110000).Where(Rune.IsValid).Chunk(1024))
        {
            var text = string.Concat(points.Select(point => $"a{char.ConvertFromUtf32(point)}b "));
            all.Append(IndexedText.Fold(text)).AppendJoin('|', IndexedText.WordsOf(text));
        }

        Assert.Equal("59585CA86BB4457C", Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{all}")))[..16]);
    }
}
