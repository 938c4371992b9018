using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Groups;
using Raft.Specs.Pure.Typed;
using Raft.Testing;
using static Raft.Specs.Pure.Typed.Till;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>A release changes the effects or timers of an old command, and has no new Version for it.</summary>
public sealed class ChangedEffectSpecs
{
    // With it the start of a node neither waits for a replay in the background, nor hides the replay's log lines.
    private const string Reports = "raft.replay.on-change = report";

    private static readonly Buy Large = new("ana".PadRight(700));

    private readonly List<string> _calls = [];
    private bool _isOpen = true;

    [Theory]
    [InlineData("c")]
    [InlineData("")]
    public void A_replay_by_a_release_with_one_more_effect_runs_nothing_again(string before)
    {
        using var cluster = Start(_ => new Till(before, Run), Reports);
        Send(cluster, new Buy("ana"));
        cluster.Pass(1);

        foreach (var node in cluster.Nodes)
            cluster.Restart(node, one => one.Start("till", () => new Till($"m{before}", Run)));
        cluster.Pass(20);

        Assert.Equal(before.Length, _calls.Count);
        Assert.Contains(cluster.Log, line => line.Contains("Only the leader's effects run"));
        Assert.All(cluster.Nodes, node => Assert.Null(node.Group().Link.Divergence));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(3, false)]
    public void Entries_from_before_the_log_recorded_effects_are_not_replayed_by_a_later_release(int nodes, bool isUsed)
    {
        using var cluster = new RaftTestCluster(StartOld, nodes);
        Send(cluster, new Buy("ana"));
        foreach (var upgraded in cluster.Nodes)
            cluster.Restart(upgraded, node => node.Start("till", () => new Till("", Run)));
        if (isUsed)
            Send(cluster, new Buy("bob"));
        cluster.Pass(10);

        // A new member would get these.
        var kept = cluster.Wait(cluster.Nodes[0].Group().Client.ReadLog(1, 100, DiaryCluster.Limit)).Entries;
        Assert.DoesNotContain(kept, entry => entry.Payload.Span.IndexOf("ana"u8) >= 0);
        foreach (var upgraded in cluster.Nodes)
            cluster.Restart(upgraded, node => node.Start("till", () => new Till("m", Run)));
        cluster.Pass(20);

        Assert.Empty(_calls);
    }

    [Fact]
    public void A_node_reports_unrecorded_effects_until_its_snapshot_is_complete()
    {
        using var cluster = new RaftTestCluster(StartOld, 1, hocon: Reports);
        Send(cluster, new Buy("ana"));
        var only = cluster.Nodes[0];
        only.BackgroundDelay = TimeSpan.FromSeconds(20);
        cluster.Restart(only, node => node.Start("till", () => new Till("", Run)));

        cluster.WaitForLeader();
        cluster.Pass(3);
        Assert.Equal((FeatureLevel.KnownLibrary, true), (LibraryLevelOf(cluster), IsReported()));
        cluster.Pass(90);
        Assert.False(IsReported());

        bool IsReported() => cluster.Wait(only.Group().Client.Status(DiaryCluster.Limit)).Symptoms
            .Any(one => one.Code == ProblemCode.EffectsUnrecorded);
    }

