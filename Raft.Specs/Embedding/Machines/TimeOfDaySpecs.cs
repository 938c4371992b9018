using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Planner;

namespace Raft.Specs.Embedding.Machines;

/// <summary>The time of day, GUIDs and timers for a UTC time on three nodes, in virtual time.</summary>
public sealed class TimeOfDaySpecs : IDisposable
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(50), Year = TimeSpan.FromDays(365);

    private readonly RaftTestCluster _cluster = Start(seed: 1);

    private NodeStatus Status => _cluster.Wait(_cluster.WaitForLeader().Group().Client.Status(DiaryCluster.Limit));

    [Fact]
    public void A_timer_for_a_UTC_time_fires_once_and_on_time_through_a_killed_leader_and_three_restarts_of_all_nodes()
    {
        var due = _cluster.UtcNow.AddMinutes(10);
        Send(new Remind("a", due));
        _cluster.Pass(60);
        var killed = _cluster.WaitForLeader();
        _cluster.Crash(killed);
        _cluster.Pass(60);
        _cluster.Restart(killed);
        for (var restart = 0; restart < 3; restart++)
        {
            _cluster.Pass(60);
            if (restart == 1)
                _cluster.Wait(Task.WhenAll(_cluster.Nodes.Select(Snapshot)));
            RestartAll(downSeconds: 60);
        }

        _cluster.Advance(due - _cluster.UtcNow - TimeSpan.FromMilliseconds(1));
        Assert.All(_cluster.Nodes, node => Assert.Empty(NotesAt(node, ReadConsistency.Stale)));
        _cluster.Advance(Moment);
        Assert.All(_cluster.Nodes, node => Assert.Single(NotesAt(node, ReadConsistency.Stale)));
        RestartAll(downSeconds: 60);
        _cluster.Pass(60);

        Assert.InRange(Assert.Single(Agreed()).At, due, due + Moment);
    }

    [Fact]
    public void A_timer_that_became_due_while_all_nodes_were_down_fires_after_the_election()
    {
        Send(new Remind("a", _cluster.UtcNow.AddSeconds(30)));

        RestartAll(downSeconds: 3600);
        _cluster.WaitForLeader();
        _cluster.Advance(Moment);

        Assert.Single(Agreed());
    }

    [Fact]
    public void A_test_can_jump_to_a_distant_timer_which_needs_no_entries_meanwhile()
    {
        _cluster.Pass(5);
        var due = _cluster.UtcNow.AddYears(500);
        Send(new Remind("never", DateTimeOffset.MaxValue));
        Send(new Remind("a", due));
        var before = Status.LastIndex;
        _cluster.Pass(700);

        _cluster.SetUtcNow(due.AddSeconds(-1));
        Assert.Empty(Agreed());
        _cluster.Pass(2);

        Assert.InRange(Assert.Single(Agreed()).At, due, due + Moment);
        Assert.Equal(before + 1, Status.LastIndex);
        Assert.Empty(_cluster.Log);
    }

    [Fact]
    public void The_first_command_that_reads_the_time_raises_the_level_of_the_library_amid_other_commands()
    {
        Send(new Plain("first"));
        Assert.Equal(0, Status.Configuration.LibraryLevel);
        var client = ClientAt(_cluster.WaitForLeader());

        _cluster.Wait(_cluster.Start(() => Task.WhenAll(Enumerable.Range(0, 20).Select(number =>
            number % 5 == 3 ? client.Send(new Dated($"{number}")) : (Task)client.Send(new Plain($"{number}"))))));

        Assert.Equal((21, 21), (Agreed().Count, Agreed().DistinctBy(note => note.Text).Count()));
        Assert.Equal(FeatureLevel.Stamps, Status.Configuration.LibraryLevel);
        Assert.Empty(_cluster.Log);
    }

    [Fact]
    public void A_timer_can_be_the_first_to_read_the_time()
    {
        Send(new Delay("a", 1));
        var due = _cluster.UtcNow.AddSeconds(1);

        _cluster.Pass(2);

        Assert.InRange(Assert.Single(Agreed()).At, due - Moment, due + Moment);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void A_leader_whose_clock_is_far_from_the_majority_does_not_advance_the_time_and_warns(int years)
    {
        var before = Send(new Dated("before")).At;
        _cluster.Pass(10);
        var leader = _cluster.WaitForLeader();

        leader.ClockOffset = years * Year;
        Assert.Equal(before, Send(new Dated("during")).At);
        Assert.Contains($"No majority confirms the clock of {leader}", Assert.Single(_cluster.Log));
        leader.ClockOffset = default;

        Assert.InRange(Send(new Dated("after")).At, _cluster.UtcNow - Moment, _cluster.UtcNow);
    }

    [Fact]
    public void Timers_wait_for_a_leader_with_a_right_clock()
    {
        _cluster.Pass(5);
        Send(new Remind("soon", _cluster.UtcNow.AddSeconds(20)));
        Send(new Remind("next month", _cluster.UtcNow.AddMonths(1)));
        var (leader, before) = (_cluster.WaitForLeader(), Status.LastIndex);

        leader.ClockOffset = Year;
        _cluster.Pass(30);
        Assert.Equal((0, before), (Agreed().Count, Status.LastIndex));
        Assert.Contains("timers for a UTC time wait", Assert.Single(_cluster.Log));
        _cluster.Wait(leader.Group().Client.TransferLeadership(null, DiaryCluster.Limit));
        _cluster.Pass(1);

        Assert.Equal("soon", Assert.Single(Agreed()).Text);
    }

    [Fact]
    public void One_follower_with_a_wrong_clock_changes_nothing()
    {
        var leader = _cluster.WaitForLeader();
        _cluster.Nodes.First(node => node != leader).ClockOffset = Year;
        _cluster.Pass(10);

        Assert.InRange(Send(new Dated("a")).At, _cluster.UtcNow - Moment, _cluster.UtcNow);
        Assert.Empty(_cluster.Log);
    }

    [Fact]
    public void A_reply_that_seems_late_does_not_stop_the_time_but_clocks_that_stay_behind_do()
    {
        var leader = _cluster.WaitForLeader();
        Send(new Dated("first"));
        foreach (var follower in _cluster.Nodes.Where(node => node != leader))
            follower.ClockOffset = TimeSpan.FromSeconds(-30);

        var times = new[] { Send(new Dated("a")).At, Send(new Dated("b")).At };
        _cluster.Pass(5);

        Assert.True(times[0] < times[1]);
        Assert.Equal(times[1], Send(new Dated("c")).At);
    }

    [Fact]
    public void The_seed_of_a_test_decides_its_GUIDs()
    {
        var ids = ((int[])[1, 1, 2]).Select(seed =>
        {
            using var cluster = Start(seed);
            return cluster.Wait(ClientAt(cluster.WaitForLeader()).Send(new Ids()));
        }).ToList();

        Assert.Equal(ids[0], ids[1]);
        Assert.NotEqual(ids[0], ids[2]);
    }

    [Fact]
    public void The_simulation_of_a_machine_gives_it_times_and_GUIDs() => RaftSimulation.Run(
        () => new Planner(), AnyCommand, _ => new Notes(),
        invariant: notes => Assert.Equal(notes.OrderBy(note => note.At), notes),
        seeds: SpecRun.NightlySize(10, 100));

    [Fact]
    public void The_simulation_of_an_upgrade_finds_an_old_command_that_now_reads_the_time()
    {
        RaftSimulation.Upgrade(() => new Planner(), _ => new Plain("a"), () => new Planner(), AnyCommand, seeds: 1);

        var found = Assert.Throws<RaftSimulationException>(() => RaftSimulation.Upgrade(
            () => new Planner(), _ => new Plain("a"), () => new Planner(datesPlainNotes: true), AnyCommand, seeds: 1));

        Assert.Contains("the entry has no time of day", found.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _cluster.Dispose();

    private static IAnyRaftCommand AnyCommand(Random random) => random.Next(3) switch
    {
        0 => new Ids(),
        1 => new Dated("a"),
        _ => new Remind($"{random.Next(3)}", DateTimeOffset.UnixEpoch.AddYears(30).AddSeconds(random.Next(30))),
    };

    private static RaftTestCluster Start(int seed) => new(node => node.Start("plans", () => new Planner()), seed: seed);

    private static IRaftClient<Planner> ClientAt(TestNode node) => node.Group().Client.For<Planner>();

    private static Task Snapshot(TestNode node) => node.Group().Client.TakeSnapshot(DiaryCluster.Limit);

    private TReply Send<TReply>(IRaftCommand<TReply> command) =>
        _cluster.Wait(ClientAt(_cluster.WaitForLeader()).Send(command));

    private RaftList<Note> NotesAt(TestNode node, ReadConsistency consistency = ReadConsistency.Linearizable) =>
        _cluster.Wait(ClientAt(node).TryRead(new Notes(), consistency)).Value!;

    private RaftList<Note> Agreed() => Assert.Single(_cluster.Nodes.Select(node => NotesAt(node)).Distinct());

    private void RestartAll(int downSeconds)
    {
        foreach (var node in _cluster.Nodes)
            _cluster.Crash(node);
        _cluster.Pass(downSeconds);
        foreach (var node in _cluster.Nodes)
            _cluster.Restart(node);
    }
}
