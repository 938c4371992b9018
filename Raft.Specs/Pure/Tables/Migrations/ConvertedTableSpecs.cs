using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>What handlers and releases see of a table during a migration with <c>back</c>.</summary>
public sealed class ConvertedTableSpecs : ConversionBench
{
    [Fact]
    public void Handlers_see_the_new_record_and_the_old_release_can_come_back_until_the_activation()
    {
        var orders = DeployNew();
        Do(() => orders.Set(1, orders[1] with { Amount = orders[1].Amount + 10.50m }));
        Do(() => orders.Set(11, new("c0", 7)));

        var old = Deploy<OrderV1>();

        Assert.Equal([new("c1", 1200, "note 1"), new("c0", 700, "")], Read<OrderV1[]>(() => [old[1], old[11]]));
        Assert.False(Stores("Amount"));
    }

    [Fact]
    public void The_switch_leaves_only_the_new_form_which_a_release_without_the_line_reads()
    {
        DeployNew();
        Activate();
        FinishChores();

        var orders = Deploy<Order>((release, _) => release.Follows(2));

        Assert.Equal((new Order("c1", 1.5m), 10L), Read(() => (orders[1], orders.Count)));
        Assert.Equal([10, 9], Keys(() => orders.Seek(one => one.Amount).From(13m).Descending()));
        Assert.False(Stores("Cents") || Stores("note"));
    }

    [Fact]
    public void The_old_release_is_locked_out_by_the_activation_and_one_without_the_line_until_the_switch()
    {
        DeployNew();
        Activate();

        Deploy<OrderV1>();
        Assert.StartsWith("Version 2 is active", Engine.Mismatch);
        Deploy<Order>((release, _) => release.Follows(2));
        Assert.Contains("which this data has not completed", Engine.Mismatch);
    }

    [Fact]
    public void A_value_that_the_old_record_cannot_hold_waits_for_the_switch_and_is_never_rounded()
    {
        var orders = DeployNew();

        Assert.Contains("OrderV1 cannot hold", NeedsUpgrade(() => Do(() => orders.Set(1, new("c1", 0.125m)))));
        Assert.Contains("OverflowException", NeedsUpgrade(() => Do(() => orders.Set(1, new("c1", 1e15m)))));
        Activate();
        NeedsUpgrade(() => Do(() => orders.Set(1, new("c1", 0.125m))));
        FinishChores();
        Do(() => orders.Set(1, new("c1", 0.125m)));

        Assert.Equal(0.125m, Read(() => orders[1].Amount));
    }

    [Fact]
    public void So_does_one_that_the_old_record_holds_only_until_it_is_stored()
    {
        // A string that is read is another object, as a local time that is read has lost its hidden flag.
        var inMemory = new string('x', 1);
        var orders = Deploy<Order>((release, table) => release.Migrates(
            table, (OrderV1 old) => new Order(old.Customer, ReferenceEquals(old.Note, inMemory) ? 1 : 2),
            order => new OrderV1(order.Customer, 0, inMemory)));

        Assert.Contains("OrderV1 cannot hold", NeedsUpgrade(() => Do(() => orders.Set(11, new("c1", 1)))));
    }

    [Fact]
    public void A_search_by_a_shared_index_goes_on_and_one_by_a_changed_property_waits()
    {
        var orders = DeployNew();

        Assert.Equal([3, 6, 9], Keys(() => orders.Seek(one => one.Customer).At("c0")));
        Assert.Contains("exists only when the migration", Waits(() => Keys(() => orders.Seek(one => one.Amount))));
    }

    [Fact]
    public void A_function_that_changes_a_shared_index_is_refused_at_each_such_row()
    {
        var orders = DeployNew(old => Convert(old) with { Customer = old.Customer.Replace("c1", "C1") });

        Assert.Contains("Remove that [RaftIndex] from OrderV1", NeedsUpgrade(() => Do(() => _ = orders[1])));
        Assert.Equal("c2", Read(() => orders[2].Customer));
        Assert.Contains("at 1, its", NeedsUpgrade(() => Do(() => _ = orders.Seek(one => one.Customer).At("C1").Any())));
    }

