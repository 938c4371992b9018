using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Handling;

/// <summary>Which changes of a row come from a property that the sender of a command lacks.</summary>
public sealed class OlderSenderSpecs : TableBench
{
    private static readonly Account Ana = new(100, "ana@example.org", new("Rome", 1, [Floor.Top]));

    [Fact]
    public void A_handler_can_keep_a_new_property_of_its_own_up_to_date()
    {
        var items = Upgrade((Noted pay, Tracked old) => old with { Note = pay.Note ?? old.Note, Uses = old.Uses + 1 });

        Send(new Pay(1));
        Send(new Pay(1));

        Assert.Equal(2, Read(() => items[1].Uses));
    }

    [Fact]
    public void But_not_compute_it_from_the_default()
    {
        Upgrade((Noted pay, Tracked old) => old with { Uses = (pay.Note?.Length ?? 0) + 1 });
        Send(new Noted(1, "four"));
        Assert.Contains("items.Uses", NeedsUpgrade(() => Send(new Pay(1))));

        Upgrade((Noted pay, Tracked old) => old with { Uses = pay.Note == "gold" ? 5 : 0 });
        Send(new Noted(1, "gold"));
        Assert.Contains("items.Uses", NeedsUpgrade(() => Send(new Pay(1))));
    }

    [Fact]
    public void It_can_fill_a_null_with_a_value_of_its_own()
    {
        var items = Upgrade((Noted pay, Tracked old) => old with { Note = pay.Note ?? old.Note ?? "paid" });

        Send(new Pay(1));

        Assert.Equal("paid", Read(() => items[1].Note));
    }

    [Fact]
    public void A_handler_can_compute_with_the_fee_that_the_sender_lacks()
    {
        var items = Upgrade((Charged pay, Account old) => old with { Balance = old.Balance - pay.Amount - pay.Fee });

        Send(new Pay(30));

        Assert.Equal(70, Read(() => items[1].Balance));
    }

    [Fact]
    public void A_zero_does_not_replace_a_number_under_another_name_if_few_numbers_are_valid()
    {
        Upgrade((Charged pay, Account old) =>
            pay.Fee % 100 == 0 ? old with { Balance = pay.Fee } : throw new CommandFailedException("not round"));

        Assert.Contains("items.Balance", NeedsUpgrade(() => Send(new Pay(1))));
    }

    [Fact]
    public void Nor_if_the_handler_rejects_each_other_number_that_is_tried()
    {
        Upgrade((Charged pay, Account old) =>
            pay.Fee is 0 or 77 ? old with { Balance = pay.Fee } : throw new CommandFailedException("no such fee"));

        Assert.Contains("items.Balance", NeedsUpgrade(() => Send(new Pay(1))));
    }

    [Fact]
    public void Neither_does_a_null_replace_a_text_that_the_handler_checks()
    {
        Upgrade((Noted pay, Account old) => pay.Note?.Contains('@', StringComparison.Ordinal) != false
            ? old with { Mail = pay.Note }
            : throw new CommandFailedException("no address"));

        Assert.Contains("items.Mail", NeedsUpgrade(() => Send(new Pay(1))));
    }

    [Fact]
    public void Or_a_record()
    {
        Upgrade((Moved pay, Account old) => old with { Home = pay.To });

        Assert.Contains("items.Home", NeedsUpgrade(() => Send(new Pay(1))));
    }

    [Fact]
    public void Or_a_value_from_a_record_of_another_type()
    {
        Upgrade((Moved pay, Account old) => old with { Mail = pay.To?.City });

        Assert.Contains("items.Mail", NeedsUpgrade(() => Send(new Pay(1))));
    }

    [Fact]
    public void A_handler_can_clear_a_record_that_does_not_come_from_the_missing_one()
    {
        var items = Upgrade((Moved pay, Account old) => old with { Mail = pay.To?.City ?? old.Mail, Home = null });

        Send(new Pay(1));

        Assert.Null(Read(() => items[1].Home));
    }

    [Fact]
    public void A_default_does_not_replace_a_row_that_is_a_single_value()
    {
        Upgrade(50, (Charged pay, int _) => pay.Fee);

        Assert.Contains("value of items.", NeedsUpgrade(() => Send(new Pay(1))));
    }

    [Fact]
    public void Or_a_value_in_a_map()
    {
        Upgrade(
            new Fees(new([new("card", 50)]), []),
            (Charged pay, Fees old) => old with { Rates = old.Rates.SetItem("card", pay.Fee) });

        Assert.Contains("items.Rates", NeedsUpgrade(() => Send(new Pay(1))));
    }

    [Fact]
    public void It_can_be_added_to_a_collection_while_another_item_becomes_zero()
    {
        var items = Upgrade(
            new Fees(new([new("card", 50)]), [5]),
            (Charged pay, Fees old) => new Fees(old.Rates.SetItem("card", 0), [.. old.Paid, pay.Fee]));

        Send(new Pay(1));

        Assert.Equal([5, 0], Read(() => items[1].Paid));
    }

    private RaftTable<int, TRow> Upgrade<TPay, TRow>(Func<TPay, TRow, TRow> change)
        where TPay : IRaftCommand<int>
        where TRow : notnull => Upgrade(Ana, change);

    private RaftTable<int, TRow> Upgrade<TOld, TPay, TRow>(TOld row, Func<TPay, TRow, TRow> change)
        where TOld : notnull
        where TPay : IRaftCommand<int>
        where TRow : notnull
    {
        var old = Deploy<TOld>((release, _) => release.On((Pay _) => 0));
        Do(() => old.Remove(1));
        Load(old, 1, _ => row);
        return Deploy<TRow>((release, items) => release.On((TPay pay) =>
        {
            items.Set(1, change(pay, items[1]));
            return 0;
        }));
    }

    private enum Floor
    {
        Top,
    }

    private sealed record Address(string City, int Number, RaftList<Floor> Floors);

    private sealed record Account(int Balance, string? Mail, Address? Home);

    private sealed record Fees(RaftMap<string, int> Rates, RaftList<int> Paid);

    private sealed record Tracked(int Balance, string? Mail, Address? Home, string? Note = null, int Uses = 0);

    [RaftType("pay")]
    private sealed record Pay(int Amount) : IRaftCommand<int>;

    [RaftType("pay")]
    private sealed record Noted(int Amount, string? Note = null) : IRaftCommand<int>;

    [RaftType("pay")]
    private sealed record Charged(int Amount, int Fee = 0) : IRaftCommand<int>;

    [RaftType("pay")]
    private sealed record Moved(int Amount, Address? To = null) : IRaftCommand<int>;
}
