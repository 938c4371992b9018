using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using Raft.Testing;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Groups.Shards;

/// <summary>The number of shards is stored, and disks, peers and clients must agree on it.</summary>
public sealed class ShardCountSpecs
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Another_number_is_refused_and_leaves_nothing_behind(bool isStored)
    {
        await using var hosts = new GroupHosts();
        // Version 0.2.0 has started its shards as ordinary groups.
        var groups = isStored
            ? hosts[0].StartShards("p", 3, Ballast.Create)
            : [.. Enumerable.Range(1, 3).Select(number => hosts[0].Start($"p-{number}", Ballast.Create))];
        await Task.WhenAll(groups.Select(group => Write(group.Client, 7)));
        await hosts.Restart(0);

        Assert.All([1, 2, 4, 9], wrong => Assert.StartsWith(
            $"count = {wrong}: p has 3 shards",
            Assert.Throws<RaftConfigException>(() => hosts[0].StartShards("p", wrong, Ballast.Create)).Message));

        Assert.Equal(7, await Read(hosts[0].StartShards("p", 3, Ballast.Create)[2].Client));
    }

    [Fact]
    public void A_host_with_one_shard_remembers_the_number_of_all()
    {
        using var cluster = new RaftTestCluster(node => StartSecond(node, 4), nodes: 1);
        var node = cluster.WaitForLeader();

        cluster.Restart(node, again => StartSecond(again, 5));

        Assert.Contains("p has 4 shards", node.Group().Stopped.Exception!.Message);

        static void StartSecond(TestNode node, int count) => RaftGroups.Get(node.System).StartShard(
            "p", 2, count, RaftSettings.Create(node.System.Settings.Config.GetConfig("raft")), Ballast.Create);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_new_host_with_another_number_is_ignored_until_it_is_corrected(int wrong)
    {
        using var cluster = new RaftTestCluster(node => Start(node, node.Name == "node-3" ? wrong : 2));
        var odd = cluster.Nodes[2];
        cluster.Wait(cluster.Start(() => Write(cluster.Nodes[0].Group("p-1").Client, 7)));

        // Its replica stays empty, so it passes the request on to a member.
        var refused = Assert.IsType<CommandAnswer.Refused>(
            cluster.Wait(odd.Group("p-1").Client.Execute(new byte[4], TimeSpan.FromSeconds(5))));
        Assert.Contains("2 shards", refused.Reason);
        cluster.Advance(TimeSpan.FromSeconds(5));
        Assert.Contains(cluster.Log, line => line.Contains($"ignores node-3, which has {wrong} shards of p"));

        cluster.Restart(odd, node => Start(node, 2));
        Assert.Equal(7, cluster.Wait(cluster.Start(() => Read(odd.Group("p-1").Client))));
    }

    [Fact]
    public void A_peer_that_tells_no_number_stays_a_member()
    {
        using var cluster = new RaftTestCluster(node => Start(node, 2), nodes: 2);

        cluster.Restart(cluster.Nodes[1], node => node.Start("p-1", Ballast.Create));

        cluster.Wait(cluster.Start(() => Write(cluster.Nodes[0].Group("p-1").Client)));
    }

    [Fact]
    public async Task A_client_with_another_number_or_another_order_is_refused()
    {
        await using var hosts = new GroupHosts(others: 1);
        var groups = hosts[0].StartShards("p", 2, Ballast.Create);
        var right = Connect(2);
        ShardedClient[] mistakes = [Connect(3), new([right.Shards[0]]), new([groups[0].Client])];

        foreach (var wrong in mistakes)
        {
            var write = await wrong.For("").Execute(new byte[4], MaxWait);
            var read = await wrong.For("").Read(new byte[1], ReadConsistency.Stale, MaxWait);
            Assert.Contains("p has 2 shards", Assert.IsType<CommandAnswer.Refused>(write).Reason);
            Assert.Contains("p has 2 shards", Assert.IsType<ReadAnswer.Unavailable>(read).Reason);
        }

        await Write(right.For(""), 7);
        Assert.Equal(7, await Read(groups[0].Client));
        ShardedClient[] swapped = [new([groups[1].Client, groups[0].Client]), new([.. right.Shards.Reverse()])];
        foreach (var wrong in swapped)
            Assert.Matches(
                "takes p-2 for number 1.*would hide that data.*ShardedClient.ShardOf",
                Assert.IsType<CommandAnswer.Refused>(await wrong.For("").Execute(new byte[4], MaxWait)).Reason);
        RaftClient[] kept = [groups[1].Client, groups[0].Client];
        await Write(kept[ShardedClient.ShardOf("", kept.Length)], 8);
        Assert.Equal(8, await Read(groups[1].Client));

        ShardedClient Connect(int count) => ShardedClient.Connect(hosts.Systems[1], "p", count, hosts.AddressOf(0));
    }

    private static void Start(TestNode node, int count) =>
        RaftGroups.Get(node.System).StartShards("p", count, Ballast.Create);
}
