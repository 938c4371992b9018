using Raft.Actors.Consensus;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Groups.Shards.Placement.SetSketch;

namespace Raft.Specs.Pure.Groups.Shards.Placement;

/// <summary>The decisions of one host, and of its empty nodes, that the simulation's seeds rarely reach.</summary>
public sealed class PlacementHostSpecs
{
    private static readonly PlacementStored ToldAlone = new('d', [], []) { IsAlone = true };

    private static readonly OwnReplica Restored = new(NodeStage.Waiting, MembersOf("d").In(1).From(new(0, 99), 0), 9);

    private int _seconds;

    [Fact]
    public void An_empty_node_never_votes_and_follows_only_the_leader_that_has_reported_it()
    {
        var location = ShardLocation.Unknown with { Entry = new(0, 0, History, MembersOf("abc")) { Term = 5 } };
        var heartbeat = From(new AppendEntries(5, 0, 0, [], 0, 1, 1));

        Assert.True(location.Invites(Id('c'), heartbeat));
        Assert.False(location.Invites(Id('d'), heartbeat));
        Assert.False(location.Invites(Id('c'), From(new RequestVote(6, 9, 5))));
        Assert.False(location.Invites(Id('c'), From(new AppendEntries(4, 0, 0, [], 0, 1, 1))));
        Assert.False(location.Invites(Id('c'), heartbeat with { History = new(History + 1, 1, 0) }));
        Assert.False(location.Invites(Id('c'), heartbeat with { Epoch = 1 }));
        Assert.False(ShardLocation.Unknown.Invites(Id('c'), heartbeat));

        static Received From(PeerMessage message) => new(Id('a'), message) { History = new(History, 1, 0), Epoch = 0 };
    }

    [Fact]
    public void A_host_that_is_no_member_holds_a_new_level_back_until_it_has_the_release()
    {
        var (level, ledger) = (new FeatureLevel(Machine: 2, Library: 0), new Ledger());
        ledger.Apply(new NodeBootstrapped("c", Id('a'), 1, MembersOf("a")));
        var other = new HostEntry(Id('d'), "d:1");
        var levels =
            new FeatureLevels(Id('a'), ledger, level)
            {
                Location = () => ShardLocation.Unknown with { Hosts = [other] },
            };
        Assert.Equal([other.Node], levels.Behind(level));

        other = other with { Levels = level };

        Assert.Empty(levels.Behind(level));
    }

    [Fact]
    public void An_old_leader_does_not_name_an_upgraded_host_that_is_no_member()
    {
        var (level, ledger) = (new FeatureLevel(Machine: 2, Library: 0), new Ledger());
        ledger.Apply(new NodeBootstrapped("c", Id('a'), 1, MembersOf("a")));
        var location =
            ShardLocation.Unknown with { Hosts = [new(Id('d'), "d:1") { Levels = level, Classes = [1, 2] }] };
        var levels = new FeatureLevels(Id('a'), ledger, new(Machine: 1, Library: 0)) { Location = () => location };

        var (_, behind) = Assert.IsType<CommandAnswer.NeedsUpgrade>(levels.Refuse(level, isNewLeader: false));

        Assert.Equal([Id('a')], behind);
    }

    [Theory]
    [InlineData("abd")]
    [InlineData("abe")]
    public void An_empty_host_is_ready_when_the_lost_replica_is_rebuilt_and_then_stays_ready(string voters)
    {
        var (set, host) = Start(new SetSketch("abcde", voters, "abc"), 'd');
        var empty = new OwnReplica(NodeStage.Running, ClusterConfiguration.Empty);
        Assert.All(Rounds(30, set, host, empty), round => Assert.Equal([0], NotRebuilt(round)));

        Assert.Equal([0], After("ab"));
        Assert.Empty(After("abc"));
        Assert.Empty(After("abe"));

        IReadOnlyList<int> After(string next)
        {
            var later = new SetSketch("abcde", next, "abc");
            later.Entries[0] = later.Entries[0] with { Index = _seconds };
            return NotRebuilt(Rounds(1, later, host, empty)[0]);
        }
    }

    [Fact]
    public void An_empty_host_also_waits_during_the_move_to_placement()
    {
        var (set, host) = Start(new SetSketch("abcd", "abd"), 'd');
        foreach (var other in "abc")
            set.Report(other, report => report with { IsSetPlaced = false });

        var round = Rounds(20, set, host, new(NodeStage.Running, ClusterConfiguration.Empty), cluster: "e:1")[^1];

        Assert.Equal([0], NotRebuilt(round));
    }

