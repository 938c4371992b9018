using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Groups.Shards;

/// <summary>Who takes part in the online restore of a shard, and when it must not begin.</summary>
public sealed class ShardRestorePlanSpecs
{
    private static readonly NodeId A = new("a"), B = new("b"), C = new("c"), D = new("d");

    private static readonly ClusterConfiguration Four = ClusterConfiguration.Create(
        [new(A, "a:1"), new(B, "b:1", Priority: 2, Incarnation: 7), new(C, "c:1"), new(D, "d:1")], [A, B, C]);

    [Fact]
    public void A_restored_shard_keeps_the_roles_and_priorities_of_the_longest_log_but_not_the_disks()
    {
        var reports = Reports();
        reports[A] = new ShardReport("", ClusterConfiguration.Of([new(A, "a:1")]), LastIndex: 3);

        var plan = ShardRestorePlan.Of(A, reports, []);

        Assert.Equal([new(A, "a:1"), new(B, "b:1", Priority: 2), new(C, "c:1")], plan.Voters);
        Assert.Equal([new(D, "d:1")], plan.Learners);
    }

    [Fact]
    public void The_restore_of_a_shard_needs_every_member_but_a_minority_that_is_given_up()
    {
        var reports = Reports();
        reports[C] = ShardReport.Unreached("it does not respond");

        Assert.Equal([A, B], ShardRestorePlan.Of(A, reports, [C]).Voters.Select(member => member.Node));
        Assert.Contains("c cannot take part", Refusal(A));
        Assert.Contains("are a majority", Refusal(A, B, C));
        Assert.Contains("would be no voter", Refusal(D, C));
        Assert.Contains("is not a member", Refusal(A, new NodeId("e")));
        Assert.Contains("d is not gone", Refusal(A, C, D));
        reports[C] = ShardReport.Failed("its disk is full");
        Assert.Contains("c is not gone", Refusal(A, C));
        Assert.Equal("c cannot take part: its disk is full", Refusal(A));

        string Refusal(NodeId self, params NodeId[] without) =>
            Assert.Throws<InvalidDataException>(() => ShardRestorePlan.Of(self, reports, without)).Message;
    }

    [Theory]
    [InlineData("was removed while it was down")]
    [InlineData("was given up by a restore")]
    public void An_outdated_replica_does_not_decide_the_members_of_a_restore(string past)
    {
        var (moved, e) = (ClusterConfiguration.Of(Four.Members[D]), new NodeId("e"));
        var reports = Reports();
        reports[A] = reports[A] with { LastTerm = 2 };
        reports[e] = ShardReport.NoNode;
        reports[D] = past == "was given up by a restore"
            ? new("", moved.From(new PositionBase(3, 1L << 45), 0), LastIndex: 4) { LastTerm = 1 }
            : new("", moved, LastIndex: 4) { LastTerm = 3 };

        Assert.EndsWith("a host that is: d", Refusal(A));
        Assert.StartsWith("a, b, c are a majority of another history", Refusal(D));
        reports[B] = reports[C] = new ShardReport("", moved);
        Assert.Equal(D, Assert.Single(ShardRestorePlan.Of(D, reports, []).Members).Node);
        reports[e] = ShardReport.Unreached("it does not respond");
        Assert.StartsWith("e may have the shard", Refusal(D));

        string Refusal(NodeId self) =>
            Assert.Throws<InvalidDataException>(() => ShardRestorePlan.Of(self, reports, [])).Message;
    }

    [Fact]
    public void A_host_without_the_shard_asks_all_hosts_before_it_takes_the_shard_for_missing()
    {
        var (e, own) = (new NodeId("e"), ClusterConfiguration.Of(new(D, "d:1"), new Member(new("e"), "e:1")));
        var empty = new ShardReport("", own) { Hosts = own };
        Dictionary<NodeId, ShardReport> reports = new() { [e] = empty, [D] = empty with { Hosts = Four } };
        Assert.Equal([D, e, A, B, C], Asked(reports, ClusterConfiguration.Empty));
        Assert.Equal([D, e], Asked(new() { [e] = empty }, backup: Four));
        Assert.Equal([D, e, A, B, C], Asked(new() { [e] = empty, [D] = empty }, backup: Four));

        reports[A] = reports[B] = reports[C] = ShardReport.Unreached("it does not respond");
        Assert.Contains("may have the shard", Refusal());
        reports[B] = new ShardReport("", Four, LastIndex: 9);
        Assert.Contains("Send the backup to a host that is: a, b, c", Refusal());
        reports[A] = reports[B] = reports[C] = empty;
        Assert.Equal([D, e], ShardRestorePlan.Of(e, reports, []).Voters.Select(member => member.Node));

        IEnumerable<NodeId> Asked(Dictionary<NodeId, ShardReport> all, ClusterConfiguration backup) =>
            ShardRestorePlan.HostsIn(e, all, backup).Select(member => member.Node);

        string Refusal() => Assert.Throws<InvalidDataException>(() => ShardRestorePlan.Of(e, reports, [])).Message;
    }

