using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Driver.Reads.ReadLoad;

namespace Raft.Specs.Pure.Core.Driver.Reads;

/// <summary>More queries than a node can answer at once.</summary>
public sealed class ReadBudgetSpecs
{
    private const int Ordinary = 0, Report = 1, Lookup = 2, OtherReport = 3;

    [Theory]
    [InlineData(ReadConsistency.Linearizable)]
    [InlineData(ReadConsistency.Lease)]
    [InlineData(ReadConsistency.Stale)]
    public void A_burst_of_queries_yields_to_heartbeats_and_commands_and_each_runs_once(ReadConsistency level)
    {
        var load = new ReadLoad(nodes: 3);
        var term = load.Leader.Ledger.Term;

        var reads = Many(1000, () => load.Read(Ordinary, 9, level: level));
        load.Run(Second);
        var command = load.Submit(new ClientCommand(new byte[1]));
        load.Run(9 * Second);

        Assert.All(reads, read => Assert.IsType<ReadAnswer.Value>(read.Answer));
        Assert.Equal((1000, term), (load.Begun.Count, load.Leader.Ledger.Term));
        Assert.IsType<CommandAnswer.Committed>(command.Answer);
        Assert.InRange(command.Took, TimeSpan.Zero, Second / 2);
        var pause = load.Heartbeats.Zip(load.Heartbeats.Skip(1), (one, next) => next - one).Max();
        Assert.InRange(pause, TimeSpan.Zero, load.Leader.Settings.Consensus.ElectionTimeoutMin / 2);
    }

    [Theory]
    [InlineData(Ordinary, 10)]
    [InlineData(Report, 100)]
    public void Only_queries_that_could_not_begin_in_time_get_Busy(int kind, int ms)
    {
        var load = new ReadLoad();

        var reads = Many(200, () => load.Read(kind, ms, seconds: 1));
        load.Run(10 * Second);

        var refused = reads.FindAll(read => read.Answer is ReadAnswer.Busy);
        Assert.Equal(200, refused.Count + load.Begun.Count);
        Assert.InRange(refused.Count, 80, 190);
        Assert.All(refused, read => Assert.InRange(read.Took, Second, 1.1 * Second));
    }

    [Fact]
    public void A_client_that_tells_no_deadline_waits_for_as_long_as_it_asks()
    {
        var load = new ReadLoad { Sends = call => call with { DeadlineMs = 0 } };

        var reads = Many(200, () => load.Read(Ordinary, 100));
        load.Run(30 * Second);

        Assert.All(reads, read => Assert.IsType<ReadAnswer.Value>(read.Answer));
        Assert.Equal(200, load.Begun.Count);
    }

    [Fact]
    public void A_barrier_does_not_wait_behind_queries()
    {
        var load = new ReadLoad();
        Many(100, () => load.Read(Ordinary, 10));

        var barrier = load.Submit(new ClientRead(default, ReadConsistency.Linearizable));
        load.Run(Second / 5);

        Assert.IsType<ReadAnswer.Value>(barrier.Answer);
    }

    [Fact]
    public void Queries_beyond_the_memory_for_waiting_requests_get_Busy_at_once()
    {
        var load = new ReadLoad();
        var large = new byte[load.Leader.Memory.PendingBytes / 4];
        load.Read(Ordinary, 10, level: ReadConsistency.Stale);

        var reads = Many(5, () => load.Submit(new ClientRead(large, ReadConsistency.Stale)));
        load.Run(Second);

        Assert.Equal([reads[4]], reads.Where(read => read.Answer is ReadAnswer.Busy));
    }

    /// <summary>The client resends every 2 s, so in some cases a copy crosses the answer.</summary>
    [Theory]
    [InlineData(Report, 18_000)]
    [InlineData(Report, 17_999)]
    [InlineData(Ordinary, 4500)]
    public void A_slow_query_runs_once(int kind, int ms)
    {
        var load = new ReadLoad();

        var read = load.Read(kind, ms);
        load.Run(60 * Second);

        Assert.IsType<ReadAnswer.Value>(read.Answer);
        Assert.Equal((1, 0), (load.Begun.Count, load.Leader.WaitingCount));
    }