    [Fact]
    public void A_host_that_has_started_empty_still_waits_after_a_crash_with_its_first_replicas()
    {
        var (set, host) = Start(new SetSketch("abcde", "ade"), 'd');
        var stored = Rounds(1, set, host, new(NodeStage.Running, ClusterConfiguration.Empty))[0].Unsaved;
        var withData = new OwnReplica(NodeStage.Running, MembersOf("ade"), 9, History);

        host = new(set.SettingsOf('d'), stored, 1, TimeSpan.Zero);

        Assert.Equal([0], NotRebuilt(Rounds(1, set, host, withData)[0]));
        var rebuilt = new SetSketch("abcde", "abc");
        rebuilt.Entries[0] = rebuilt.Entries[0] with { Index = 5 };
        Assert.False(Rounds(1, rebuilt, host, withData)[0].Unsaved!.AwaitsRebuild);
    }

    [Fact]
    public void A_host_with_data_waits_only_for_the_shards_that_it_lacks()
    {
        var set = new SetSketch("abcd", "bad", "bac", "bcd").Host('d', host => host with { Report = null })
            .Report('a', report => report with { Replicas = [Replica(0)] });
        var empty = new OwnReplica(NodeStage.Running, ClusterConfiguration.Empty);
        OwnReplica[] own = [new(NodeStage.Running, MembersOf("bad"), 9, History), empty, empty];

        Assert.Equal([1], new StartGate(3).Awaited(set.View, new(own, [], default, null, 0, 0)));
    }

    [Fact]
    public void A_host_with_an_earlier_folder_waits_until_its_replica_counts_again()
    {
        const ReplicaTraits Follows = ReplicaTraits.HasData | ReplicaTraits.HasLeader;
        var gate = new StartGate(1);
        var own = new HostFacts([new(NodeStage.Running, MembersOf("bac"), 9, History)], [], default, null, 0, 0);

        Assert.Empty(With(ReplicaTraits.HasData));              // without a leader, its node is not ready either
        Assert.Equal([0], With(Follows | ReplicaTraits.OtherDisk));
        Assert.Empty(With(Follows));

        List<int> With(ReplicaTraits traits) =>
            gate.Awaited(new SetSketch("abc", "bac").Replicas('a', one => one with { Traits = traits }).View, own);
    }

    [Fact]
    public void A_host_whose_replicas_have_all_been_replaced_waits_like_an_empty_one()
    {
        var own = new HostFacts([new(NodeStage.Running, MembersOf("bac"), 9, History)], [], default, null, 0, 0);
        var set = new SetSketch("abcd", "bcd").Remove('a');
        Assert.Empty(new StartGate(1).Awaited(set.View, own));

        set.Remove('d').Host('d', host => host with { Report = null });

        Assert.Equal([0], new StartGate(1).Awaited(set.View, own));
        Assert.Contains("a stays removed until raft add", Assert.Single(PlacementPlan.Of(set.View).Waits).Reason);
    }

    [Fact]
    public void A_host_that_returns_during_its_replacement_waits_for_the_shards_that_have_moved()
    {
        var set = new SetSketch("abcd", "bca", "bcd").Host('d', host => host with { Report = null });
        var earlier = new OwnReplica(NodeStage.Running, MembersOf("bca"), 9, History);

        Assert.Equal([1], new StartGate(2).Awaited(set.View, new([earlier, earlier], [], default, null, 0, 0)));
    }

    [Fact]
    public void A_replica_that_has_moved_is_released_after_a_while_and_only_when_that_is_stored()
    {
        var (set, host) = Start(new SetSketch("abcd", "abc"), 'd');
        var leftOver = new OwnReplica(NodeStage.Running, MembersOf("abd"), LastIndex: 9, History);

        var unsaved = Rounds(30, set, host, leftOver);
        Assert.All(unsaved, round => Assert.Empty(round.Released));

        host.Saved(unsaved[^1].Unsaved!);
        Assert.Equal([0], Rounds(1, set, host, leftOver)[0].Released);

        set.Replicas('b', replica => replica with { Traits = replica.Traits | ReplicaTraits.Unverified });
        Assert.All(Rounds(30, set, host, leftOver), round => Assert.Empty(round.Released));

        set.Replicas('b', _ => Replica(0));
        Assert.Equal(10, Rounds(30, set, host, leftOver).FindIndex(round => round.Released.Count > 0));
    }

