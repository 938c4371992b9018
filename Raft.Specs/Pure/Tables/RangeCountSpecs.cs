using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Counts, offsets and keys agree with plain enumeration, wherever the rows and their deletions are.</summary>
[LargeData]
public sealed class RangeCountSpecs : TableBench, IDisposable
{
    private static readonly string[] Texts = ["", "a", "a\"\\\0\u007f", "é", "\u4e2d", "\ud83d", "\ud83d\ude00"];
    private static readonly long?[] Numbers = [null, long.MinValue, -129, 0, 128, long.MaxValue];

    private readonly TempFolder _folder = TempFolder.InMemory();
    private Random _random = new(0);

    private enum Shelf
    {
        Top,
        Bottom,
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, SpecRun.Seeds(1, 20, mutant: 2))];

    public void Dispose()
    {
        Engine.Disk.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void They_hold_on_the_disk_in_a_snapshot_in_the_log_and_in_a_command(int seed) =>
        Check(seed, () => _random.Next(-40, 40));

    [Theory]
    [MemberData(nameof(Seeds))]
    public void An_index_entry_gives_its_key_back(int seed) => Check(seed, () => new Place(
        Texts[_random.Next(Texts.Length)], Numbers[_random.Next(Numbers.Length)],
        (Shelf)_random.Next(2), (new Guid(_random.Next(2), 1, 2, new byte[8]), new DateOnly(2027, 1, 8))));

    [Fact]
    public void So_does_one_whose_bytes_lack_a_part_of_it() =>
        Check(seed: 1, () => new DateTimeOffset(2027, 1, _random.Next(1, 28), 0, 0, 0, TimeSpan.FromHours(2)));

    [Fact]
    public void A_map_has_the_same_calls()
    {
        RaftMap<int, Item> map = [];
        for (var key = 0; key < 60; key++)
            map = map.SetItem(key, Drawn());

        for (var round = 0; round < 20; round++)
            Compare(map.Seek(), map.Seek<int, Item, int?>(one => one.Size), map.Seek(one => one.Size, one => one.Age));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void They_pass_more_entries_than_a_handler_may_read_rows_and_have_their_own_limit()
    {
        const int Rows = TableLimits.ReadRows + 1000;
        var items = Deploy<Item>();
        foreach (var keys in Enumerable.Range(0, Rows).Chunk(1000))
            Do(() => Array.ForEach(keys, key => items.Set(key, new(1, 1))));

        Assert.Equal((Rows, Rows), Read(() => (All().Count(), All().Keys.Distinct().Count())));
        Assert.Equal(Rows - 1, Read(() => All().Skip(Rows - 1).Single().Key));
        Assert.Contains("counts or skips more than", Fails(() => Read(() =>
            Enumerable.Range(0, (TableLimits.PassedEntries / Rows) + 1).Sum(_ => All().Count()))));

        RaftRange<int?, RaftItem<int, Item>> All() => items.Seek<int?>(one => one.Size);
    }

    [Fact]
    public void A_handler_may_count_as_many_small_ranges_as_it_may_read_rows_but_not_many_more()
    {
        var items = Deploy<Item>();
        Do(() => items.Set(1, new(1, 1)));

        Assert.Equal(TableLimits.ReadRows, Counts(TableLimits.ReadRows));
        Assert.Contains("counts or skips more than", Fails(() => Counts(2 * TableLimits.ReadRows)));

        int Counts(int times) => Read(() => Enumerable.Range(0, times).Sum(_ => items.Seek().From(0).Count()));
    }

    [Fact]
    public void The_count_of_a_whole_table_passes_no_row_and_is_that_of_its_Seek()
    {
        var items = Deploy<Item>();
        Load(items, 3, _ => new(1, 1));

        Do(() =>
        {
            var all = items.Seek();
            items.Remove(1);
            Assert.Equal((3, 3, 2), (all.Count(), all.PageAt(2, 1).Total, items.Seek().Count()));
            Assert.Equal(60_000, Enumerable.Range(0, 20_000).Sum(_ => all.Count()));
        });
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void An_entry_with_a_long_value_costs_more()
    {
        var items = Deploy<Note>();
        Engine.Disk.Open(_folder);
        Load(items, 200, key => new(key <= 100 ? "a" : new string('b', 1000)));
        Engine.Disk.CaptureChanges(Index)!.Commit();

        Assert.Equal(400_000, Counts("a"));
        Assert.Contains("counts or skips more than", Fails(() => Counts("b")));

        int Counts(string start) =>
            Read(() => Enumerable.Range(0, 4000).Sum(_ => items.Seek(one => one.Text).StartingWith(start).Count()));
    }

    private void Check<TKey>(int seed, Func<TKey> key)
        where TKey : notnull
    {
        _random = new(seed);
        RaftTable<TKey, Item> items = null!;
        Deploy(release => items = release.Has<TKey, Item>());
        Engine.Disk.Open(_folder);
        for (var round = 0; round < 6; round++)
        {
            Do(Change);
            var snapshot = Engine.Disk.CaptureChanges(Index)!;
            Do(Change);
            Read(CompareAll);
            Append(Change);
            var inCommand = Append(() =>
            {
                Change();
                var earlier = items.Seek<int?>(one => one.Size);
                Change();
                Compare(earlier);
                CompareAll();
            });
            Assert.Null(inCommand.Failure);
            ApplyNext();
            ApplyNext();
            snapshot.Commit();
        }

        void Change()
        {
            for (var left = _random.Next(1, 30); left > 0; left--)
            {
                if (_random.Next(3) == 0)
                    items.Remove(key());
                else
                    items.Set(key(), Drawn());
            }
        }

        bool CompareAll() =>
            Compare(items.Seek(), items.Seek<int?>(one => one.Size), items.Seek(one => one.Size, one => one.Age));
    }

    private bool Compare<TKey>(
        RaftRange<TKey, RaftItem<TKey, Item>> byKey, RaftRange<int?, RaftItem<TKey, Item>> bySize,
        RaftRange<(int?, int?), RaftItem<TKey, Item>> byBoth)
    {
        Compare(byKey);
        Compare(bySize.From(_random.Next(5)).Before(_random.Next(5)));
        Compare(bySize.At(_random.Next(5)));
        Compare(byBoth.Through((_random.Next(5), _random.Next(5))));        // its nulls leave gaps
        return true;
    }

    private void Compare<TBound, TKey>(RaftRange<TBound, RaftItem<TKey, Item>> ascending)
    {
        foreach (var range in (RaftRange<TBound, RaftItem<TKey, Item>>[])[ascending, ascending.Descending()])
        {
            var all = range.ToList();
            var (offset, size) = (_random.Next(all.Count + 3), _random.Next(1, 9));
            var page = range.PageAt(offset, size);

            Assert.Equal((all.Count, all.Count), (range.Count(), page.Total));
            Assert.Equal(all.Skip(offset).Take(size), page.Items);
            Assert.Equal(all.Skip(offset - 1), range.Skip(offset - 1));
            Assert.Equal(all.Select(one => $"{one.Key}"), range.Keys.Select(one => $"{one}"));
            Assert.Equal(all.Skip(offset).Select(one => one.Key), range.Keys.Skip(offset));
        }
    }

    private Item Drawn() => new(Number(), Number());

    private int? Number() => _random.Next(6) is < 5 and var number ? number : null;

    [RaftIndex(nameof(Size), nameof(Age))]
    private sealed record Item([RaftIndex] int? Size, int? Age);

    private sealed record Note([RaftIndex] string Text);

    private sealed record Place(string Room, long? Number, Shelf Shelf, (Guid Box, DateOnly Day) Detail);
}