    [Fact]
    public void A_changed_property_that_merges_two_old_ones_replaces_both_and_keeps_the_others()
    {
        RaftTable<int, Person> old = null!;
        RaftTable<int, string> names = null!;
        Deploy<OrderV1>((release, _) => old = release.Has<int, Person>("people"));
        Do(() => old.Set(1, new(new("Mary Ann", "Smith", "fax"), 30)));
        Deploy<OrderV1>((release, _) => release.Migrates(
            names = release.Has<int, string>("people"), (Person one) => $"{one.Card.First} {one.Card.Last}",
            name => new Person(new(name.Split(' ', 2)[0], name.Split(' ', 2)[1], ""), 0)));

        Do(() => names.Set(1, "Mary Jones"));

        Deploy<OrderV1>((release, _) => old = release.Has<int, Person>("people"));
        Assert.Equal(new(new("Mary", "Jones", "fax"), 30), Read(() => old[1]));
    }

    [Fact]
    public void Of_two_merged_pairs_the_one_that_a_command_has_left_keeps_both_its_values()
    {
        RaftTable<int, Pairs> old = null!;
        RaftTable<int, Sums> sums = null!;
        Deploy<OrderV1>((release, _) => old = release.Has<int, Pairs>("sums"));
        Do(() => old.Set(1, new(1, 2, 30, 40)));
        Deploy<OrderV1>((release, _) => release.Migrates(
            sums = release.Has<int, Sums>("sums"), (Pairs one) => new Sums(one.A + one.B, one.C + one.D),
            one => new Pairs(one.First, 0, one.Second, 0)));

        Do(() => sums.Set(1, new(5, 70)));

        Deploy<OrderV1>((release, _) => old = release.Has<int, Pairs>("sums"));
        Assert.Equal(new(5, 0, 30, 40), Read(() => old[1]));
    }

    [Fact]
    public void A_stored_property_that_only_the_new_record_has_is_no_rollback()
    {
        Deploy<Extended>();

        Deploy<Extended>((release, orders) => release.Migrates(
            orders, (OrderV1 old) => new Extended(old.Customer, old.Cents, old.Note), _ => default!));

        Assert.StartsWith("'items.Extra' is stored, and the old record of the migration lacks it", Engine.Mismatch);
    }

    [Fact]
    public void The_feed_passes_over_the_removal_of_a_row_on_which_the_function_fails()
    {
        var orders = DeployNew(old => old.Cents == 750 ? throw new FormatException("odd") : Convert(old));

        Do(() => Array.ForEach([4, 5], key => orders.Remove(key)));

        Assert.Equal(4, Assert.Single(((AppliedRows)Engine.Active.Shown).Of<int, Order>("items")).Key);
    }

    [Fact]
    public void What_Equals_ignores_is_named_by_the_dry_run_and_kept_for_a_rollback()
    {
        var starts = new DateTimeOffset(2027, 7, 1, 0, 30, 0, TimeSpan.FromHours(2));
        RaftTable<int, BookingV1> old = null!;
        RaftTable<int, Booking> bookings = null!;
        Deploy<OrderV1>((release, _) => old = release.Has<int, BookingV1>("bookings"));
        Do(() => old.Set(1, new(starts, 12.50m, new(7, "555"), Guests: 1)));
        Deploy<OrderV1>((release, _) => release.Migrates(
            bookings = release.Has<int, Booking>("bookings"),
            (BookingV1 one) => new Booking(one.Starts.UtcDateTime, (int)(one.Price * 100), one.Host.Id, one.Guests),
            one => new BookingV1(new(one.Utc), one.Cents / 100m, new(one.HostId, ""), one.Guests)));

        Assert.Matches("discards or rounds Host.*Price.*Starts", Assert.Single(Try().Losses));
        Do(() => bookings.Set(1, bookings[1] with { Guests = 2 }));

        Deploy<OrderV1>((release, _) => old = release.Has<int, BookingV1>("bookings"));
        var kept = Read(() => old[1]);
        Assert.Equal(
            (starts.Offset, 2, "555", 2), (kept.Starts.Offset, (int)kept.Price.Scale, kept.Host.Phone, kept.Guests));
    }

    [Fact]
    public void Replacing_a_row_on_which_the_function_fails_keeps_what_it_discards()
    {
        var orders = DeployNew(old => old.Cents == 750 ? throw new FormatException("odd") : Convert(old));

        Do(() => orders.Set(5, new("c2", 99)));

        var old = Deploy<OrderV1>();
        Assert.Equal(new("c2", 9900, "note 5"), Read(() => old[5]));
    }