    [Fact]
    public void The_snapshot_of_a_new_group_is_not_reported()
    {
        using var cluster = Start(_ => new Till("", Run));
        cluster.Pass(3);
        var follower = cluster.Follower();
        cluster.Snapshot(follower);

        cluster.Restart(follower, node => node.Start("till", () => new Till("", Run)));
        cluster.Pass(10);

        var status = cluster.Wait(follower.Group().Client.Status(DiaryCluster.Limit));
        Assert.DoesNotContain(status.Symptoms, one => one.Code == ProblemCode.EffectsUnrecorded);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void An_upgraded_member_reports_unrecorded_effects_without_a_gap(int last)
    {
        using var cluster = new RaftTestCluster(StartOld, hocon: Reports);
        Send(cluster, new Buy("ana"));
        var order = cluster.Nodes.OrderBy(node => node == cluster.Nodes[last]).ToList();
        foreach (var upgraded in order)
        {
            cluster.Pass(3);
            upgraded.BackgroundDelay = TimeSpan.FromSeconds(20);
            cluster.Restart(upgraded, node => node.Start("till", () => new Till("", Run)));
        }

        for (var step = 0; step < 50; step++)
        {
            cluster.Pass(0.1);
            var status = cluster.Wait(order[0].Group().Client.Status(DiaryCluster.Limit));
            Assert.Contains(status.Symptoms, one => one.Code == ProblemCode.EffectsUnrecorded);
        }
    }

    [Theory]
    [InlineData("was removed")]
    [InlineData("has a damaged image")]
    public void A_member_that_would_replay_unrecorded_entries_gets_the_state_of_the_leader(string past)
    {
        using var cluster = new RaftTestCluster(StartOld);
        Send(cluster, new Buy("ana"));
        var (late, isRemoved) = (cluster.Nodes[2], past == "was removed");
        var (member, others) = (Ward.MemberOf(late), cluster.Nodes[0]);
        late.ImagesOf("till").SmallBytes = 1;
        foreach (var upgraded in cluster.Nodes.Take(isRemoved ? 2 : 3))
            cluster.Restart(upgraded, node => node.Start("till", () => new Till("", Run)));
        cluster.Pass(5);
        if (isRemoved)
            cluster.Wait(cluster.Start(() => others.Group().Client.Members.Remove(member.Node, DiaryCluster.Limit)));
        cluster.Pass(5);

        cluster.Crash(late);
        late.ImagesOf("till").Damage();
        cluster.Restart(late, node => node.Start("till", () => new Till("m", Run)));
        cluster.Wait(cluster.Start(() => others.Group().Client.Members.AddVoter(member, DiaryCluster.Limit)));

        AssertNoEffectUnder(cluster, late);
    }

    [Fact]
    public void A_voter_that_has_never_started_does_not_keep_effects_unrecorded()
    {
        using var cluster = Start(_ => new Till("", Run));
        cluster.Crash(cluster.Nodes[2]);
        Send(cluster, new Buy("ana"));
        cluster.Pass(5);

        cluster.Restart(cluster.Nodes[2], node => node.Start("till", () => new Till("m", Run)));

        AssertNoEffectUnder(cluster, cluster.Nodes[2]);
    }

    [Fact]
    public void A_node_that_cannot_reproduce_large_effects_runs_none_and_raises_the_alarm_until_they_have_ended()
    {
        using var cluster = Start(_ => new Till("c", Run), "raft { max-command-size = 1KiB, on-divergence = report }");
        _isOpen = false;
        Send(cluster, Large);
        foreach (var node in cluster.Nodes)
            cluster.Restart(node, one => one.Start("till", () => new Till("mc", Run)));
        _isOpen = true;
        cluster.Pass(10);

        Assert.Empty(_calls);
        Assert.All(cluster.Nodes, node => Assert.NotNull(node.Group().Link.Divergence));
        Assert.Contains(cluster.Log, line => line.Contains("this node does not know it"));
        var sound = cluster.Follower();
        Assert.IsType<CommandAnswer.Refused>(cluster.Wait(sound.Group().Client.TakeSnapshot(DiaryCluster.Limit)));
        cluster.Restart(sound, one => one.Start("till", () => new Till("c", Run)));
        cluster.Pass(1);
        cluster.Wait(sound.Group().Client.TransferLeadership(sound.Group().Settings.Node, DiaryCluster.Limit));
        cluster.Pass(20);

        Assert.Matches(@"^c ana till-\d+-1$", Assert.Single(_calls));
        Assert.All(cluster.Nodes, node => Assert.Null(node.Group().Link.Divergence));
    }

    [Theory]
    [InlineData("a", 2, false)]
    [InlineData("b", 1, true)]
    public void The_nodes_compare_the_commands_of_their_timers_but_not_the_delays(string text, int hours, bool differs)
    {
        using var cluster = Start(node => new Till("", timer: node.Name == "node-2" ? (text, hours) : ("a", 1)));

        Send(cluster, new Buy("ana"));
        cluster.Pass(15);

        Assert.All(cluster.Nodes, node => Assert.Equal(differs, node.Group().Link.Divergence is not null));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_machine_with_its_own_hash_compares_the_names_of_its_timers_also_after_a_snapshot(bool lacksOne)
    {
        using var cluster = Start(node => new Hashed(lacksOne && node.Name == "node-2" ? null : ("a", 1)));
        Send(cluster, new Buy("ana"));
        cluster.Pass(1);

        var node = cluster.Follower();
        cluster.Snapshot(node);
        cluster.Restart(node);
        cluster.Pass(15);

        Assert.Equal(lacksOne, cluster.Log.Any(line => line.Contains("diverged")));
    }

    [Theory]
    [InlineData("mc", "a", 1, "but its leader emitted")]
    [InlineData("c", "b", 1, "version has the timer 'ana' for buy")]
    [InlineData("c", "a", 2, null)]
    public void The_simulation_of_an_upgrade_finds_other_effects_and_timers_but_allows_another_delay(
        string emits, string text, int hours, string? fault)
    {
        var found = Record.Exception(() => RaftSimulation.Upgrade(
            () => new Till("c", timer: ("a", 1)), _ => new Buy("ana"),
            () => new Till(emits, timer: (text, hours)), _ => new Buy("ana"), seeds: 1));

        Assert.Matches(fault ?? "^$", found?.Message ?? "");
    }

    private static RaftTestCluster Start(Func<TestNode, IStateMachine> machine, string hocon = "") =>
        new(node => node.Start("till", () => machine(node)), hocon: hocon);

    private static void Send(RaftTestCluster cluster, Buy buy)
    {
        cluster.Pass(2);                        // the leader has heard the level of each member
        cluster.Wait(cluster.WaitForLeader().Group().Client.For<Till>().Send(buy));
    }

    private static int LibraryLevelOf(RaftTestCluster cluster) =>
        cluster.Wait(cluster.WaitForLeader().Group().Client.Status(DiaryCluster.Limit)).Configuration.LibraryLevel;

    private void StartOld(TestNode node) => RaftGroups.Get(node.System).Start(
        "till", RaftSettings.Create(node.System.Settings.Config.GetConfig("raft")) with { LibraryLevel = 1 },
        () => new Till("", Run));

    private void AssertNoEffectUnder(RaftTestCluster cluster, TestNode leader)
    {
        cluster.Pass(10);
        cluster.Wait(leader.Group().Client.TransferLeadership(leader.Group().Settings.Node, DiaryCluster.Limit));
        cluster.Pass(20);

        Assert.True(leader == cluster.WaitForLeader(), string.Join('\n', cluster.Log));
        Assert.Empty(_calls);
    }

    private void Run(string call) => _calls.Add(_isOpen ? call : throw new IOException("closed"));

    private sealed class Hashed((string, int)? timer) : Till("", timer: timer), IHashedState
    {
        public ulong StateHash => (ulong)State;
    }
}
