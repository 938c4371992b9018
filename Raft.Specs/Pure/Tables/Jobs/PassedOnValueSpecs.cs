using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>A property that one release lacks must not change a row by way of a job or a timer.</summary>
public sealed class PassedOnValueSpecs : JobBench
{
    private RaftTable<int, Held> _items = null!;

    public PassedOnValueSpecs()
    {
        DeployOld();
        DeployNew();
        Load(_items, 1, _ => new(1, "Ada"));
    }

    [Fact]
    public void An_old_sender_is_refused_even_if_its_handler_starts_no_job_for_any_other_value() =>
        Assert.Contains("the job that it starts could erase", NeedsUpgrade(() => Send(new OldAsk())));

    [Fact]
    public void Neither_can_it_send_a_job_itself_that_has_gained_a_property() =>
        Assert.Contains("AcceptDefault(\"command:discount.Reason\")", NeedsUpgrade(() => Send(new OldDiscount(7))));

    [Fact]
    public void A_timer_whose_null_would_clear_a_value_waits_for_a_release_that_knows_it()
    {
        Do(() => Machine.Later(new Release(7, Holder: null)));

        DeployOld();

        Assert.Contains("command:release.Holder", Assert.Throws<CommandFailedException>(Tick).Message);
        Assert.Equal(1, Pending.TimerCount);
    }

    private void DeployOld() => Deploy<Item>((release, items) =>
    {
        release.Visits((OldDiscount _) => items.Seek(), (job, key, _) => items.Set(key, new(job.Cents)));
        release.On((OldAsk _) => false);
        release.Does((OldRelease one) => items.Set(1, items[1] with { Cents = one.Cents }));
    });

    private void DeployNew() => _items = Deploy<Held>((release, items) =>
    {
        release.Visits((Assign _) => items.Seek(), (job, key, item) => items.Set(key, item with { Holder = job.To }));
        release.Visits(
            (Discount _) => items.Seek(), (job, key, item) => items.Set(key, item with { Cents = job.Cents }));
        release.On((NewAsk ask) => ask.To == "nobody" && release.Starts(new Assign(ask.To)).Id > 0);
        release.Does((Release one) => items.Set(1, new(one.Cents, one.Holder)));
    });

    private sealed record Item(int Cents);

    private sealed record Held(int Cents, string? Holder = null);

    [RaftType("discount")]
    private sealed record OldDiscount(int Cents) : IRaftJob;

    [RaftType("discount")]
    private sealed record Discount(int Cents, string? Reason = null) : IRaftJob;

    [RaftType("assign")]
    private sealed record Assign(string To) : IRaftJob;

    [RaftType("ask-to-assign")]
    private sealed record OldAsk : IRaftCommand<bool>;

    [RaftType("ask-to-assign")]
    private sealed record NewAsk(string To = "nobody") : IRaftCommand<bool>;

    [RaftType("release")]
    private sealed record OldRelease(int Cents) : IRaftCommand;

    [RaftType("release")]
    private sealed record Release(int Cents, string? Holder = null) : IRaftCommand;
}
