using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Commands with <see cref="RaftOnceAttribute"/>.</summary>
public sealed class ReceiptSpecs : TableBench
{
    private const long DayMs = 86_400_000;

    private int _runs;

    public ReceiptSpecs() => Deploy(release =>
    {
        release.On((Pay pay) => pay.Amount > 0 ? ++_runs : throw new CommandFailedException("not positive"));
        release.On((Refund _) => ++_runs);
    });

    [Fact]
    public void A_repetition_gets_the_first_reply_and_only_a_success_of_the_same_type_counts()
    {
        Fails(() => Send(new Pay("a", 0)));
        IRaftCommand<int>[] commands =
            [new Pay("a", 5), new Pay("b", 5), new Pay("a", 5.0m), new Refund("a"), new Refund(null), new Refund(null)];

        Assert.Equal([1, 2, 1, 3, 4, 5], commands.Select(Send).ToList());
        Assert.Equal(
            "the command 'pay' was already applied for the key \"a\", with other values",
            Fails(() => Send(new Pay("a", 6))));
    }

    [Fact]
    public void A_receipt_has_no_values_once_all_nodes_read_a_hash_and_an_earlier_one_still_holds()
    {
        HasSafeDefaults = false;
        Send(new Pay("earlier", 4111));
        HasSafeDefaults = true;
        Send(new Pay("later", 5500.50m));

        Assert.Equal((true, false), (Stores("4111"), Stores("5500")));
        Assert.Equal((1, 2), (Send(new Pay("earlier", 4111)), Send(new Pay("later", 5500.5m))));
        foreach (var amount in (decimal[])[55005, 550.05m, -5500.5m])
            Assert.Contains("with other values", Fails(() => Send(new Pay("later", amount))));
    }

    [Fact]
    public void An_added_property_does_not_make_a_repetition_look_different()
    {
        Send(new Pay("old", 5));
        Deploy(release => release.On((TaxedPay _) => ++_runs));
        Send(new TaxedPay("new", 5));

        Assert.Equal((1, 2), (Send(new TaxedPay("old", 5)), Send(new Pay("new", 5))));
        Assert.Contains("already applied", Fails(() => Send(new TaxedPay("old", 5, Vat: 7))));
    }

    [Fact]
    public void A_caller_that_expects_another_type_gets_an_error_and_the_command_does_not_run_again()
    {
        Send(new Pay("a", 5));

        Assert.Contains("already applied for the key \"a\", but", Fails(() => Send(new WordyPay("a", 5))));
        Assert.Equal(1, _runs);
    }

    [Fact]
    public void A_receipt_lasts_for_a_day_and_its_removal_spares_a_later_one_with_its_key()
    {
        Send(new Pay("again", 5));
        Send(new Pay("gone", 5));
        ClockMs = DayMs;
        FinishChores();
        Assert.Equal(1, Send(new Pay("again", 5)));

        ClockMs += 5000;
        Assert.Equal(3, Send(new Pay("again", 5)));
        FinishChores();

        Assert.Equal((3, false, 0), (Send(new Pay("again", 5)), Stores("gone"), Pending.TimerCount));
    }

    [Fact]
    public void An_uncommitted_receipt_goes_with_its_entry()
    {
        Append(BytesOf(new Pay("a", 5)));
        Append(BytesOf(new Pay("a", 5)));
        LoseUncommitted();

        Assert.Equal(2, Send(new Pay("a", 5)));
    }

    [RaftType("pay")]
    private sealed record Pay([RaftOnce] string Id, decimal Amount) : IRaftCommand<int>;

    [RaftType("pay")]
    private sealed record TaxedPay([RaftOnce] string Id, decimal Amount, int Vat = 19) : IRaftCommand<int>;

    [RaftType("pay")]
    private sealed record WordyPay([RaftOnce] string Id, decimal Amount) : IRaftCommand<string>;

    [RaftType("refund")]
    private sealed record Refund([RaftOnce] string? Id) : IRaftCommand<int>;
}