    [Fact]
    public void Nothing_moves_or_is_stored_until_every_host_has_the_same_setting()
    {
        var sketch = new SetSketch("abcd", "abc", "abc", "abc");
        foreach (var other in "abc")
            sketch.Report(other, report => report with { IsSetPlaced = false });
        var (set, host) = Start(sketch, 'd');
        var empty = new OwnReplica(NodeStage.Running, ClusterConfiguration.Empty);

        var beside = Rounds(20, set, host, empty, cluster: "e:1")[^1];
        Assert.StartsWith("Waits, because e:1 does not report. Restart it with raft.autopilot.", beside.Summary);
        Assert.Empty(beside.Plan.Steps);
        Assert.Null(beside.Unsaved);

        var alone = Rounds(1, set, host, empty)[0];
        Assert.NotEmpty(alone.Plan.Steps);
        Assert.NotNull(alone.Unsaved);

        set.Host('b', one => one with { Entry = one.Entry with { Replicas = 5, Version = 2 } });
        var mixed = Rounds(1, set, host, empty)[0];
        Assert.Contains("replicas is 5 on b, and 3 on d", mixed.Summary);
        Assert.Empty(mixed.Plan.Steps);

        Assert.Contains("Give all hosts the same", host.SetRemoved(mixed.View, Id('b'), isRemoved: true));
        Assert.Equal(mixed.Summary, Rounds(1, set.Remove('b'), host, empty)[0].Summary);
    }

