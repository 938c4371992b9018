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
}
