using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>What a dry run says about functions that run without an error.</summary>
public sealed class MigrationSurveySpecs : TableBench
{
    public MigrationSurveySpecs() => Load(
        Deploy<OrderV1>(), 10, key => new(key * 150, [new("tea", key == 7 ? 2 : 1)], key == 9 ? "ring" : null));

    [Fact]
    public void Functions_that_keep_every_value_get_no_finding()
    {
        DeployNew(Convert, Back);

        var report = Try();

        Assert.Empty(report.Failures.Concat(report.Warnings).Concat(report.Losses));
    }

    [Fact]
    public void A_forgotten_property_fails_even_if_only_one_row_or_one_item_has_a_value()
    {
        DeployNew(old => new(old.Cents / 100m, [.. old.Lines.Select(line => new Line(line.Code))]), Back);

        Assert.StartsWith(
            "The migration of items to version 2 would erase every value of Lines.Count, Note.",
            Assert.Single(Try().Failures));
    }

    [Fact]
    public void Rounded_values_are_counted_and_do_not_fail()
    {
        DeployNew(old => Convert(old) with { Amount = old.Cents / 100 }, Back);

        var report = Try();

        Assert.Empty(report.Failures.Concat(report.Warnings));
        Assert.EndsWith("discards or rounds Cents in 5 of 10 rows, such as 1", Assert.Single(report.Losses));
    }

    [Fact]
    public void A_row_on_which_back_fails_is_named()
    {
        DeployNew(Convert, order => order.Note is null ? Back(order) : throw new FormatException("odd"));

        Assert.Equal(
            "In items at 9, no command can save the row before the switch, because back threw FormatException: odd",
            Assert.Single(Try().Warnings));
    }

    [Fact]
    public void A_copy_that_sets_no_row_fails_and_one_that_sets_fewer_is_reported()
    {
        DeployCopy(_ => false);
        Assert.Contains("sets no row. To erase", Assert.Single(Try().Failures));

        DeployCopy(key => key > 3);
        Assert.Collection(
            Try().Losses, loss => Assert.EndsWith("sets nothing for 3 of 10 rows, such as 1", loss),
            loss => Assert.Contains("no new property named Cents.", loss));
    }

    [Fact]
    public void A_split_that_forgets_a_nested_property_fails()
    {
        Deploy(release =>
        {
            var lines = release.Has<int, Line>("lines");
            release.Copies(release.Had<int, OrderV1>(), [lines], (key, old) => lines.Set(key, new(old.Lines[0].Code)));
        });

        Assert.Contains("would erase every value of Count.", Assert.Single(Try().Failures));
    }

    [Fact]
    public void Each_source_of_a_merge_and_each_table_of_a_split_is_reported_by_itself()
    {
        RaftTable<int, int> old = null!;
        Deploy<OrderV1>((release, _) => old = release.Has<int, int>("archive"));
        Load(old, 4, key => key);
        Deploy(release =>
        {
            var (orders, totals) = (release.Has<string, OrderV1>(), release.Has<int, int>("totals"));
            release.Copies(release.Had<int, OrderV1>(), [orders, totals], (key, one) => orders.Set($"{key}", one));
            release.Copies(release.Had<int, int>("archive"), [orders], (_, _) => { });
        });

        Assert.Collection(
            Try().Losses, loss => Assert.EndsWith("of items to version 2 sets no row of totals", loss),
            loss => Assert.Contains("of archive to version 2 sets nothing for 4 of 4 rows", loss));
    }

    [Fact]
    public void A_unique_index_that_the_new_record_lacks_is_reported()
    {
        Deploy<OrderV1>((release, _) => release.Has<int, UserV1>("users"));
        Deploy<OrderV1>((release, _) => release.Migrates(
            release.Has<int, User>("users"), (UserV1 old) => new User(old.Mail), user => new UserV1(user.Mail)));

        Assert.Contains("ends the index users:Mail:unique", Assert.Single(Try().Losses));
    }

    private static Order Convert(OrderV1 old) => new(old.Cents / 100m, old.Lines, old.Note);

    private static OrderV1 Back(Order order) => new((int)(order.Amount * 100), order.Lines, order.Note);

    private void DeployNew(Func<OrderV1, Order> convert, Func<Order, OrderV1> back) =>
        Deploy<Order>((release, orders) => release.Migrates(orders, convert, back));

    private void DeployCopy(Func<int, bool> keeps) => Deploy(release =>
    {
        var orders = release.Has<string, Order>();
        release.Copies(release.Had<int, OrderV1>(), [orders], (key, old) =>
        {
            if (keeps(key))
                orders.Set($"{key}", Convert(old));
        });
    });

    private sealed record UserV1([RaftIndex(Unique = true)] string Mail);

    private sealed record User([RaftIndex] string Mail);

    private sealed record Line(string Code, int Count = 1);

    private sealed record OrderV1(int Cents, ImmutableArray<Line> Lines, string? Note = null);

    private sealed record Order(decimal Amount, ImmutableArray<Line> Lines, string? Note = null);
}
