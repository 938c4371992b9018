using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>Ranges, pages and indexes agree with a plain sorted list.</summary>
public sealed class RangeSpecs
{
    public static TheoryData<int, int> SeedsAndSizes => new() { { 1, 3 }, { 2, 40 }, { 3, 300 }, { 4, 800 } };

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [MemberData(nameof(SeedsAndSizes))]
    public void The_ranges_of_a_changing_map_and_of_its_indexes_are_those_of_a_sorted_list(int seed, int keys)
    {
        var random = new Random(seed);
        RaftMap<int, Loan?> map = [];
        var model = new SortedDictionary<int, Loan?>();
        for (var round = 0; round < 24; round++)
        {
            // It grows and shrinks by turns, so that inner nodes keep the bounds of removed keys.
            for (var step = 0; step < keys / 2; step++)
            {
                var key = random.Next(keys);
                model.Remove(key);
                map = random.Next(10) < (round / 6 % 2 == 0 ? 9 : 1)
                    ? map.SetItem(key, model[key] = AnyLoan(random))
                    : map.Remove(key);
            }

            List<RaftItem<int, Loan?>> all = [.. model.Select(one => new RaftItem<int, Loan?>(one.Key, one.Value))];
            foreach (var loans in new[] { map, new(model), new(model.OrderBy(_ => random.Next())) })
            {
                var (prefix, floor) = (AnyText(random), random.Next(3));
                Compare(random, loans.Seek(), all, item => item.Key, () => random.Next(-1, keys + 1));
                Compare(
                    random, loans.Seek(loan => loan!.Due), all.Where(item => item.Value?.Due is not null),
                    item => item.Value!.Due, () => random.Next(-1, 21));
                Compare(
                    random, loans.Seek(loan => loan!.Member).StartingWith(prefix),
                    all.Where(item => item.Value?.Member?.StartsWith(prefix, StringComparison.Ordinal) == true),
                    item => item.Value!.Member!, () => AnyText(random));
                Compare(
                    random, loans.Seek(loan => loan!.Place).Under(floor),
                    all.Where(item => item.Value?.Place.Floor == floor), item => item.Value!.Place.Shelf,
                    () => random.Next(-1, 21));
            }
        }
    }

    [Theory]
    [MemberData(nameof(SeedsAndSizes))]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_ranges_of_a_set_of_tuples_are_those_of_a_sorted_list(int seed, int keys)
    {
        var random = new Random(seed);
        RaftSet<(int, int, int, int)> set = [];
        var model = ImmutableSortedSet<(int, int, int, int)>.Empty;
        for (var round = 0; round < 40; round++)
        {
            for (var step = 0; step < keys / 2; step++)
            {
                var (item, grows) = (AnyItem(), random.Next(10) < (round / 10 % 2 == 0 ? 9 : 1));
                (set, model) = grows ? (set.Add(item), model.Add(item)) : (set.Remove(item), model.Remove(item));
            }

            var (a, b, c, _) = AnyItem();
            Compare(random, set.Seek(), model, item => item, AnyItem);
            Compare(
                random, set.Seek().Under(a).Under(b).Under(c),
                model.Where(item => (item.Item1, item.Item2, item.Item3) == (a, b, c)), item => item.Item4,
                () => AnyItem().Item4);
        }

        (int, int, int, int) AnyItem() => (random.Next(3), random.Next(2), random.Next(2), random.Next(keys / 8));
    }

    [Theory]
    [MemberData(nameof(SeedsAndSizes))]
    public void Of_equal_items_a_set_keeps_the_same_one_as_the_sorted_set_of_dotnet(int seed, int keys)
    {
        var random = new Random(seed);
        var first = Enumerable.Range(0, keys).Select(_ => AnyItem()).ToList();
        var (set, model) = (new RaftSet<decimal?>(first), first.ToImmutableSortedSet());

        for (var step = 0; step < keys; step++)
        {
            var (added, removed, sought) = (AnyItem(), AnyItem(), AnyItem());
            (set, model) = (set.Add(added).Remove(removed), model.Add(added).Remove(removed));
            Assert.Equal((model.Count, model.Contains(sought)), (set.Count, set.Contains(sought)));
        }

        Assert.Equal(string.Join(' ', model), string.Join(' ', set));

        decimal? AnyItem() => random.Next(keys) * (random.Next(2) == 0 ? 1m : 1.0m) is > 0 and var item ? item : null;
    }

    [Fact]
    public void A_search_looks_at_a_logarithmic_number_of_keys()
    {
        var tree = new RaftSet<int>(Enumerable.Range(0, 1 << 16)).Tree;
        var looks = 0;

        Assert.Equal(40_000, tree.Items(SideOf, isDescending: false).First().Key);
        Assert.Equal(49_999, tree.Items(SideOf, isDescending: true).First().Key);

        Assert.InRange(looks, 1, 100);

        int SideOf(int key)
        {
            looks++;
            return (key / 10_000) - 4;
        }
    }

