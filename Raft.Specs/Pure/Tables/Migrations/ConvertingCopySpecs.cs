using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>The copy of a migration with <c>back</c>, up to its switch. A step takes three rows.</summary>
public sealed class ConvertingCopySpecs : ConversionBench
{
    [Fact]
    public void A_row_that_is_added_beyond_the_end_and_removed_while_an_activated_copy_is_stuck_stays_away()
    {
        var orders = DeployNew(old => old.Cents == 750 ? throw new FormatException("odd") : Convert(old));
        ActivateFirst();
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
        BeginCopy();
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
        BeginCopy();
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
        FinishChores();
        Do(() => orders.Set(100, orders[4] with { Amount = 1 }));
        var before = Read(() => orders.Seek().ToList());
        Switch();

        Assert.Equal(before, Read(() => orders.Seek().ToList()));
        Assert.Equal([0, 7, 99], Keys(() => orders.Seek(one => one.Customer).At("new")));
        Assert.Equal(11, Read(() => orders.Count));
    }

    [Fact]
    public void A_failure_names_its_rows_discards_the_copy_and_leaves_the_rollback_open()
    {
        DeployNew(old => old.Cents % 750 == 0 ? throw new FormatException("odd") : Convert(old));

        Assert.Matches("(?s)fails at 5, its migration threw FormatException: odd.*at 10", Fails(() => Activate()));
        FinishChores();

        Assert.Contains("at 5", Engine.Symptoms.First().Detail);
        Assert.False(Stores("Amount\":"));
        var old = Deploy<OrderV1>();
        FinishChores();
        Assert.Equal((750, 0), (Read(() => old[5].Cents), Engine.Symptoms.Count()));
    }

    [Fact]
    public void Nothing_switches_before_the_copy_is_ready_or_while_a_member_has_version_0_8_0()
    {
        HasSafeDefaults = false;
        DeployNew();
        Assert.Contains("needs RaftAkka 0.9.0", NeedsUpgrade(() => BeginCopy()));

        Engine.HasSafeDefaults = true;
        Waits(() => Switch());
        BeginCopy();
        Waits(() => Switch());
        FinishChores();

        Assert.Equal((1, true), (Engine.Versions.Active, Engine.Versions.Copy.IsReady));
    }

    [Fact]
    public void A_copy_that_0_8_0_has_activated_waits_at_a_failing_row_and_switches_by_itself()
    {
        var orders = DeployNew(
            old => old.Cents == 750 ? throw new FormatException("odd") : Convert(old), discards: []);
        ActivateFirst();
        FinishChores();

        Assert.Equal("at 5, its migration threw FormatException: odd", Engine.Symptoms.First().Detail);
        Waits(() => Switch());
        Assert.Equal(1, Engine.Versions.Fills);
        Do(() => orders.Set(5, new("c2", 99)));
        ClockMs += 10_000;
        FinishChores();

        Assert.Equal((0, 99m), (Engine.Versions.Fills, Read(() => orders[5].Amount)));
    }

    [Fact]
    public void Another_build_begins_the_copy_again_so_two_functions_never_mix()
    {
        DeployNew(old => new(old.Customer, old.Cents / 1000m), discards: ["items"]);
        BeginCopy();
        Request(TableRequestKind.Chore);

        var orders = DeployNew();
        Engine.Migrations.Build++;
        Activate();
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
        Assert.Contains("two different results", Try()[0]);

        RaftTable<int, Order> orders = null!;
        orders = DeployNew(old => new(old.Customer, orders.Count));
        Assert.Contains("InvalidOperationException", NeedsUpgrade(() => Do(() => _ = orders[1])));
    }

    [Fact]
    public void Two_rows_that_collide_in_a_new_unique_index_fail_the_copy()
    {
        var old = Deploy<OrderV1>();
        Do(() => old.Set(8, old[2]));
        Deploy<Priced>((release, orders) => release.Migrates(
            orders, (OrderV1 one) => new Priced(one.Cents), one => new OrderV1("", one.Cents, ""),
            discards: ["items.Customer", "items.Note"]));

        Assert.Contains("8 has the same values as 2", Assert.Single(Try()));
    }

    [Fact]
    public void A_command_that_is_too_large_in_both_forms_waits_and_so_does_its_timer()
    {
        var orders = DeployNew();
        BeginCopy();
        Request(TableRequestKind.Chore);
        Do(() => Machine.Later(new OpenTables.Act()));
        MaxCommandBytes = 3000;

        Assert.Contains("must wait", Waits(() => Do(() => orders.Set(1, new(new('x', 900), 0)))));
        Assert.Throws<CommandFailedException>(Tick);
        Assert.Equal(1, Pending.TimerCount);
        MaxCommandBytes = 1 << 20;
        Activate();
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

    private sealed record Priced([RaftIndex(Unique = true)] int Cents);
}
