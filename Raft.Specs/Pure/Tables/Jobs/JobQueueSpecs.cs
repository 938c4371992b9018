using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Jobs;

/// <summary>However many jobs wait, and whoever has started them, they hold up only those of their own type.</summary>
public sealed class JobQueueSpecs : JobBench
{
    private readonly List<RaftJob> _started = [];
    private RaftTable<int, Item> _items = null!;
    private RaftTable<int, int> _runs = null!;
    private bool _isBroken;

    public JobQueueSpecs()
    {
        DeployWork();
        Load(_items, 1, _ => new(null));
    }

    [Fact]
    public void Two_levels_of_jobs_behind_a_failed_row_all_end_after_its_fix_and_other_types_run_meanwhile()
    {
        _isBroken = true;
        var first = Send(new Left());
        Send(new Right(Lefts: 300, Rights: 300, Depth: 2));
        Drain();

        Assert.Equal(RaftJobState.Failed, StateOf(first)!.State);
        Assert.Equal((RaftJobState.Done, 1), Finish(Send(new Right())));
        Assert.Contains("queue of left in items (length 600, next job ", Assert.Single(Work(), IsQueue));
        _isBroken = false;
        Drain();

        Assert.Equal((1 + 600, 1 + 600 + 1), Read(() => (_runs[0], _runs[1])));
        Assert.Empty(Work());
    }

    /// <summary>Jobs start jobs of any type, amid failures, restarts and cancellations.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_job_runs_once_unless_it_is_cancelled_and_those_of_one_type_run_in_their_order(int seed)
    {
        var (random, cancelled) = (new Random(seed), new HashSet<long>());
        for (var left = SpecRun.Size(150, 1500); left > 0; left--)
        {
            var (lefts, rights, depth) = (random.Next(4), random.Next(4), random.Next(3));
            switch (random.Next(12))
            {
                case 0: _started.Add(Send(new Left(lefts, rights, depth))); break;
                case 1: _started.Add(Send(new Right(lefts, rights, depth))); break;
                case 2: _isBroken = !_isBroken; break;
                case 3: DeployWork(); break;
                case 4 when _started.Count > 0:
                    if (Cancel(_started[random.Next(_started.Count)]) is { State: RaftJobState.Cancelled } gone)
                        cancelled.Add(gone.Id);
                    break;
                default:
                    ClockMs += 10_000;
                    Step();
                    break;
            }
        }

        _isBroken = false;
        Drain();

        var ends = Log.SelectMany(entry => TableResult.Read(entry.Payload, entry.Index - 1).Rows).Select(JobRecord.Of)
            .OfType<JobRecord>().Where(job => job.HasEnded).ToList();
        Assert.Equal(_started.Select(job => job.Id).Order(), ends.Select(job => job.Order.Id).Order());
        Assert.Equal(_started.Count - cancelled.Count, Read(() => _runs.Seek().Sum(one => one.Value)));
        foreach (var lane in ends.Where(job => job.State == RaftJobState.Done).GroupBy(job => job.Order.Name))
            Assert.Equal(lane.Select(job => job.Order.Id).Order(), lane.Select(job => job.Order.Id));
        Assert.Empty(Work());
    }

    [Fact]
    public void A_removal_that_waits_for_its_turn_already_refuses_children_and_can_be_cancelled()
    {
        const int Last = TableLimits.RunningRemovals + 5;
        Load(_items, Last, _ => new(null));
        Do(() => _started.AddRange(Enumerable.Range(1, Last).Select(key => Machine.Removes(_items, key))));

        Assert.EndsWith("which is being removed", Fails(() => Do(() => _items.Set(100, new(Last)))));
        Assert.Equal(_started[^1], Start(() => Machine.Removes(_items, Last)));
        Assert.Equal(RaftJobState.Done, Start(() => Machine.Removes(_items, Last + 1)).State);
        Cancel(_started[^1]);
        Do(() => _items.Set(100, new(Last)));
        FinishChores();

        Assert.Equal([Last, 100], Keys(_items.Seek));
    }

    [Fact]
    public void A_job_behind_a_failed_one_is_waiting_until_that_goes_on_or_ends()
    {
        _isBroken = true;
        var (first, second) = (Send(new Left()), Send(new Left()));
        Assert.Equal(RaftJobState.Running, second.State);

        Assert.Equal((RaftJobState.Waiting, 0), Finish(second));
        var third = Send(new Left());
        Assert.Equal(RaftJobState.Waiting, third.State);
        Cancel(first);
        Assert.Equal(RaftJobState.Running, StateOf(third)!.State);
    }