    [Fact]
    public void A_slow_query_whose_answer_was_lost_runs_again()
    {
        var load = new ReadLoad { LosesAnswers = true };
        var read = load.Read(Report, 3500);
        load.Run(3.6 * Second);

        load.LosesAnswers = false;
        load.Run(10 * Second);

        Assert.IsType<ReadAnswer.Value>(read.Answer);
        Assert.Equal(2, load.Begun.Count);
    }

    /// <summary>A remote client asks the three members in turn, so it may be silent for longer.</summary>
    [Theory]
    [InlineData(true, 4)]
    [InlineData(false, 8)]
    public void Queries_whose_callers_have_left_are_dropped(bool isInProcess, int begun)
    {
        var load = new ReadLoad(nodes: 3) { IsClientInProcess = isInProcess };

        Many(30, () => load.Read(Report, 5000)).ForEach(read => load.Client.Cancel(read.Number));
        load.Run(60 * Second);

        Assert.Equal((begun, 0), (load.Begun.Count, load.Leader.WaitingCount));
    }

    [Fact]
    public void A_quick_query_passes_a_full_queue_of_reports()
    {
        var load = new ReadLoad();
        var reports = Many(BackgroundQueries.MaxWaiting + 3, () => load.Read(Report, 30_000));

        var first = load.Read(Lookup, 1);
        load.Run(5 * Second);
        var later = load.Read(Lookup, 1);
        load.Run(Second);

        Assert.IsType<ReadAnswer.Busy>(reports[^1].Answer);
        Assert.All([first, later], read => Assert.IsType<ReadAnswer.Value>(read.Answer));
        Assert.InRange(first.Took, TimeSpan.Zero, 0.6 * Second);
        Assert.InRange(later.Took, TimeSpan.Zero, 0.1 * Second);
    }

    [Fact]
    public void Overlapping_reports_pause_until_a_long_log_is_emptied_while_quick_queries_go_on()
    {
        var load = new ReadLoad();
        load.Read(Report, 5000);
        load.Run(2 * Second);
        load.PinnedLogBytes = load.Leader.Settings.SnapshotEveryBytes + 1;

        var (report, lookup) = (load.Read(Report, 5000), load.Read(Lookup, 1));
        load.Run(Second);
        Assert.IsType<ReadAnswer.Value>(lookup.Answer);
        load.Run(2.5 * Second);

        Assert.Equal(0, load.PinnedLogBytes);
        load.Run(5 * Second);
        Assert.IsType<ReadAnswer.Value>(report.Answer);
    }

    [Fact]
    public void Reports_of_two_kinds_cannot_keep_the_log_by_taking_turns()
    {
        var load = new ReadLoad();
        load.Read(Report, 3000);
        load.Run(Second);
        load.PinnedLogBytes = load.Leader.Settings.SnapshotEveryBytes + 1;

        foreach (var kind in (int[])[OtherReport, Report, OtherReport, Report])
        {
            load.Read(kind, 3000);
            load.Run(1.5 * Second);
        }

        Assert.Equal(0, load.PinnedLogBytes);
    }

    [Fact]
    public void Queries_do_not_wait_for_a_log_that_a_backup_keeps()
    {
        var load = new ReadLoad { HasOtherView = true };
        load.PinnedLogBytes = load.Leader.Settings.SnapshotEveryBytes + 1;

        var reports = Many(2, () => load.Read(Report, 1000));
        load.Run(1.2 * Second);

        Assert.All(reports, read => Assert.IsType<ReadAnswer.Value>(read.Answer));
    }

    private static List<Asked> Many(int count, Func<Asked> ask) => [.. Enumerable.Range(0, count).Select(_ => ask())];
}
