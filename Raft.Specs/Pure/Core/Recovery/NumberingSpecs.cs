using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Recovery;

/// <summary>The position at which a restored history continues.</summary>
public sealed class NumberingSpecs
{
    private static readonly DateTimeOffset Today = new(2027, 1, 15, 9, 0, 0, TimeSpan.Zero);

    private static readonly Numbering Store = new(IsShort: true);

    [Fact]
    public void The_stores_revisions_keep_14_digits_for_20_years_of_restores_and_never_repeat()
    {
        var (random, now, seen) = (new Random(1), Today, 0L);
        List<(ClusterConfiguration Members, long Index)> backups = [(Voters(3), 1_000_000_000)];

        while (now < Today.AddYears(20))
        {
            var (members, index) = backups[random.Next(backups.Count)];
            var first = Store.First(members, index, now);
            Assert.InRange(first, seen + 1, Numbering.ShortLimit - 1);
            var lifetime = random.GetItems([TimeSpan.FromSeconds(1), TimeSpan.FromDays(90)], 1)[0];
            var entries = (long)(lifetime.TotalSeconds * 99_999);
            backups.Add((From(index + 1, first), index + (entries / 2)));
            (now, seen) = (now + lifetime, first + entries);
        }

        Assert.True(seen < Numbering.ShortLimit);
    }

    [Fact]
    public void A_store_that_version_0_3_0_has_restored_a_dozen_times_continues_with_14_digits()
    {
        var members = Voters(3).In(13L << 48);

        Assert.InRange(Store.First(members, 50, Today), members.PositionAt(1L << 39), Numbering.ShortLimit - 1);
    }

    [Fact]
    public void Machines_and_stores_with_large_numbers_keep_the_fast_clock()
    {
        var restored = From(1, PositionBase.OfTime(Today.AddDays(-9)));

        Assert.Equal(PositionBase.OfTime(Today), default(Numbering).First(Voters(3), 50, Today));
        Assert.Equal(PositionBase.OfTime(Today), Store.First(restored, 50, Today));
    }

    [Theory]
    [InlineData(7)]
    [InlineData(60_000_000_000_000)]
    [InlineData(400_408_740_063_754)]
    [InlineData(1L << 52)]
    public void The_first_revision_is_at_least_the_one_that_the_operator_names(long least)
    {
        var first = (Store with { Least = least }).First(Voters(3), 50, Today);

        Assert.InRange(first, Math.Max(least, Store.First(Voters(3), 50, Today)), long.MaxValue);
        Assert.Equal(least < Numbering.ShortLimit, first < Numbering.ShortLimit);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_clock_before_2026_after_2048_or_before_the_last_restore_is_evidently_wrong(bool isShort)
    {
        var numbering = new Numbering(isShort);
        var restored = From(51, numbering.First(Voters(3), 50, Today));

        Assert.Contains("2022-01-15", numbering.ClockProblem(Voters(3), Today.AddYears(-5)));
        Assert.Contains("too large", numbering.ClockProblem(Voters(3), Today.AddYears(29)));
        Assert.Contains("earlier restore", numbering.ClockProblem(restored, Today.AddHours(-1)));
        Assert.Null(numbering.ClockProblem(restored, Today));
        Assert.Null(numbering.ClockProblem(Voters(3), Today.AddHours(-1)));
    }

    [Fact]
    public void The_last_accepted_day_has_positions_that_JavaScript_reads_exactly()
    {
        var last = Enumerable.Range(0, 10_000).Select(days => Today.AddDays(days))
            .Last(day => default(Numbering).ClockProblem(Voters(3), day) is null);

        Assert.InRange(PositionBase.OfTime(last), 1L << 52, 1L << 53);
    }

    private static ClusterConfiguration From(long index, long position) =>
        Voters(3).From(new PositionBase(index, position), 0);
}