    [Fact]
    public void Failed_removals_make_way_and_each_goes_on_after_its_own_fix()
    {
        const int Last = TableLimits.RunningRemovals + 3, Healthy = Last + 1;
        var pins = DeployPins<Pin>();
        Load(_items, Healthy, _ => new(null));
        Load(pins, Last, key => new(key));

        // The starts pass, because their release has a cascade there.
        DeployPins<LoosePin>();
        Do(() => _started.AddRange(Enumerable.Range(1, Last).Select(key => Machine.Removes(_items, key))));
        pins = DeployPins<Pin>();
        Drain();

        Assert.All(_started, job => Assert.Equal(RaftJobState.Failed, StateOf(job)!.State));
        Assert.Equal(TableLimits.RunningRemovals, Work().Count(work => !IsQueue(work)));
        Assert.Equal((RaftJobState.Done, 1), Finish(Start(() => Machine.Removes(_items, Healthy))));
        foreach (var key in Enumerable.Range(1, Last).Reverse())
        {
            Assert.EndsWith("which is being removed", Fails(() => Do(() => _items.Set(100, new(key)))));
            Do(() => pins.Remove(key));
            Assert.Equal((RaftJobState.Done, 1), Finish(_started[key - 1]));
        }
    }

    [Fact]
    public void A_full_queue_makes_a_command_wait_and_a_step_fail_as_a_problem()
    {
        _isBroken = true;
        Send(new Left());
        Do(() =>
        {
            var tables = _items.Access.ToChange();
            new JobQueue(tables.Rows, tables.Jobs[0]).Length = TableLimits.QueuedJobs;
        });

        Assert.StartsWith("1000000 jobs of the type left wait already", Waits(() => Send(new Left())));
        Assert.Equal(RaftJobState.Failed, Finish(Send(new Right(Lefts: 1, Depth: 1))).State);
    }

    [Fact]
    public void Without_room_in_the_state_no_job_joins_a_queue()
    {
        WhyFull = "full";
        Send(new Left());

        Assert.Equal("full", Waits(() => Send(new Left())));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void The_outcome_of_a_job_is_forgotten_only_when_many_others_have_ended_after_it()
    {
        var first = Send(new Left());
        EndMany(TableLimits.RememberedJobs);
        Assert.Equal((RaftJobState.Done, 1), Finish(first));

        EndMany(TableLimits.RememberedJobs - 1);
        Assert.NotNull(StateOf(first));
        EndMany(1);
        Assert.Null(StateOf(first));

        void EndMany(int count)
        {
            foreach (var some in Enumerable.Range(0, count).Chunk(2000))
                Do(() => Array.ForEach(some, _ => Machine.Removes(_items, 404)));
        }
    }

    private static bool IsQueue(string work) => work.StartsWith("queue", StringComparison.Ordinal);

    private List<string> Work() => [.. Engine.Summarize().SelectMany(table => table.Work).Select(work => work.Name)];

    private void Drain()
    {
        ClockMs += 10_000;
        for (var left = 20_000; Engine.HasChore(ClockMs); Step())
            Assert.True(left-- > 0, "the jobs do not end");
    }

    private void DeployWork() => _items = Deploy<Item>((release, items) =>
    {
        _runs = release.Has<int, int>("runs");
        release.Visits((Left _) => items.Seek(), (job, _, _) => Run(0, job.Lefts, job.Rights, job.Depth));
        release.Visits((Right _) => items.Seek(), (job, _, _) => Run(1, job.Lefts, job.Rights, job.Depth));
    });

    private RaftTable<int, TPin> DeployPins<TPin>()
        where TPin : notnull
    {
        RaftTable<int, TPin> pins = null!;
        _items = Deploy<Item>(
            (release, _) => (_runs, pins) = (release.Has<int, int>("runs"), release.Has<int, TPin>("pins")));
        return pins;
    }

    /// <summary>Each <see cref="Right"/> that it starts has one level less, and starts one of each type.</summary>
    private void Run(int type, int lefts, int rights, int depth)
    {
        _runs.Set(type, type == 0 && _isBroken ? throw new FormatException() : _runs.GetValueOrDefault(type) + 1);
        for (var left = depth > 0 ? lefts : 0; left > 0; left--)
            _started.Add(Machine.Starts(new Left()));
        for (var left = depth > 0 ? rights : 0; left > 0; left--)
            _started.Add(Machine.Starts(new Right(Lefts: 1, Rights: 1, depth - 1)));
    }

    private sealed record Item([RaftReferences("items", OnDelete = OnDelete.Cascade)] int? Parent);

    private sealed record Pin([RaftReferences("items")] int Item);

    private sealed record LoosePin([RaftReferences("items", OnDelete = OnDelete.Cascade)] int Item);

    [RaftType("left")]
    private sealed record Left(int Lefts = 0, int Rights = 0, int Depth = 0) : IRaftJob;

    [RaftType("right")]
    private sealed record Right(int Lefts = 0, int Rights = 0, int Depth = 0) : IRaftJob;
}