    [Fact]
    public void Replacing_such_a_row_with_a_changed_list_keeps_what_it_discards_in_the_unchanged_items()
    {
        RaftTable<int, BasketV1> old = null!;
        RaftTable<int, Basket> baskets = null!;
        Deploy<OrderV1>((release, _) => old = release.Has<int, BasketV1>("baskets"));
        Do(() => old.Set(1, new("odd", [new("a", 1, "first"), new("b", 2, "second")])));
        Deploy<OrderV1>((release, _) => release.Migrates(
            baskets = release.Has<int, Basket>("baskets"),
            (BasketV1 one) => new Basket(Guid.Parse(one.Owner), [.. one.Orders.Select(order => order.Cents)]),
            one => new BasketV1($"{one.Owner}", [.. one.Cents.Select(cents => new OrderV1("", cents, ""))])));

        Do(() => baskets.Set(1, new(Guid.Empty, [300, 1])));

        Deploy<OrderV1>((release, _) => old = release.Has<int, BasketV1>("baskets"));
        Assert.Equal([new("", 300, ""), new OrderV1("a", 1, "first")], Read(() => old[1].Orders.ToList()));
    }

    [Fact]
    public void A_stored_property_that_the_old_record_lacks_needs_a_drop()
    {
        Deploy<Extended>();
        DeployNew();
        Assert.Contains("Or write Drop(2, \"items.Extra\")", Fails(() => Activate()));

        var orders = DeployNew(more: release => release.Drops("items.Extra"));
        Activate();
        FinishChores();

        Assert.Equal(3, Read(() => orders[2].Amount));
    }

    [Fact]
    public void A_later_migration_with_the_same_version_is_refused_and_the_first_line_can_stay()
    {
        DeployNew();
        Activate();
        FinishChores();
        Deploy<Noted>((release, orders) => release.Migrates(orders, (OrderV1 _) => default!, _ => default!));
        Assert.Null(Engine.Mismatch);

        Deploy<Noted>((release, orders) => release.Migrates(orders, (Noted old) => old, order => order));

        Assert.Matches(@"would never run. Write Succeeds\(2\).*give it the version 3", Engine.Mismatch);
    }

    [Theory]
    [InlineData("vip b2b", "b2b")]
    [InlineData("x x", "x y")]
    public void A_list_of_single_values_can_change_although_the_migration_sorts_it_or_drops_duplicates(
        string stored, string next)
    {
        RaftTable<int, ImmutableArray<string>> old = null!;
        RaftTable<int, RaftSet<string>> tags = null!;
        Deploy<OrderV1>((release, _) => old = release.Has<int, ImmutableArray<string>>("tags"));
        Do(() => old.Set(1, [.. stored.Split(' ')]));
        Deploy<OrderV1>((release, _) => release.Migrates<int, ImmutableArray<string>, RaftSet<string>>(
            tags = release.Has<int, RaftSet<string>>("tags"), list => [.. list], set => [.. set]));

        Do(() => tags.Set(1, [.. next.Split(' ')]));

        Assert.Equal(next, Read(() => string.Join(' ', tags[1])));
    }

    [Fact]
    public void A_new_group_begins_with_the_new_record()
    {
        var release = new OpenTables(one => one.Migrates<int, OrderV1, Order>(one.Has<int, Order>(), Convert, Back));

        var catalog = release.Engine.Binding.Declared;

        Assert.Equal((2, 2), (catalog.Version, catalog.CompleteVersion));
        Assert.NotNull(TableCatalog.ColumnOf(catalog.Root.Find("items"), "Amount"));
    }

    [Fact]
    public void A_restored_shard_inherits_nothing_from_a_table_in_its_other_form()
    {
        var backup = Image();
        DeployNew();
        Activate();
        FinishChores();

        var inspected = Engine.Inspect(new MemoryStream(backup), new ShardCatalog("s-1", Engine.Catalog));
        using var restored = new MemoryStream();
        inspected.Copy(new MemoryStream(backup), restored);

        Assert.Null(inspected.Mismatch);
        Assert.Equal(backup, restored.ToArray());
    }

    private sealed record BookingV1(DateTimeOffset Starts, decimal Price, Customer Host, int Guests);

    private sealed record Booking(DateTime Utc, int Cents, int HostId, int Guests);

    private sealed record Customer(int Id, string Phone)
    {
        public bool Equals(Customer? other) => other?.Id == Id;

        public override int GetHashCode() => Id;
    }

    private sealed record BasketV1(string Owner, ImmutableArray<OrderV1> Orders);

    private sealed record Basket(Guid Owner, ImmutableArray<int> Cents);

    private sealed record Pairs(int A, int B, int C, int D);

    private sealed record Sums(int First, int Second);

    private sealed record Card(string First, string Last, string Fax);

    private sealed record Person(Card Card, int Age);

    private sealed record Noted(
        [RaftIndex] string Customer, [RaftIndex(Unique = true)] decimal Amount, string? Note = null);

    private sealed record Extended([RaftIndex] string Customer, int Cents, string Note, int Extra = 0);
}
