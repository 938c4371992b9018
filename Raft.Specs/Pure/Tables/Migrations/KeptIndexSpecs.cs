using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>A new table takes over the index of the customers, whose entries the migration does not change.</summary>
public sealed class KeptIndexSpecs : ConversionBench
{
    private const string Customers = "items:Customer";

    private long IdOfCustomers => Engine.Binding.Catalog.Indexes.Single(index => index.Name == Customers).Id;

    [Fact]
    public void The_copy_writes_and_erases_none_of_its_entries()
    {
        var (id, orders) = (IdOfCustomers, DeployNew());
        var first = Log.Count;

        Activate();
        FinishChores();

        Assert.Equal(id, IdOfCustomers);
        var written = Log.Skip(first).SelectMany(entry => TableResult.Read(entry.Payload, entry.Index - 1).Rows);
        Assert.Equal(10, written.Count(row => row.Table == TableHead.Entries));         // those of the amounts
        AssertSearches(orders, [3, 6, 9]);
    }

    [Fact]
    public void It_has_the_writes_from_before_and_after_the_switch()
    {
        var orders = DeployNew();
        Try();
        Do(() => orders.Set(1, new("c0", 1)));
        Do(() => orders.Remove(6));
        Switch();
        Do(() => orders.Set(3, new("c1", 1)));
        Do(() => orders.Set(20, new("c0", 1)));
        FinishChores();

        AssertSearches(orders, [1, 9, 20]);
    }

    [Fact]
    public void A_discarded_copy_leaves_it_to_the_old_table()
    {
        DeployNew(old => old.Cents == 750 ? throw new FormatException() : Convert(old));
        Assert.Single(Try());
        FinishChores();

        var old = Deploy<OrderV1>();
        Assert.Equal([3, 6, 9], Keys(() => old.Seek(order => order.Customer).At("c0")));
    }

    [Fact]
    public void An_index_that_is_being_built_is_not_kept()
    {
        var orders = DeployNew();
        Request(TableRequestKind.RebuildIndex, Customers);
        BeginCopy();

        Assert.Empty(Engine.Copy!.Place!.Kept);
        Activate();
        FinishChores();
        AssertSearches(orders, [3, 6, 9]);
    }

    [Fact]
    public void A_ready_copy_begins_again_if_the_index_is_built_again()
    {
        var orders = DeployNew();
        Try();
        Request(TableRequestKind.RebuildIndex, Customers);

        Assert.Contains("not ready", Waits(() => Switch()));
        FinishChores();
        Switch();
        FinishChores();
        AssertSearches(orders, [3, 6, 9]);
    }

    [Fact]
    public void An_index_whose_entries_turn_out_to_differ_is_written_anew()
    {
        var old = Deploy<OrderV1>();
        Do(() => old.Set(8, new(" c0", 100, "")));
        var (id, orders) = (IdOfCustomers, DeployNew(TrimInPlace));

        Activate();
        FinishChores();

        Assert.NotEqual(id, IdOfCustomers);
        AssertSearches(orders, [3, 6, 8, 9]);
    }

    [Fact]
    public void A_write_whose_entries_would_differ_waits_for_the_switch()
    {
        var orders = Deploy<Order>((release, table) => release.Migrates<int, OrderV1, Order>(
            table, TrimInPlace, order => Back(order.Amount == 0 ? order with { Customer = " c0" } : order),
            discards: ["items.Note"]));
        Try();

        Assert.Contains("cannot take both forms", Waits(() => Do(() => orders.Set(11, new("c0", 0)))));
        Switch();
        Do(() => orders.Set(11, new("c0", 0)));
        FinishChores();
        AssertSearches(orders, [3, 6, 9, 11]);
    }

    /// <summary>It changes its argument, so only the stored entries show that the value is another.</summary>
    private static Order TrimInPlace(OrderV1 old)
    {
        typeof(OrderV1).GetProperty(nameof(old.Customer))!.SetValue(old, old.Customer.Trim());
        return Convert(old);
    }

    /// <summary>Also checks that each row has one entry in each index, and that no other is left.</summary>
    private void AssertSearches(RaftTable<int, Order> orders, int[] keys)
    {
        Assert.Equal(keys, Keys(() => orders.Seek(order => order.Customer).At("c0")));
        Assert.Equal(
            2 * Read(() => orders.Count),
            Engine.Disk.Rows.Read(view => view.All().Count(row => row.Table == TableHead.Entries)));
    }
}
