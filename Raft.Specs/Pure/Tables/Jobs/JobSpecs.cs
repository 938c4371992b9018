using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables.Jobs;

public sealed class JobSpecs : JobBench
{
    private const ProblemCode Paused = ProblemCode.TablesPaused;

    private RaftTable<int, Item> _items = null!;

    [Fact]
    public void A_job_is_done_only_after_its_last_row_and_goes_on_in_another_release()
    {
        DeployRaise();
        Load(_items, 10, key => new(key % 2));

        var job = Send(new Raise(Below: 1));
        Begin(job);
        Assert.Equal(new(job.Id, RaftJobState.Running, 1), StateOf(job));
        DeployRaise();

        Assert.Equal((RaftJobState.Done, 5), Finish(job));
        Assert.Equal("1 1 1 1 1 1 1 1 1 1", Ranks());
    }

    [Fact]
    public void A_row_that_moves_within_the_range_is_visited_once_whoever_moves_it()
    {
        DeployRaise();
        Load(_items, 6, key => new(10 - key));

        var job = Send(new Raise(Below: 100));
        Begin(job);
        Do(() => _items.Set(1, new(-50)));
        Do(() => _items.Set(6, new(50)));

        Assert.Equal((RaftJobState.Done, 6), Finish(job));
        Assert.Equal("-49 9 8 7 6 50", Ranks());
    }

