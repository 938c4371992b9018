using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Planner;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>The time of day, GUIDs and timers for a UTC time on three nodes, in virtual time.</summary>
public sealed class TimeOfDaySpecs : IDisposable
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(50), Year = TimeSpan.FromDays(365);

    private readonly RaftTestCluster _cluster = Start(seed: 1);

    private NodeStatus Status => _cluster.Wait(_cluster.WaitForLeader().Group().Client.Status(DiaryCluster.Limit));

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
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
    [Trait(SpecRun.Trait, SpecRun.All)]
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
    public void A_leader_whose_clock_is_far_from_the_majority_hands_over_and_a_command_waits_for_that(int years)
    {
        Send(new Dated("before"));
        _cluster.Pass(10);
        var (leader, begun) = (_cluster.WaitForLeader(), _cluster.UtcNow);

        leader.ClockOffset = years * Year;

        Assert.InRange(Send(new Dated("during")).At, begun.AddSeconds(3), begun.AddSeconds(6));
        Assert.Equal((2, true), (Agreed().Count, leader != _cluster.WaitForLeader()));
        Assert.Contains(_cluster.Log, line => line.Contains($"No majority confirms the clock of {leader}"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void A_higher_priority_brings_the_leadership_back_only_when_the_clock_is_right_again(int years)
    {
        _cluster.Pass(5);
        var (first, members) = (_cluster.WaitForLeader(), Status.Configuration);
        var preferred = members.Members.Values
            .Select(one => one with { Priority = $"{one.Node}" == first.Name ? 5 : 1 });
        Assert.IsType<CommandAnswer.Committed>(_cluster.Wait(first.Group().Client.Order(
            new ChangeMembership([.. preferred], [.. members.Voters]), DiaryCluster.Limit)));
        Send(new Remind("soon", _cluster.UtcNow.AddSeconds(20)));
        Send(new Remind("next month", _cluster.UtcNow.AddMonths(1)));
        var term = Status.Term;

        first.ClockOffset = years * Year;
        _cluster.Pass(60);
        Assert.Equal(("soon", term + 1), (Assert.Single(Agreed()).Text, Status.Term));
        first.ClockOffset = default;
        _cluster.Pass(10);

        Assert.Equal(first, _cluster.WaitForLeader());
    }

    [Fact]
    public void If_all_clocks_differ_the_leader_stays_timers_start_and_a_command_that_reads_the_time_is_not_committed()
    {
        Send(new Dated("before"));
        var term = Status.Term;
        (_cluster.Nodes[0].ClockOffset, _cluster.Nodes[1].ClockOffset) = (Year, -Year);
        _cluster.Pass(5);

        Send(new Remind("due", _cluster.UtcNow.AddDays(-1)));
        var waited = _cluster.Wait(ClientAt(_cluster.Follower()).TrySend(new Dated("during")));

        Assert.Contains("no time of day", Assert.IsType<CommandAnswer.NotCommitted>(waited.Outcome).Reason);
        Assert.Equal((term, 1), (Status.Term, Agreed().Count));
    }

    [Fact]
    public void After_all_clocks_were_ahead_timers_follow_the_agreed_time_and_an_operator_brings_the_time_back()
    {
        _cluster.Pass(5);
        var term = Status.Term;
        SetClocks(Year);
        var ahead = Send(new Dated("ahead")).At;
        SetClocks(default);
        Send(new Remind("tomorrow", _cluster.UtcNow.AddDays(1)));
        Send(new Remind("soon", _cluster.UtcNow.AddSeconds(5)));
        _cluster.Pass(10);

        Assert.Equal([("ahead", ahead), ("soon", ahead)], Agreed().Select(note => (note.Text, note.At)));
        Assert.Contains("raft clock", Assert.Single(_cluster.Log));
        var back = _cluster.Wait(ClientAt(_cluster.Follower()).ResetUtcNow());
        Assert.InRange(back, Year - TimeSpan.FromMinutes(1), Year);
        Assert.InRange(Send(new Dated("after")).At, _cluster.UtcNow - Moment, _cluster.UtcNow);
        Assert.Equal(term, Status.Term);

        void SetClocks(TimeSpan offset)
        {
            foreach (var node in _cluster.Nodes)
                node.ClockOffset = offset;
            _cluster.Pass(5);
        }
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
    public void A_reply_that_seems_late_does_not_count_but_clocks_that_stay_behind_do()
    {
        var leader = _cluster.WaitForLeader();
        Send(new Dated("first"));
        foreach (var follower in _cluster.Nodes.Where(node => node != leader))
            follower.ClockOffset = TimeSpan.FromSeconds(-30);

        var times = new[] { Send(new Dated("a")).At, Send(new Dated("b")).At };
        _cluster.Pass(8);

        Assert.True(times[0] < times[1]);
        Assert.Equal((times[1], true), (Send(new Dated("c")).At, leader != _cluster.WaitForLeader()));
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