    [Fact]
    public void An_enum_can_be_selected_but_is_no_limit_and_null_is_neither()
    {
        RaftSet<(DayOfWeek, string)> set = [(DayOfWeek.Monday, "a"), (DayOfWeek.Monday, "b"), (DayOfWeek.Friday, "c")];
        var mondays = set.Seek().Under(DayOfWeek.Monday);

        Assert.Equal([(DayOfWeek.Monday, "b")], mondays.After("a"));
        Assert.Single(set.Seek().At((DayOfWeek.Friday, "c")));
        Assert.Throws<NotSupportedException>(() => set.Seek().From((DayOfWeek.Monday, "")));
        Assert.Throws<NotSupportedException>(() => new RaftSet<DayOfWeek?>([]).Seek().Before(DayOfWeek.Friday));
        Assert.Throws<ArgumentNullException>(() => mondays.Before(null!));
        Assert.Throws<ArgumentNullException>(() => mondays.At(null!));
    }

    [Fact]
    public void Only_a_marked_and_stored_property_with_an_order_has_an_index()
    {
        RaftMap<int, Loan> loans = [];
        var other = new Loan("a", 1, 1);

        Assert.Throws<ArgumentException>(() => loans.Seek(loan => loan.Fee));
        Assert.Throws<ArgumentException>(() => loans.Seek(loan => loan.Due + 1));
        Assert.Throws<ArgumentException>(() => loans.Seek(_ => other.Due));
        Assert.Contains("Computed.Twice cannot have a [RaftIndex], because it is computed", RefusalOf<Computed>());
        Assert.Contains("only a table can keep the index", RefusalOf<Tagged>());
        Assert.Throws<NotSupportedException>(() => new RaftMap<int, Computed>([]));

        static string RefusalOf<T>() => Assert.Throws<InvalidOperationException>(
            () => JsonFormat.OfStorable(null).Check(typeof(RaftMap<int, T>))).Message;
    }

    /// <summary>Applies the same random bounds to a range and to a list, and compares their items and pages.</summary>
    private static void Compare<TKey, TItem>(
        Random random, RaftRange<TKey, TItem> range, IEnumerable<TItem> items, Func<TItem, TKey> keyOf,
        Func<TKey> anyBound)
    {
        var order = StringComparer.Ordinal as IComparer<TKey> ?? Comparer<TKey>.Default;
        var expected = items.OrderBy(keyOf, order).ToList();
        if (random.Next(2) == 0)
        {
            range = range.Descending();
            expected.Reverse();
        }

        for (var bounds = 0; bounds < 4; bounds++)
        {
            Assert.Equal(expected, range);
            ComparePages(expected, range, size: random.Next(1, 40));
            var bound = anyBound();
            (range, var least, var most) = random.Next(5) switch
            {
                0 => (range.From(bound), 0, 1),
                1 => (range.After(bound), 1, 1),
                2 => (range.Through(bound), -1, 0),
                3 => (range.Before(bound), -1, -1),
                _ => (range.At(bound), 0, 0),
            };
            expected = expected.FindAll(item => keyOf(item) is { } key
                && Math.Sign(order.Compare(key, bound)) is var sign && sign >= least && sign <= most);
        }
    }

    private static void ComparePages<TKey, TItem>(List<TItem> expected, RaftRange<TKey, TItem> range, int size)
    {
        string? token = null;
        foreach (var chunk in expected.Chunk(size).DefaultIfEmpty([]))
        {
            (var items, token) = range.Page(size, token);
            Assert.Equal(chunk, items);
        }

        Assert.Null(token);
    }

    private static string AnyText(Random random) => random.GetString("aB\0\uffff", random.Next(3));

    private static int? AnyNumber(Random random) => random.Next(5) == 0 ? null : random.Next(20);

    private static Loan? AnyLoan(Random random) => random.Next(20) == 0
        ? null
        : new(random.Next(9) == 0 ? null : AnyText(random), AnyNumber(random), random.Next())
        {
            Place = (random.Next(3), AnyNumber(random)),
        };

    private abstract record Owned([RaftIndex] string? Member);

    private sealed record Loan(string? Member, [RaftIndex] int? Due, int Fee) : Owned(Member)
    {
        [RaftIndex]
        public (int Floor, int? Shelf) Place { get; init; }
    }

    private sealed record Computed(int Number)
    {
        [RaftIndex]
        public int Twice => 2 * Number;
    }

    private sealed record Tagged([RaftIndex] RaftList<string> Tags);
}
