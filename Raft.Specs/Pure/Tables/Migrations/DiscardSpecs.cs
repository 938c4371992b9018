using System.Collections.Immutable;
using System.Linq.Expressions;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>Functions that run without an error lose only what their release has named.</summary>
public sealed class DiscardSpecs : TableBench
{
    public DiscardSpecs() => Load(
        Deploy<OrderV1>(), 10, key => new(key * 150, [new("tea", key == 7 ? 2 : 1)], key == 9 ? "ring" : null));

    [Fact]
    public void Functions_that_keep_every_value_pass_and_may_compute_an_unset_one()
    {
        DeployNew(old => Convert(old) with { Note = old.Note ?? "computed" }, Back);

        Assert.Empty(Try());
    }

    [Fact]
    public void So_do_those_that_a_mapper_has_compiled_at_runtime()
    {
        Expression<Func<OrderV1, Order>> mapping = old => Convert(old);
        DeployNew(mapping.Compile(), Back);

        Activate();

        Assert.Equal(2, Engine.Versions.Oldest);
    }

    [Fact]
    public void A_forgotten_property_fails_the_activation_even_if_only_one_row_or_one_item_has_a_value()
    {
        DeployNew(old => new(old.Cents / 100m, [.. old.Lines.Select(line => new Line(line.Code))]), Back);

        Assert.Matches(
            """(?s)at 7, .* discards: \["items.Lines.Count"\].*at 9, .* discards: \["items.Note"\]$""",
            Fails(() => Activate()));
        var old = Deploy<OrderV1>();
        Assert.Equal("ring", Read(() => old[9].Note));
    }

    [Fact]
    public void So_does_one_that_would_get_another_default()
    {
        Deploy<Doubled>((release, orders) => release.Migrates(
            orders, (OrderV1 old) => new Doubled(old.Cents, old.Lines), one => new(one.Cents, one.Lines, one.Note)));

        Assert.Contains("at 1, its migration loses or changes items.Note", Try()[0]);
    }

    [Fact]
    public void Rounded_values_must_be_named()
    {
        DeployNew(old => Convert(old) with { Amount = old.Cents / 100 }, Back);
        Assert.Equal(5, Try().Length);

        DeployNew(old => Convert(old) with { Amount = old.Cents / 100 }, Back, "items.Cents");
        Assert.Empty(Try());
    }

    [Fact]
    public void A_name_that_the_old_record_lacks_is_refused() => Assert.Contains(
        "as in \"items.Note\"",
        Assert.Throws<InvalidOperationException>(() => DeployNew(Convert, Back, "Note")).Message);

    [Fact]
    public void A_row_on_which_back_fails_proves_nothing()
    {
        DeployNew(Convert, order => order.Note is null ? Back(order) : throw new FormatException("odd"));

        Assert.EndsWith("at 9, back threw FormatException: odd", Assert.Single(Try()));
    }

    [Fact]
    public void Without_back_a_function_may_rename_and_convert_values_but_leaves_rows_out_only_if_it_says_so()
    {
        DeployCopy((key, old) => key > 3 ? Convert(old) : null);
        Assert.Equal(3, Try().Count(row => row.Contains("sets nothing for this row")));

        DeployCopy((key, old) => key > 3 ? Convert(old) : null, "items");
        Assert.Empty(Try());
    }

    [Fact]
    public void Without_back_a_value_that_has_no_effect_on_the_new_rows_must_be_named()
    {
        DeployCopy((_, old) => new(old.Cents, [new(old.Lines[0].Code)], old.Note), "items");
        Assert.Matches("at 7, .*changes items.Lines.Count\\.", Assert.Single(Try()));

        DeployCopy((_, old) => new(0, old.Lines, old.Note));
        Assert.All(Try(), row => Assert.Contains("changes items.Cents.", row));
        DeployCopy((_, old) => new(0, old.Lines, old.Note), "items.Cents");
        Assert.Empty(Try());
    }

    private static Order Convert(OrderV1 old) => new(old.Cents / 100m, old.Lines, old.Note);

    private static OrderV1 Back(Order order) => new((int)(order.Amount * 100), order.Lines, order.Note);

    private void DeployNew(Func<OrderV1, Order> convert, Func<Order, OrderV1> back, params string[] discards) =>
        Deploy<Order>((release, orders) => release.Migrates(orders, convert, back, discards: discards));

    private void DeployCopy(Func<int, OrderV1, Order?> convert, params string[] discards) => Deploy(release =>
    {
        var orders = release.Has<string, Order>();
        release.Copies(release.Had<int, OrderV1>(), [orders], Copy, discards);

        void Copy(int key, OrderV1 old)
        {
            if (convert(key, old) is { } order)
                orders.Set($"{key}", order);
        }
    });

    private sealed record Line(string Code, int Count = 1);

    private sealed record OrderV1(int Cents, ImmutableArray<Line> Lines, string? Note = null);

    private sealed record Order(decimal Amount, ImmutableArray<Line> Lines, string? Note = null);

    private sealed record Doubled(int Cents, ImmutableArray<Line> Lines, string? Note = "none");
}
