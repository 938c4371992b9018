using System.Diagnostics;
using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// <c>./raft measure seek</c>: the median time of a page from a small and a large collection, with reading and
/// writing the token. The pages start at random positions, so the large collection gains little from the CPU's caches.
/// </summary>
internal static class SeekTimes
{
    private const int PageSize = 50, Rounds = 20_000, Few = 1000, Many = 1_000_000;
    private const double MostTimesAsLong = 3;

    /// <summary>Prints a line for each kind of range. Returns the exit code.</summary>
    public static int Run()
    {
        var maps = new[] { Few, Many }.ToDictionary(count => count, MapOf);
        bool[] results =
        [
            Compare("by key", count => maps[count].Seek()),
            Compare("backwards", count => maps[count].Seek().Descending()),
            Compare("by an index", count => maps[count].Seek(loan => loan.Member).StartingWith("member-")),
            Compare("under a tuple's first part", count =>
                new RaftSet<(int, long)>(maps[count].Keys.Select(key => (1, key))).Seek().Under(1)),
        ];
        return results.Contains(false) ? 1 : 0;
    }

    private static RaftMap<long, Loan> MapOf(int count)
    {
        var random = new Random(1);
        return new(Enumerable.Range(0, count)
            .Select(key => KeyValuePair.Create((long)key, new Loan($"member-{random.Next(count / 10)}"))));
    }

    private static bool Compare<TKey, TItem>(string name, Func<int, RaftRange<TKey, TItem>> rangeOf)
    {
        var (small, large) = (TimerOf(rangeOf(Few)), TimerOf(rangeOf(Many)));
        var rounds = Enumerable.Range(0, Rounds).Select(_ => (Small: small(), Large: large())).ToList();
        var ofFew = rounds.Select(round => round.Small).Order().ElementAt(Rounds / 2);
        var ofMany = rounds.Select(round => round.Large).Order().ElementAt(Rounds / 2);
        Console.WriteLine(
            $"a page of {PageSize}, {name}: {ofFew:F1} µs from {Few:N0} items, {ofMany:F1} µs from {Many:N0}: "
            + $"{ofMany / ofFew:F2} times as long");
        return ofMany / ofFew <= MostTimesAsLong;
    }

    /// <summary>Returns a function that reads one page, and gives its microseconds.</summary>
    private static Func<double> TimerOf<TKey, TItem>(RaftRange<TKey, TItem> range)
    {
        var random = new Random(1);
        List<string?> tokens = [null];
        while (range.Page(PageSize, tokens[^1]).Next is { } next)
            tokens.Add(next);
        return () =>
        {
            var token = tokens[random.Next(tokens.Count)];
            var clock = Stopwatch.StartNew();
            var page = range.Page(PageSize, token);
            clock.Stop();
            Assert.Equal(PageSize, page.Items.Count);
            return clock.Elapsed.TotalMicroseconds;
        };
    }

    private sealed record Loan([RaftIndex] string Member);
}
