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
    public void The_old_release_can_return_to_a_ready_copy_and_only_the_switch_locks_it_out()
    {
        DeployNew();
        Assert.Empty(Try());
        Deploy<Order>((release, _) => release.Follows(2));
        Assert.Contains("which this data has not completed", Engine.Mismatch);
        var old = Deploy<OrderV1>();
        Do(() => old.Set(1, old[1] with { Cents = 1 }));
        Assert.Null(Engine.Copy);

        var orders = DeployNew();
        Activate();

        Assert.Equal(0.01m, Read(() => orders[1].Amount));
        Deploy<OrderV1>();
        Assert.StartsWith("Version 2 is active", Engine.Mismatch);
    }

    [Fact]
    public void A_value_that_the_old_record_cannot_hold_waits_for_the_switch_and_is_never_rounded()
    {
        var orders = DeployNew();

        Assert.Contains("OrderV1 cannot hold", NeedsUpgrade(() => Do(() => orders.Set(1, new("c1", 0.125m)))));
        Assert.Contains("OverflowException", NeedsUpgrade(() => Do(() => orders.Set(1, new("c1", 1e15m)))));
        Try();
        NeedsUpgrade(() => Do(() => orders.Set(1, new("c1", 0.125m))));
        Switch();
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
        Assert.Contains("run raft activate 2", Waits(() => Keys(() => orders.Seek(one => one.Amount))));
    }

    [Theory]
    [InlineData("Mary", true)]
    [InlineData("Mary Ann", false)]
    public void A_write_keeps_the_values_that_it_cannot_see_or_waits_for_the_switch(string first, bool isStored)
    {
        RaftTable<int, Person> old = null!;
        RaftTable<int, string> names = null!;
        Deploy<OrderV1>((release, _) => old = release.Has<int, Person>("people"));
        Do(() => old.Set(1, new(new(first, "Smith", "fax"), 30)));
        Deploy<OrderV1>((release, _) => release.Migrates(
            names = release.Has<int, string>("people"), (Person one) => $"{one.Card.First} {one.Card.Last}",
            name => new Person(new(name.Split(' ', 2)[0], name.Split(' ', 2)[1], ""), 0)));

        var refusal = Record.Exception(() => Do(() => names.Set(1, "Mary Jones")));

        Deploy<OrderV1>((release, _) => old = release.Has<int, Person>("people"));
        Assert.Equal(isStored, refusal is null);
        Assert.Equal(new(new(first, isStored ? "Jones" : "Smith", "fax"), 30), Read(() => old[1]));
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

        Assert.Contains("changes bookings.Starts, bookings.Host.Phone.", Assert.Single(Try()));
        Do(() => bookings.Set(1, bookings[1] with { Guests = 2 }));

        Deploy<OrderV1>((release, _) => old = release.Has<int, BookingV1>("bookings"));
        var kept = Read(() => old[1]);
        Assert.Equal(
            (starts.Offset, 2, "555", 2), (kept.Starts.Offset, (int)kept.Price.Scale, kept.Host.Phone, kept.Guests));
    }

    [Fact]
    public void A_row_on_which_the_function_fails_is_replaced_only_if_it_is_removed_first()
    {
        var orders = DeployNew(old => old.Cents == 750 ? throw new FormatException("odd") : Convert(old));

        Assert.Contains("remove that row first", NeedsUpgrade(() => Do(() => orders.Set(5, new("c2", 99)))));
        Do(() => orders.Remove(5));
        Do(() => orders.Set(5, new("c2", 99)));

        Assert.Equal(99, Read(() => orders[5].Amount));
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

    [Fact]
    public void An_activation_fails_if_the_line_of_a_complete_migration_has_another_function()
    {
        Deploy<OrderV1>(Scaled);
        Activate();
        Deploy<OrderV1>(Scaled);
        Activate();

        Deploy<OrderV1>((release, orders) => release.Migrates(
            orders, (OrderV1 old) => old with { Cents = old.Cents * 1000 }, one => one));

        Assert.Null(Engine.Mismatch);
        Assert.Contains("that of this release has not run. Write Succeeds(2)", Fails(() => Activate()));

        static void Scaled(OpenTables release, RaftTable<int, OrderV1> orders) => release.Migrates(
            orders, (OrderV1 old) => old with { Cents = old.Cents * 10 }, one => one with { Cents = one.Cents / 10 });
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
        Assert.NotNull(catalog.Root.Find("items")!.Parts[1].Find("Amount"));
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

    private sealed record Card(string First, string Last, string Fax);

    private sealed record Person(Card Card, int Age);

    private sealed record Noted(
        [RaftIndex] string Customer, [RaftIndex] decimal Amount, string? Note = null);

    private sealed record Extended([RaftIndex] string Customer, int Cents, string Note, int Extra = 0);
}