    [Fact]
    public void A_plan_does_not_fit_members_that_have_changed_before_they_stopped()
    {
        var (reports, replaced) = (Reports(), ClusterConfiguration.Create(Four.Members.Values, [A, B, D]));
        var plan = ShardRestorePlan.Of(A, reports, []);

        Assert.True(plan.StillFits(reports.Values, []));
        Assert.False(plan.StillFits([.. reports.Values, new("", replaced, LastIndex: 12)], []));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void A_host_that_only_has_the_name_of_a_member_restores_nothing(long lastIndex)
    {
        var reports = Reports();
        reports[A] = new ShardReport("", ClusterConfiguration.Of(new Member(A, "spare:1")), lastIndex);
        var plan = ShardRestorePlan.Of(A, reports, []);

        plan.CheckAddress(A, reports, address => address == "a:1");
        Assert.Throws<InvalidDataException>(() => plan.CheckAddress(A, reports, address => address == "spare:1"));
    }

    [Fact]
    public void A_drill_with_the_latest_log_and_the_addresses_of_production_restores_nothing()
    {
        var reports = Reports();
        reports[A] = new ShardReport("", Moved(A, "spare:1").From(new PositionBase(3, 1L << 45), 0), LastIndex: 4);
        var plan = ShardRestorePlan.Of(A, reports, []);

        var refusal = Assert.Throws<InvalidDataException>(() => plan.CheckAddress(A, reports, at => at == "spare:1"));

        Assert.StartsWith("b knows a at a:1", refusal.Message);
    }

    [Fact]
    public void A_shard_without_a_leader_is_restored_at_the_addresses_that_the_serving_shards_have()
    {
        var reports = Reports().ToDictionary(one => one.Key, one => one.Value with { Current = Moved(C, "c:2") });

        Assert.Equal("c:2", ShardRestorePlan.HostsIn(A, reports, Four).Single(host => host.Node == C).Address);
        Assert.Equal("c:2", ShardRestorePlan.Of(A, reports, []).Voters.Single(one => one.Node == C).Address);
        ShardRestorePlan.Of(C, reports, []).CheckAddress(C, reports, address => address == "c:2");
    }

    [Fact]
    public void A_shard_counts_as_restored_once_it_has_had_a_leader_whatever_its_members_are_now()
    {
        var backup = new SnapshotHeader(9, 2, 0, Four, 0, 0);
        var restored = ClusterConfiguration.Of(Four.Members[A]).In(ClusterConfiguration.EpochAfter(Four.Epoch, 5));
        var waiting = new ShardReport("", restored, LastIndex: 9) { LastTerm = 2 };
        var led = waiting with { LastIndex = 10, LastTerm = 7 };

        Assert.False(ShardRestorePlan.IsRestoredSince(backup, [led with { Members = Four }]));
        Assert.False(ShardRestorePlan.IsRestoredSince(backup, [waiting]));
        Assert.True(ShardRestorePlan.IsRestoredSince(backup, [waiting, led]));
        Assert.False(ShardRestorePlan.IsRestoredSince(backup with { Configuration = restored }, [waiting, led]));
    }

    [Fact]
    public void A_missing_shard_gets_the_voters_of_a_neighbour_and_its_own_preferred_leader()
    {
        var members = ShardReplica.MembersLike([ClusterConfiguration.Empty, Four], A, 2).Members.Values;

        Assert.Equal([new(A, "a:1"), new(B, "b:1"), new(C, "c:1", Priority: 2)], members);
    }

    private static ClusterConfiguration Moved(NodeId node, string address) =>
        Reconfiguration.Move(Four, ClusterConfiguration.Of(new Member(node, address)));

    private static Dictionary<NodeId, ShardReport> Reports() =>
        Four.Members.Keys.ToDictionary(node => node, _ => new ShardReport("", Four, LastIndex: 9));
}