    [Fact]
    public void A_row_that_a_step_moves_to_a_later_key_is_not_visited_again()
    {
        DeployRaise((_, key, item) =>
        {
            _items.Remove(key);
            _items.Set(key + 5, new(item.Rank + 1));
        });
        Do(() => Array.ForEach([0, 1, 2, 3, 100], key => _items.Set(key, new(0))));

        Assert.Equal((RaftJobState.Done, 5), Finish(Send(new Raise(Below: 100))));
        Assert.Equal([5, 6, 7, 8, 105], Keys(_items.Seek));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_range_that_is_too_large_to_sort_gives_the_same_rows()
    {
        DeployRaise();
        Engine.RowsOfAChore = 5000;
        foreach (var keys in Enumerable.Range(0, 12_000).Chunk(4000))
            Do(() => Array.ForEach(keys, key => _items.Set(key, new(-key))));

        Assert.Equal((RaftJobState.Done, 11_000), Finish(Send(new Raise(Below: -999))));
        Assert.Equal((-999, -11_998), Read(() => (_items[999].Rank, _items[11_999].Rank)));
    }

    [Fact]
    public void A_failing_row_stops_the_job_as_a_problem_until_it_is_corrected()
    {
        DeployRaise((_, key, item) => _items.Set(key, new(100 / item.Rank)));
        Load(_items, 6, key => new(key == 5 ? 0 : key == 6 ? 10 : -10));

        var job = Send(new Raise(Below: 100));

        Assert.Equal((RaftJobState.Failed, 4), Finish(job));
        Assert.Equal("at 5, Attempted to divide by zero.", Assert.Single(Engine.Symptoms).Detail);
        Do(() => _items.Set(5, new(50)));
        Assert.Equal((RaftJobState.Done, 6), Finish(job));
        Assert.Equal("-10 -10 -10 -10 2 10", Ranks());
        Assert.Empty(Engine.Symptoms);
    }

    [Fact]
    public void A_cancelled_job_takes_no_further_step()
    {
        DeployRaise();
        Load(_items, 5, _ => new(0));
        var job = Send(new Raise(Below: 1));
        Begin(job);

        Assert.Equal(new(job.Id, RaftJobState.Cancelled, 1), Cancel(job));
        Assert.Equal((RaftJobState.Cancelled, 1), Finish(job));
        Assert.Equal("1 0 0 0 0", Ranks());
    }

    [Fact]
    public void A_command_that_fails_starts_no_job_and_two_of_one_command_run_in_their_order()
    {
        DeployRaise();
        Load(_items, 4, _ => new(0));

        Fails(() => Do(() => throw new CommandFailedException($"{Machine.Starts(new Raise(Below: 9))}")));
        Assert.False(Engine.HasChore(ClockMs));
        var second = Start(() => Machine.Starts(new Raise(Below: 1)) is var _ ? Machine.Starts(new Raise(1)) : null!);

        Assert.Equal((RaftJobState.Done, 0), Finish(second));
    }

    [Fact]
    public void The_range_of_a_job_cannot_depend_on_rows()
    {
        Func<int>[] reads = [() => _items[1].Rank, () => (int)_items.Count, () => _items.Seek().Keys.First()];
        foreach (var read in reads)
        {
            Deploy<Item>((release, items) =>
            {
                _items = items;
                release.Visits((Raise _) => items.Seek(item => item.Rank).At(read()), (_, _, _) => { });
            });
            Load(_items, 2, key => new(key));

            Assert.Contains("cannot read rows", Record.Exception(() => Send(new Raise(Below: 1))).ToString());
        }
    }

    [Fact]
    public void The_range_and_the_step_of_a_job_come_from_one_release()
    {
        Deploy<Item>((release, items) =>
        {
            _items = items;
            release.Visits(
                (Raise _) => items.Seek(), (job, key, item) => _ = item.Rank < job.Below && items.Remove(key));
        });
        Load(_items, 10, key => new(key % 2));
        var job = Send(new Raise(Below: 1));
        Step();

        DeployRaise((_, key, _) => _items.Remove(key));

        Assert.Equal(RaftJobState.Done, Finish(job).State);
        Assert.Equal("1 1 1 1 1", Ranks());
    }

    [Fact]
    public void A_table_cannot_be_dropped_before_its_job_has_ended()
    {
        RaftTable<int, string> users = null!;
        DeployRaise(more: release => users = release.Has<int, string>("users"));
        Load(users, 1, _ => "");
        var job = Start(() => Machine.Removes(users, 1));
        DeployRaise(more: release => release.Drops("users"));

        Assert.Contains($"before the job {job.Id} has ended", Fails(() => Activate(2)));
    }

    [Theory]
    [InlineData("users")]
    [InlineData("people")]
    public void A_table_gets_no_other_keys_and_no_other_name_before_its_job_has_ended(string name)
    {
        RaftTable<int, string> users = null!;
        DeployRaise(more: Old);
        Load(users, 2, _ => "");
        var job = Start(() => Machine.Removes(users, 1));
        DeployRaise(more: Migrating);
        Assert.Contains($"before the job {job.Id} has ended", Fails(() => Activate(2)));
        Assert.Contains($"--cancel-job {job.Id}", Engine.Symptoms.Single(one => one.Code == Paused).Advice);

        DeployRaise(more: Old);
        Assert.Equal((RaftJobState.Done, 1), Finish(job));
        DeployRaise(more: Migrating);
        Activate(2);
        Assert.Equal([2], Keys(users.Seek));

        void Old(OpenTables release) => users = release.Has<int, string>("users");

        void Migrating(OpenTables release) => release.Copies(
            release.Had<int, string>("users"), [users = release.Has<int, string>(name)],
            (key, row) => users.Set(key, row));
    }

    [Fact]
    public void A_value_of_a_command_cannot_be_dropped_before_its_job_has_ended()
    {
        DeployRaise();
        Load(_items, 2, _ => new(0));
        var job = Send(new Raise(Below: 1));
        Deploy<Item>((release, items) =>
        {
            release.Visits((RaiseAll _) => items.Seek(), (_, key, _) => items.Set(key, new(1)));
            release.DropsWith("command:raise.Below", 0);
        });

        Assert.Contains($"before the job {job.Id} has ended", Fails(() => Activate(2)));
        Cancel(job);
        Activate(2);
    }

    [Fact]
    public void A_release_without_the_job_keeps_it_for_one_that_has_it()
    {
        DeployRaise();
        Load(_items, 2, _ => new(0));
        var job = Send(new Raise(Below: 1));
        Deploy<Item>();

        Assert.Equal((RaftJobState.Waiting, 0), Finish(job));
        Assert.EndsWith("does not know the job 'raise'", Assert.Single(Engine.Symptoms).Detail);
        DeployRaise();
        Assert.Equal((RaftJobState.Done, 2), Finish(job));
    }

    [Fact]
    public void A_job_takes_turns_with_a_migration_and_goes_on_after_its_switch()
    {
        DeployRaise();
        Load(_items, 30, _ => new(0));
        DeployRaise(more: release => release.Migrates(_items, (Item old) => old, item => item));
        Send(new Raise(Below: 9));
        Assert.Empty(Try());
        var job = Send(new Raise(Below: 9));
        while (StateOf(job)!.RowsDone == 0)
            Step();

        Switch();

        Assert.Equal((RaftJobState.Done, 30), Finish(job));
        Assert.Equal(30, Read(() => _items.Seek().Count(item => item.Value.Rank == 2)));
    }

    [Fact]
    public void A_step_can_start_timers_and_its_entry_has_the_name_of_the_command()
    {
        DeployRaise((_, key, _) => Machine.Later(new OpenTables.Act(), name: $"{key}"));
        Load(_items, 5, _ => new(0));

        Finish(Send(new Raise(Below: 1)));

        Assert.Equal(5, Pending.TimerCount);
        Assert.Equal("raise", TypedBytes.NameIn(TableResult.Read(Log[^1].Payload, Log[^2].Index).Cause.Command));
    }

    [Fact]
    public void A_job_waits_on_hold_and_one_that_adds_data_waits_for_room()
    {
        DeployRaise((_, key, item) => _items.Set(key, new(item.Rank + 1000)));
        Load(_items, 1, _ => new(0));
        var job = Send(new Raise(Below: 1));

        Engine.IsOnHold = true;
        Assert.Equal((RaftJobState.Running, 0), Finish(job));
        (Engine.IsOnHold, WhyFull) = (false, "full");
        Assert.Equal((RaftJobState.Waiting, 0), Finish(job));
        WhyFull = null;
        Assert.Equal((RaftJobState.Done, 1), Finish(job));
    }

    [Fact]
    public void An_old_member_makes_a_start_wait()
    {
        DeployRaise();
        Engine.HasSafeDefaults = false;

        Assert.Contains("0.9.0 on all members", Waits(() => Send(new Raise(0))));
    }

    [Fact]
    public void A_later_job_waits_for_a_failed_one_of_its_type_which_would_overwrite_its_rows()
    {
        var isBroken = true;
        DeployRaise((job, key, _) =>
            _items.Set(key, job.Below == 10 && isBroken ? throw new FormatException() : new(job.Below - 10)));
        Load(_items, 2, _ => new(5));
        var (_, second) = (Send(new Raise(Below: 10)), Send(new Raise(Below: 11)));

        Assert.Equal((RaftJobState.Waiting, 0), Finish(second));
        isBroken = false;

        Assert.Equal((RaftJobState.Done, 2), Finish(second));
        Assert.Equal("1 1", Ranks());
    }

    private void DeployRaise(Action<Raise, int, Item>? step = null, Action<OpenTables>? more = null) =>
        Deploy<Item>((release, items) =>
        {
            _items = items;
            release.Visits(
                (Raise job) => items.Seek(item => item.Rank).Before(job.Below),
                step ?? ((_, key, item) => items.Set(key, new(item.Rank + 1))));
            more?.Invoke(release);
        });

    private string Ranks() => Read(() => string.Join(' ', _items.Seek().Select(item => item.Value.Rank)));

    [RaftType("raise")]
    private sealed record RaiseAll : IRaftJob;

    private sealed record Item([RaftIndex] int Rank);

    [RaftType("raise")]
    private sealed record Raise(int Below) : IRaftJob;
}
