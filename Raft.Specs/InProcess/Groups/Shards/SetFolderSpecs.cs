using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Fixtures;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Groups.Shards;

/// <summary>What else a host has, or has been through, keeps an empty shard or group from being founded.</summary>
public sealed class SetFolderSpecs
{
    [Theory]
    [InlineData(false, "the data of the single group bank")]
    [InlineData(true, "the data of the shards of bank")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_group_and_shards_of_one_name_do_not_replace_each_other_but_run_together(
        bool wasSet, string veto)
    {
        await using var hosts = new GroupHosts();
        await Write(Start(wasSet).Client, 7);
        await hosts.Restart(0);

        var empty = Start(!wasSet);
        Assert.Contains(veto, await VetoOf(empty));

        Assert.Equal(7, await Read(Start(wasSet).Client));
        Assert.Equal(0, await Read(empty.Client));

        RaftGroup Start(bool isSet) =>
            isSet ? hosts[0].StartShards("bank", 2, Ballast.Create)[0] : hosts[0].Start("bank", Ballast.Create);
    }

    [Fact]
    public async Task A_group_whose_name_only_ends_in_a_number_is_no_shard()
    {
        await using var hosts = new GroupHosts();
        await Write(hosts[0].Start("tenant-1", Ballast.Create).Client);
        await hosts.Restart(0);

        await Write(hosts[0].Start("tenant", Ballast.Create).Client);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_host_whose_disk_was_replaced_founds_no_shard_but_one_that_started_late_does()
    {
        await using var hosts = new GroupHosts(3, hocon: "raft.founders = majority");
        var first = Start(0, shard: 1);
        Start(1, shard: 1);
        await Write(first.Client);
        await Read(Start(2, shard: 1).Local);
        Assert.Null(await VetoOf(Start(2, shard: 2)));
        var late = hosts.MemberOf(2);
        await Wait.Until("the late disk is recorded", () => first.Link.Members!.Members[late.Node].Incarnation != 0);

        await hosts.Restart(2);
        hosts.FolderOf(2).Delete(recursive: true);
        await hosts.Restart(2);
        var (replaced, missing) = (Start(2, shard: 1), Start(2, shard: 2));
        await Wait.Until("the new disk has data", async () =>
            await first.Client.Members.AddVoter(late, MaxWait) is CommandAnswer.Committed
            && replaced.Link.Serving.IsReady);

        await Wait.Until("the empty shard objects", async () => await VetoOf(missing) is not null);
        await hosts.Restart(2);
        Assert.Contains("this host was added to the set bank", await VetoOf(Start(2, shard: 2)));

        RaftGroup Start(int host, int shard) => hosts[host].StartShard(
            "bank", shard, 2, RaftSettings.Create(hosts[host].Config.GetConfig("raft")), Ballast.Create);
    }

    private static async Task<string?> VetoOf(RaftGroup node) => (await node.Local.Status(MaxWait)).Veto;
}
