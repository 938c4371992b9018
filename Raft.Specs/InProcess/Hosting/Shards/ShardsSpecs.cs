using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Hosting.Shards;

/// <summary>Several groups that share the keys.</summary>
public sealed class ShardsSpecs
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("", 16, 0)]
    [InlineData("ana", 16, 4)]
    [InlineData("größe", 16, 7)]
    [InlineData("ana", 7, 1)]
    public void The_group_of_a_key_never_changes(string key, int shards, int expected) =>
        Assert.Equal(expected, ShardedClient.ShardOf(key, shards));

    [Fact]
    public void Keys_are_distributed_evenly()
    {
        var counts = Enumerable.Range(0, 16_000).CountBy(i => ShardedClient.ShardOf($"order-{i}", 16)).ToList();

        Assert.Equal(16, counts.Count);
        Assert.All(counts, count => Assert.InRange(count.Value, 800, 1200));
    }

    [Fact]
    public void Each_group_prefers_another_leader_unless_the_members_have_priorities()
    {
        var equal = ClusterConfiguration.Of(Members(1, 1, 1));
        var unequal = ClusterConfiguration.Of(Members(1, 2, 1));

        Assert.Equal([2, 1, 1], PrioritiesOf(equal.PreferLeader(0)));
        Assert.Equal([1, 2, 1], PrioritiesOf(equal.PreferLeader(4)));
        Assert.Same(unequal, unequal.PreferLeader(0));
        Assert.Same(ClusterConfiguration.Empty, ClusterConfiguration.Empty.PreferLeader(0));
    }

    [Fact]
    public async Task Each_key_is_in_one_group()
    {
        await using var hosts = new GroupHosts();
        var settings = RaftSettings.Create(hosts.Systems[0].Settings.Config.GetConfig("raft"));
        var groups = hosts[0].StartShards("orders", 3, settings, () => new KeyValueMachine());
        var client = new ShardedClient([.. groups.Select(group => group.Client)]);

        string[] keys = ["ana", "bob", "eve", "joe"];
        foreach (var key in keys)
            Assert.IsType<KeyValueReply.Written>(
                await new KeyValueStore(client.For(key)).Put(key, new byte[] { 1 }, null, null, MaxWait));

        Assert.Equal(["orders-1", "orders-2", "orders-3"], groups.Select(group => group.Name));
        foreach (var key in keys)
        {
            var found = await Task.WhenAll(client.Shards.Select(async shard =>
                await new KeyValueStore(shard).Get(key, new Freshness(ReadConsistency.Linearizable), MaxWait)));
            Assert.Single(found, answer => answer is KeyValueReply.Found);
        }
    }

    private static IEnumerable<Member> Members(params int[] priorities) =>
        priorities.Select((priority, i) => new Member(new NodeId($"n{i + 1}"), $"host{i + 1}:1", priority));

    private static IEnumerable<int> PrioritiesOf(ClusterConfiguration configuration) =>
        configuration.Members.Values.Select(member => member.Priority);
}
