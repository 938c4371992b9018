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
    [InlineData("Caf\u00C9", "cafe\u0301")]
    [InlineData("\u1EAD", "A\u0302\u0323")]
    [InlineData("\u1F84", "\u0391\u0345\u0313\u0301")]
    [InlineData("\uD55C\uAE00", "\u1112\u1161\u11AB\uADF8\u11AF")]
    [InlineData("\u304C\u304D", "\u304B\u3099\u304D")]
    [InlineData("\u0958 \uF900 \u2260", "\u0915\u093C \u8C48 =\u0338")]
    public void Composed_and_decomposed_texts_fold_alike_and_have_the_same_words(string one, string other)
    {
        Assert.Equal(IndexedText.Fold(one), IndexedText.Fold(other));
        Assert.Equal(IndexedText.WordsOf(one), IndexedText.WordsOf(other));
    }

    [Theory]
    [InlineData("Işık", "ışık")]
    [InlineData("ＶＰＮ２", "vpn2")]
    [InlineData("ﾌﾟﾘﾝﾀｰ", "プリンター")]
    [InlineData("مر\u0640حبا", "مرحبا")]
    public void A_search_need_not_spell_a_word_as_its_row_does(string stored, string typed) =>
        Assert.Equal(IndexedText.WordsOf(typed), IndexedText.WordsOf(stored));

    [Fact]
    public void An_accent_stays_a_part_of_its_letter() =>
        Assert.Equal(["caf\u00E9", "\u304C"], IndexedText.WordsOf("CAFE\u0301 \u304B\u3099"));

    [Theory]
    [InlineData("  Raft's log, v2.0_final! ", "raft s log v2 0 final")]
    [InlineData("Größe café—naïve", "grösse café naïve")]
    [InlineData("हिन्दी भाषा", "हिन्दी भाषा")]
    [InlineData("raft東京都 ❤️", "raft 東 京 東京 都 京都")]
    [InlineData("Donau\u00ADdampfer İstanbul 1\uFE0F\u20E3st 葛\U000E0100飾", "donaudampfer istanbul 1 st 葛 飾 葛飾")]
    [InlineData("서울에 가ㅋ", "서 울 서울 에 울에 가 ㅋ 가ㅋ")]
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
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_rules_for_all_code_points_never_change()
    {
        var all = new StringBuilder();
        foreach (var points in Enumerable.Range(0, 0x110000).Where(Rune.IsValid).Chunk(1024))
        {
            var text = string.Concat(points.Select(point => $"a{char.ConvertFromUtf32(point)}b "));
            all.Append(IndexedText.Fold(text)).AppendJoin('|', IndexedText.WordsOf(text));
        }

        Assert.Equal("38D58EC1FE7506D1", Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{all}")))[..16]);
    }
}
