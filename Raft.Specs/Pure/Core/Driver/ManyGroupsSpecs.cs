using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Groups.Autopilot;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The rules for the number of shards, for their leaders, and for the deletion of a replica.</summary>
public sealed class ManyGroupsSpecs
{
    private static readonly RemovalProof Removed = new(new NodeId("gone"), "history", 0);

    private static NodeStatus Witness => Leader(1, 1, 1) with
    {
        History = "history",
        CommitIndex = 10,
        LastIndex = 12,
        AreMembersCommitted = true,
    };

    /// <summary>A character for each shard: no data, empty, used, deleted.</summary>
    [Theory]
    [InlineData(null, "-----", 4, 4)]
    [InlineData(5, "eeeee-", 4, 4)]
    [InlineData(4, "-u---", 5, 4)]
    [InlineData(2, "dd-", 3, 2)]
    [InlineData(2, "uuu-", 3, 3)]
    [InlineData(null, "uue---", 5, 3)]
    [InlineData(null, "uue-", 2, 3)]
    [InlineData(null, "uud-", 2, 2)]
    [InlineData(null, "uud-", 3, 3)]
    [InlineData(null, "-u---", 4, 4)]
    public void A_disk_demands_the_number_of_its_data(int? stored, string shards, int wanted, int expected) =>
        Assert.Equal(expected, new ShardPlace("p", 0, wanted).CountOn(
            stored, [.. shards.Select(data => (ReplicaData)"-eud".IndexOf(data))]));

    [Fact]
    public void Only_recent_committed_members_of_its_own_history_release_a_replica()
    {
        Assert.Null(Removed.Objection(10, Witness));
        Assert.Null(Removed.Objection(10, Witness with { AreMembersCommitted = false, LastIndex = 10 }));

        Assert.Contains("still a member", (Removed with { Node = new NodeId("n2") }).Objection(10, Witness));
        Assert.Contains("Try again", Removed.Objection(11, Witness));
        Assert.Contains("Try again", Removed.Objection(10, Witness with { AreMembersCommitted = false }));
        Assert.Contains("another group", Removed.Objection(10, Witness with { History = "other" }));
        Assert.Contains("another group", (Removed with { History = null, Epoch = 5 }).Objection(10, Witness));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void Autopilot_prefers_the_voter_of_a_shard_also_after_the_voters_have_changed(int shard)
    {
        var cluster = new AutopilotSimulation(
            1, new AutopilotSettings { Founder = new AutopilotProcess(1, "").Address, Shard = shard });
        foreach (var voters in (int[])[3, 5])
        {
            while (cluster.All.Count < voters)
                cluster.Start();
            cluster.Run(TimeSpan.FromMinutes(2));

            Assert.Equal(
                cluster.All[shard % voters].Name,
                Assert.Single(cluster.Group!.Members.Members.Values, member => member.Priority > 1).Node);
        }
    }

    [Theory]
    [InlineData(2, 1, 1)]
    [InlineData(1, 3, 1)]
    [InlineData(0, 1, 1)]
    [InlineData(1, 2, 2)]
    public void Autopilot_keeps_the_right_priorities_and_those_of_an_operator(int first, int second, int third) =>
        Assert.Null(PreferredLeader.Change(Leader(first, second, third).Configuration, new NodeId("n1")));

    private static NodeStatus Leader(params int[] priorities) =>
        AutopilotGroup.WithoutGroup(new AutopilotProcess(1, "")) with
        {
            Configuration = ClusterConfiguration.Of(
                priorities.Select((priority, i) => new Member(new NodeId($"n{i + 1}"), $"h{i}:1", priority))),
        };
}
