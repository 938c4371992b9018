using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>A job follows the rules for commands if its sender or its leader lacks one of its properties.</summary>
public sealed class JobReleaseSpecs : JobBench
{
    private RaftTable<int, Priced> _items = null!;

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
    public void Nor_can_an_old_leader_if_it_would_ignore_a_null()
    {
        DeployOld();

        Assert.Contains("command:rate.Currency", NeedsUpgrade(() => Send(new Rate(7, null))));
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
    public void A_new_leader_continues_an_old_one_until_a_default_would_replace_a_value()
    {
        Load(_items, 4, _ => new(1));
        DeployOld();
        var job = Send(new OldRate(7));

        DeployNew();

        Assert.Equal((RaftJobState.Waiting, 4), Finish(job));
        Assert.Equal((new Priced(7), new Priced(1, "JPY")), Read(() => (_items[4], _items[5])));
    }

    /// <summary>Each job has a higher price than the one before, so a row's price tells which has come last.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void With_any_senders_and_leaders_a_row_gets_the_jobs_in_order_and_only_the_values_that_they_chose(int seed)
    {
        var (random, jobs) = (new Random(seed), new List<(RaftJob Job, object Command)>());
        for (var left = SpecRun.Size(60, 600); left > 0; left--)
        {
            var before = Rows();
            if (random.Next(2) == 0)
                DeployOld();
            var cents = 2 + jobs.Count;
            switch (random.Next(8))
            {
                case 0: Try(new OldRate(cents)); break;
                case 1 or 2: Try(new Rate(cents, random.GetItems(["EUR", "JPY", null], 1)[0])); break;
                case 3 when jobs.Find(one => StateOf(one.Job)!.State == RaftJobState.Waiting).Job is { } halted:
                    Cancel(halted);
                    break;
                default:
                    ClockMs += 10_000;
                    Step();
                    break;
            }

            DeployNew();
            foreach (var (old, row) in before.Zip(Rows()).Where(two => two.First != two.Second))
            {
                Assert.True(row.Cents > old.Cents, $"{old} has become {row}");
                Assert.Equal(jobs[row.Cents - 2].Command is Rate rate ? rate.Currency : old.Currency, row.Currency);
            }
        }

        Assert.Contains(jobs, one => StateOf(one.Job)!.State == RaftJobState.Done);

        List<Priced> Rows() => Read(() => _items.Seek().Select(item => item.Value).ToList());

        void Try(IRaftJob command)
        {
            var refusal = Record.Exception(() => jobs.Add((Send(command), command)));
            Assert.True(refusal is null or CommandFailedException { TooOld: not null }, refusal?.Message);
        }
    }

    private void DeployOld() => Deploy<Item>((release, items) => release.Visits(
        (OldRate _) => items.Seek(), (job, key, item) => items.Set(key, item with { Cents = job.Cents })));

    private void DeployNew() => _items = Deploy<Priced>((release, items) => release.Visits(
        (Rate _) => items.Seek(),
        (job, key, item) => items.Set(key, item with { Cents = job.Cents, Currency = job.Currency })));

    private sealed record Item(int Cents);

    private sealed record Priced(int Cents, string? Currency = "EUR");

    [RaftType("rate")]
    private sealed record OldRate(int Cents) : IRaftJob;

    [RaftType("rate")]
    private sealed record Rate(int Cents, string? Currency = "EUR") : IRaftJob;
}
