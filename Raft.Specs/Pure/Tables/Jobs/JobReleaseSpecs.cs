using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>A job follows the rules for commands if its sender or its leader lacks one of its properties.</summary>
public sealed class JobReleaseSpecs : JobBench
{
    private RaftTable<int, Priced> _items = null!;
    private RaftTable<int, Item> _oldItems = null!;

    public JobReleaseSpecs()
    {
        DeployOld();
        DeployNew();
        Load(_items, 6, _ => new(1, "JPY"));
    }

    [Fact]
    public void An_old_sender_cannot_start_it()
    {
        Assert.Contains("does not know command:rate.Currency", NeedsUpgrade(() => Send(new OldRate(7))));
        Assert.False(Engine.HasChore(ClockMs));
    }

    [Fact]
    public void Nor_can_it_through_another_command_whatever_that_passes_on() =>
        Assert.Contains("the job that it starts could erase", NeedsUpgrade(() => Send(new OldAsk(7))));

    [Fact]
    public void A_job_that_a_timer_of_either_release_starts_loses_no_value()
    {
        Do(() => Machine.Later(new Rate(7, "EUR")));
        DeployOld();
        Assert.Contains("does not know command:rate.Currency", Record.Exception(Tick).Message);
        DeployNew();
        Tick();
        FinishChores();
        Assert.Equal(new(7, "EUR"), Read(() => _items[1]));

        Load(_items, 6, _ => new(1, "JPY"));
        DeployOld();
        Do(() => Machine.Later(new OldRate(8)));
        DeployNew();
        Assert.Contains("add AcceptDefault(\"command:rate.Currency\")", Record.Exception(Tick).Message);
        Assert.False(Engine.HasChore(ClockMs));
    }

    [Fact]
    public void The_timer_of_an_ordinary_command_also_waits_for_a_leader_that_knows_its_values()
    {
        Do(() => Machine.Later(new NewPrice(7, "EUR")));

        DeployOld();

        Assert.Contains("command:price.Currency", Assert.Throws<CommandFailedException>(Tick).Message);
        Assert.Equal(1, Pending.TimerCount);
        DeployNew();
        Assert.Equal(new(1, "JPY"), Read(() => _items[1]));
    }

    [Fact]
    public void It_runs_if_the_release_has_given_that_property_up()
    {
        Do(() => Machine.Later(new NewPrice(7, "USD")));
        DeployOld(["items.Currency", "command:price.Currency"]);

        Tick();

        Assert.Equal(0, Pending.TimerCount);
    }

    [Fact]
    public void So_does_its_job()
    {
        Do(() => Machine.Later(new Rate(8, "EUR")));
        DeployOld(["items.Currency", "command:rate.Currency"]);

        Tick();
        FinishChores();

        Assert.Empty(Engine.Symptoms);
        Assert.Equal([8], Read(() => _oldItems.Seek().Select(item => item.Value.Cents).Distinct().ToList()));
    }

    [Fact]
    public void A_hotfix_of_the_old_release_has_given_nothing_up_so_a_job_waits_for_it_too()
    {
        var job = Send(new Rate(8, "EUR"));

        DeployOld([], release => release.Has<int, int>("hotfix"));

        Assert.Equal((RaftJobState.Waiting, 0), Finish(job));
    }

    [Fact]
    public void A_timer_that_starts_a_job_waits_for_a_leader_that_knows_all_its_properties()
    {
        Do(() => Machine.Later(new NewAsk(7, "EUR")));

        DeployOld();

        Assert.Contains("ask-for-rate.Currency", Assert.Throws<CommandFailedException>(Tick).Message);
        Assert.Equal(1, Pending.TimerCount);
    }

    [Theory]
    [InlineData("EUR")]
    [InlineData(null)]
    public void An_old_leader_leaves_it_to_one_that_knows_its_values(string? currency)
    {
        var job = Send(new Rate(7, currency));
        Step();

        DeployOld();
        Assert.Equal((RaftJobState.Waiting, 3), Finish(job));

        DeployNew();
        Assert.Equal((RaftJobState.Done, 6), Finish(job));
        Assert.Equal([new(7, currency)], Read(() => _items.Seek().Select(item => item.Value).Distinct().ToList()));
    }

    [Fact]
    public void A_new_leader_continues_an_old_one_only_if_it_accepts_the_default()
    {
        DeployOld();
        var job = Send(new OldRate(7));

        DeployNew();
        Assert.Equal((RaftJobState.Waiting, 0), Finish(job));
        DeployNew(accepts: "command:rate.Currency");

        Assert.Equal((RaftJobState.Done, 6), Finish(job));
        Assert.Equal(new Priced(7), Read(() => _items[5]));
    }

    private void DeployOld() => DeployOld([]);

    private void DeployOld(string[] unrelated, Action<OpenTables>? more = null) => Deploy<Item>((release, items) =>
    {
        _oldItems = items;
        more?.Invoke(release);
        Array.ForEach(unrelated, release.Lacks);
        release.Visits(
            (OldRate _) => items.Seek(), (job, key, item) => items.Set(key, item with { Cents = job.Cents }));
        release.On((OldAsk ask) => release.Starts(new OldRate(ask.Cents)));
        release.Does((OldPrice price) => items.Set(1, items[1] with { Cents = price.Cents }));
    });

    private void DeployNew(string? accepts = null) => _items = Deploy<Priced>((release, items) =>
    {
        if (accepts is not null)
            release.Accepts(accepts);
        release.Visits(
            (Rate _) => items.Seek(),
            (job, key, item) => items.Set(key, item with { Cents = job.Cents, Currency = job.Currency }));
        release.On((NewAsk ask) => release.Starts(new Rate(ask.Cents, ask.Currency == "USD" ? "USD" : "EUR")));
        release.Does((NewPrice price) => items.Set(1, new(price.Cents, price.Currency)));
    });

    [RaftType("ask-for-rate")]
    private sealed record OldAsk(int Cents) : IRaftCommand<RaftJob>;

    [RaftType("ask-for-rate")]
    private sealed record NewAsk(int Cents, string? Currency = "EUR") : IRaftCommand<RaftJob>;

    [RaftType("price")]
    private sealed record OldPrice(int Cents) : IRaftCommand;

    [RaftType("price")]
    private sealed record NewPrice(int Cents, string? Currency = "EUR") : IRaftCommand;

    private sealed record Item(int Cents);

    private sealed record Priced(int Cents, string? Currency = "EUR");

    [RaftType("rate")]
    private sealed record OldRate(int Cents) : IRaftJob;

    [RaftType("rate")]
    private sealed record Rate(int Cents, string? Currency = "EUR") : IRaftJob;
}
