using System.Numerics;
using Raft.Actors.Machines;
using Raft.Specs.Pure.Tables;

namespace Raft.Specs.InProcess.Tables;

/// <summary>The pages of rows that operators get.</summary>
public sealed class TableBrowserSpecs : TableBench
{
    [Fact]
    public void Pages_have_each_applied_row_once_and_end_after_a_mebibyte()
    {
        MaxCommandBytes = 4 << 20;
        var items = Deploy<string>();
        Load(items, 12, key => new string('x', key <= 6 ? 250_000 : 1));
        Append(() => items.Set(13, "not committed"));

        List<RowsPage> pages = [];
        while (pages is not [.., { Next: null }])
            pages.Add(Engine.Browse(new("items", null, pages.LastOrDefault()?.Next, 6))!);

        Assert.Equal(
            ["1 2 3 4 5", "6 7 8 9 10 11", "12"],
            pages.Select(page => string.Join(' ', page.Items.Select(row => row.Key))));
        Assert.Null(Engine.Browse(new("command:act", null, null, 1)));
        Assert.Throws<FormatException>(() => Engine.Browse(new("items", null, "AAAA", 1)));
    }

    [Fact]
    public void A_key_is_found_as_it_is_shown_and_other_text_is_at_worst_refused()
    {
        Check("", "null", "\"a\"", " 7", "<b>ü\\");
        Check(long.MinValue, long.MaxValue);
        Check(BigInteger.Pow(10, 30));
        Check(1.50m);
        Check(double.NaN, 1e300);
        Check(Guid.AllBitsSet);
        Check(DayOfWeek.Monday);
        Check(DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(2)));
        Check(new RaftBytes(Convert.FromBase64String("1234").AsSpan()));
        Check(("a", new DateOnly(2027, 1, 2), true));
    }

    [Fact]
    public void A_tuple_key_can_be_typed_as_an_array()
    {
        RaftTable<(int, (string, long)), int> links = null!;
        Deploy(release => links = release.Has<(int, (string, long)), int>());
        Do(() => links.Set((2, ("tea", 3)), 7));

        Assert.Equal("7", Assert.Single(Engine.Browse(new("items", """[2, ["tea", 3]]""", null, 9))!.Items).Json);
        Assert.All(
            ["[2]", "[2, 3]", """[2, ["tea", 3], 4]"""],
            key => Assert.Throws<FormatException>(() => Engine.Browse(new("items", key, null, 9))));
    }

    [Theory]
    [InlineData("items:Name", "n1", "1 4 7 10")]
    [InlineData("items:Name", "n", "")]
    [InlineData("items:Name,Rank", "n1", "4 10 1 7")]
    [InlineData("items:Name,Rank", """["n1"]""", "4 10 1 7")]
    [InlineData("items:Name,Rank", """["n1", 1]""", "1 7")]
    public void A_search_pages_through_the_rows_with_the_first_values_of_an_index(
        string index, string values, string keys)
    {
        Load(Deploy<Ranked>(), 12, key => new($"n{key % 3}", key % 2));

        List<RowsPage> pages = [];
        while (pages is not [.., { Next: null }])
            pages.Add(Search(index, values, pages.LastOrDefault()?.Next));

        Assert.Equal(keys, string.Join(' ', pages.SelectMany(page => page.Items).Select(row => row.Key)));
    }

    [Fact]
    public void A_search_is_refused_if_its_index_is_incomplete_or_does_not_fit()
    {
        Load(Deploy<Ranked>(), 12, key => new("ana", key));

        Assert.Throws<FormatException>(() => Search("items:Rank", "1"));
        Assert.Throws<FormatException>(() => Search("items:Rank,Name", "ana"));
        Assert.Throws<FormatException>(() => Search("items:Name", "bob", Search("items:Name", "ana").Next));
        Request(TableRequestKind.RebuildIndex, "items:Name");
        Assert.Contains("not complete", Waits(() => Search("items:Name", "ana")));
    }

    private RowsPage Search(string index, string values, string? after = null) =>
        Engine.Browse(new("items", null, after, 3) { Search = (index, values) })!;

    private static void Check<TKey>(params TKey[] keys)
        where TKey : notnull
    {
        var (bench, random) = (new TableBrowserSpecs(), new Random(107));
        RaftTable<TKey, int> table = null!;
        bench.Deploy(release => table = release.Has<TKey, int>());
        bench.Do(() => Array.ForEach(keys, key => table.Set(key, 0)));

        var shown = Find(null, null).ToList();

        Assert.Equal(keys.Length, shown.Count);
        Assert.All(shown, key => Assert.Equal([key], Find(key, null)));
        for (var left = 100; left > 0; left--)
        {
            var text = shown[^1][..random.Next(shown[^1].Length)] + random.GetString("{}[]\"\\:-.e19AQ=", left % 4);
            Assert.True(Record.Exception(() => Find(text, null)) is null or FormatException, text);
            Assert.True(Record.Exception(() => Find(null, text)) is null or FormatException, text);
        }

        IEnumerable<string> Find(string? key, string? after) =>
            bench.Engine.Browse(new("items", key, after, 9))!.Items.Select(row => row.Key);
    }

    [RaftIndex(nameof(Name), nameof(Rank))]
    [RaftIndex(nameof(Rank), nameof(Name))]
    private sealed record Ranked([RaftIndex] string Name, int Rank);
}
