using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>The copy of a migration with <c>back</c>, up to its switch. A step takes three rows.</summary>
public sealed class ConvertingCopySpecs : ConversionBench
{
    [Fact]
    public void A_row_that_is_added_beyond_the_end_and_removed_while_the_copy_is_stuck_stays_away()
    {
        var orders = DeployNew(old => old.Cents == 750 ? throw new FormatException("odd") : Convert(old));
        Activate();
        Request(TableRequestKind.Chore);
        Do(() => orders.Set(11, new("c0", 77)));
        FinishChores();

        Do(() => orders.Remove(11));
        Do(() => orders.Remove(5));
        ClockMs += 10_000;
        FinishChores();

        Assert.Equal((0, false), (Engine.Versions.Fills, Read(() => orders.ContainsKey(11))));
    }

    [Fact]
    public void A_change_behind_the_cursor_writes_only_the_index_entries_that_differ()
    {
        var orders = DeployNew();
        Activate();
        Request(TableRequestKind.Chore);
        var position = Index;

        var result = TableResult.Read(Append(() => orders.Set(1, new("c1", 99))).Payload, position);

        // The old entry for the amount, and the new one. Neither form gets one for the customer.
        Assert.Equal(2, result.Rows.Count(row => row.Table == TableHead.Entries));
    }

    [Fact]
    public void Rows_that_change_behind_the_cursor_before_it_and_beyond_the_end_arrive_as_they_are_last()
    {
        var orders = DeployNew();
        Activate();
        Request(TableRequestKind.Chore);

        Do(() =>
        {
            orders.Remove(1);
            orders.Remove(9);
            var (two, three) = (orders[2], orders[3]);
            orders.Set(2, three);
            orders.Set(3, two);
            foreach (var key in (int[])[0, 7, 99])
                orders.Set(key, new("new", 100 + key));
        });
        var before = Read(() => orders.Seek().ToList());
        FinishChores();

        Assert.Equal(before, Read(() => orders.Seek().ToList()));
        Assert.Equal([0, 7, 99], Keys(() => orders.Seek(one => one.Customer).At("new")));
        Assert.Equal(10, Read(() => orders.Count));
    }

    [Fact]
    public void A_function_that_fails_stops_the_copy_until_the_row_is_corrected()
    {
        var orders = DeployNew(old => old.Cents == 750 ? throw new FormatException("odd") : Convert(old));
        Activate();
        FinishChores();

        Assert.Equal("at 5, its migration threw FormatException: odd", Assert.Single(Engine.Symptoms).Detail);
        Assert.Equal(1, Engine.Versions.Fills);
        Do(() => orders.Set(5, new("c2", 99)));
        ClockMs += 10_000;
        FinishChores();

        Assert.Equal((0, 99m), (Engine.Versions.Fills, Read(() => orders[5].Amount)));
    }

    [Fact]
    public void Another_build_begins_the_copy_again_so_two_functions_never_mix()
    {
        DeployNew(old => new(old.Customer, old.Cents / 1000m));
        Activate();
        Request(TableRequestKind.Chore);

        var orders = DeployNew();
        Engine.Migrations.Build++;
        FinishChores();

        Assert.Equal(Enumerable.Range(1, 10).Select(key => key * 1.5m), Read(() => Amounts().ToList()));
        Assert.False(Stores("0.15"));

        IEnumerable<decimal> Amounts() => orders.Seek().Select(one => one.Value.Amount);
    }

    [Fact]
    public void A_function_that_reads_the_clock_or_a_table_stops_the_copy()
    {
        var calls = 0;
        DeployNew(old => new(old.Customer, ++calls));
        Activate();
        FinishChores();
        Assert.Contains("two different results", Assert.Single(Engine.Symptoms).Detail);

        RaftTable<int, Order> orders = null!;
        orders = DeployNew(old => new(old.Customer, orders.Count));
        Assert.Contains("InvalidOperationException", NeedsUpgrade(() => Do(() => _ = orders[1])));
    }

    [Fact]
    public void Two_rows_that_collide_in_a_new_unique_index_stop_the_copy()
    {
        var old = Deploy<OrderV1>();
        Do(() => old.Set(8, old[2]));
        var orders = DeployNew();
        Activate();
        FinishChores();

        Assert.Contains("8 has the same values as 2", Assert.Single(Engine.Symptoms).Detail);
        Assert.Contains("has the same values", Fails(() => Do(() => orders.Set(1, orders[3]))));
    }

    [Fact]
    public void A_command_that_is_too_large_in_both_forms_waits_and_so_does_its_timer()
    {
        var orders = DeployNew();
        Activate();
        Request(TableRequestKind.Chore);
        Do(() => Machine.Later(new OpenTables.Act()));
        MaxCommandBytes = 3000;

        Assert.Contains("must wait", Waits(() => Do(() => orders.Set(1, new(new('x', 900), 0)))));
        Assert.Throws<CommandFailedException>(Tick);
        Assert.Equal(1, Pending.TimerCount);
        MaxCommandBytes = 1 << 20;
        FinishChores();
        (MaxCommandBytes, ClockMs) = (3000, ClockMs + 10_000);
        Tick();

        Assert.Equal(900, Read(() => orders[1].Customer.Length));
    }

    [Fact]
    public void A_page_token_survives_the_switch_if_the_order_does()
    {
        var orders = DeployNew();
        var (byKey, byIndex) = Read(() => (orders.Seek().Page(4).Next, orders.Seek(one => one.Customer).Page(4).Next));
        Activate();
        FinishChores();

        Assert.Equal([5, 6], Keys(() => orders.Seek().Page(2, byKey).Items));
        Assert.Equal([4, 7], Keys(() => orders.Seek(one => one.Customer).Page(2, byIndex).Items));
    }
}