    [Fact]
    public void A_member_that_runs_without_the_setting_holds_placement_back_for_good()
    {
        var sketch = new SetSketch("abcd", "abce");
        foreach (var other in "abc")
            sketch.Report(other, report => report with { IsSetPlaced = false });
        var (set, host) = Start(sketch, 'd');

        var late = Rounds(700, set, host, new(NodeStage.Running, ClusterConfiguration.Empty), cluster: "e:1")[^1];

        Assert.StartsWith("Waits, because e does not report", late.Summary);
        Assert.Contains("e runs, but does not report", host.SetRemoved(late.View, Id('e'), isRemoved: true));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_host_takes_itself_back_only_if_a_recovery_has_given_it_up(bool mayReturn, bool staysRemoved)
    {
        var (set, host) = Start(new SetSketch("abcd", "abc"), 'd');
        var empty = new OwnReplica(NodeStage.Running, ClusterConfiguration.Empty);
        set.Host('d', one => one with { Entry = SetRecord.Removed(one.Entry, isRemoved: true, mayReturn) });

        Assert.Equal(staysRemoved, Rounds(3, set, host, empty)[^1].View.Self.IsRemoved);
    }

    [Fact]
    public void A_restored_replica_takes_no_role_beside_its_shard_or_a_rival()
    {
        var (set, host) = Start(new SetSketch("abcd", "abc"), 'd');
        Assert.All(Rounds(30, set, host, Restored), round => Assert.Empty(round.Admitted));

        foreach (var other in "abc")
            set.Report(other, report => report with { Replicas = [] });
        set.Report('a', report => report with { Replicas = [Restored.Report(0, _ => false) with { Epoch = 2 }] });
        Assert.Empty(Rounds(1, set, host, Restored)[0].Admitted);

        set.Report('a', report => report with { Replicas = [] });
        Assert.Equal([0], Rounds(1, set, host, Restored)[0].Admitted);
    }

    [Theory]
    [InlineData(true, true, 1, true)]
    [InlineData(false, true, 1, false)]
    [InlineData(true, false, 1, false)]
    [InlineData(true, true, 0, false)]
    [InlineData(true, true, 2, false)]
    public void A_drill_was_told_to_run_alone_is_on_hold_and_has_its_cluster_to_itself(
        bool wasTold, bool isOnHold, int members, bool starts)
    {
        var host = new PlacementHost(
            new SetSketch("d", "d").SettingsOf('d'), wasTold ? ToldAlone : null, 1, TimeSpan.Zero);
        string[] cluster = ["d:1", "a:1"];

        var round = LateRound(host, isOnHold, cluster[..members]);

        Assert.Equal((starts, starts), (round.View.IsDrill, round.Admitted.Count == 1));
    }

    [Fact]
    public void A_host_that_has_heard_its_set_is_no_drill_any_more()
    {
        var set = new SetSketch("abcd", "abc");
        var host = new PlacementHost(set.SettingsOf('d'), ToldAlone, 1, TimeSpan.Zero);
        host.Hear(set.ReportOf('a', 1), TimeSpan.Zero);

        var round = LateRound(host, isOnHold: true, "d:1");

        Assert.Empty(round.Admitted);
        Assert.False(round.Unsaved!.IsAlone);
    }

    [Fact]
    public void An_only_replica_that_was_restored_alone_waits_until_its_host_has_joined()
    {
        var settings = new SetSketch("d", "d").SettingsOf('d');
        settings = settings with { Self = settings.Self with { Replicas = 1 } };

        Assert.Empty(LateRound(new(settings, ToldAlone, 1, TimeSpan.Zero), isOnHold: false).Admitted);
    }

    [Fact]
    public void A_starting_host_waits_for_silent_ones_that_may_have_replaced_its_history()
    {
        var set = new SetSketch("abcd", "abd");
        var host = new PlacementHost(set.SettingsOf('d'), new('d', [.. set.Hosts], set.Entries), 1, TimeSpan.Zero);
        var own = new HostFacts([new(NodeStage.Waiting, MembersOf("abd"), 9, History)], [], default, null, 0, 0);

        Assert.Empty(host.Round(own, TimeSpan.FromSeconds(9)).Admitted);
        Assert.Equal([0], host.Round(own, TimeSpan.FromSeconds(10)).Admitted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_silent_host_is_dead_after_a_while_unless_its_release_was_refused(bool isRefused)
    {
        var (set, host) = Start(new SetSketch("abcde", "abe"), 'd');
        set.Host('e', one => one with { Entry = one.Entry with { IsRefused = isRefused } });

        var late = Rounds(700, set, host, new(NodeStage.Running, ClusterConfiguration.Empty))[^1];

        Assert.Equal(!isRefused, late.View[Id('e')].IsDead);
    }

    [Fact]
    public void The_record_is_the_same_in_whatever_order_it_is_heard()
    {
        var set = new SetSketch("abc", "abc");
        var (shard, b) = (set.Entries[0], set.Hosts.ElementAt(1));
        object[] news =
        [
            shard, shard with { Index = 4 }, shard with { Term = 2, Index = 3 }, shard with { Rank = 1 },
            shard with { History = 8, Rank = 5, Index = 1 }, shard with { History = 8, Rank = 5, Index = 2 },
            b, b with { Version = 2, Zone = "moved" }, SetRecord.Removed(b, true),
        ];

        foreach (var random in Enumerable.Range(1, 200).Select(seed => new Random(seed)))
        {
            var record = new SetRecord(set.SettingsOf('a'), null, 1);
            random.Shuffle(news);
            foreach (var one in news)
            {
                if (one is ShardEntry entry)
                    record.Merge(entry);
                else
                    record.Merge((HostEntry)one, isSender: false, _ => true);
            }

            Assert.Equal(shard with { History = 8, Rank = 5, Index = 2 }, record[0]);
            Assert.Equal(SetRecord.Removed(b with { Version = 2, Zone = "moved" }, true), Assert.Single(record.Hosts));
        }
    }

    [Fact]
    public void A_host_with_a_new_folder_outbids_its_old_description_while_anyone_has_that()
    {
        var set = new SetSketch("abc", "abc");
        var (old, record) = (set.Hosts.First(), new SetRecord(set.SettingsOf('a'), null, random: 1));
        record.Describe(old);
        var present = Assert.Single(record.Hosts);

        record.Merge(old, isSender: false, _ => true);
        record.Merge(present, isSender: false, _ => true);
        record.Describe(old);

        Assert.Equal(present with { Version = 2 }, Assert.Single(record.Hosts));
    }

    private static (SetSketch, PlacementHost) Start(SetSketch set, char self) =>
        (set, new PlacementHost(set.SettingsOf(self), null, self, TimeSpan.Zero));

    private static List<int> NotRebuilt(PlacementRound round) =>
    [
        .. round.Symptoms.Index().Where(shard => shard.Item.Any(one => one.Code == ProblemCode.AwaitsRebuild))
            .Select(shard => shard.Index),
    ];

    private static PlacementRound LateRound(PlacementHost host, bool isOnHold, params string[] cluster) => host.Round(
        new([Restored with { Members = Restored.Members.WithHold(isOnHold) }], cluster, default, null, 0, 0),
        TimeSpan.FromHours(1));

    /// <summary>Lets the host hear a, b and c, and decide, once in each second.</summary>
    private List<PlacementRound> Rounds(
        int count, SetSketch set, PlacementHost host, OwnReplica each, params string[] cluster) =>
    [
        .. Enumerable.Range(0, count).Select(_ =>
        {
            var now = TimeSpan.FromSeconds(++_seconds);
            foreach (var other in "abc")
                host.Hear(set.ReportOf(other, _seconds), now);
            return host.Round(new([.. set.Entries.Select(_ => each)], cluster, default, null, 1 << 20, 1 << 20), now);
        }),
    ];
}
