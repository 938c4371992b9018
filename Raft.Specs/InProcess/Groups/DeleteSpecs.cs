using Microsoft.Data.Sqlite;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;
using Raft.Testing;
using Raft.Testing.VirtualTime;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Groups;

/// <summary>The end of a replica.</summary>
public sealed class DeleteSpecs
{
    private const string Third = "raft-g-node-3";

    [Fact]
    public async Task A_replica_moves_to_another_host_and_only_its_tombstone_stays()
    {
        await using var hosts = new GroupHosts(others: 1);
        var (old, next) = (hosts[0].Start("g", Ballast.Create), hosts[1].Start("g", Ballast.Create));
        await Task.WhenAll(Fill(old), Fill(hosts[0].Start("g-h0", Ballast.Create)));
        Assert.IsType<CommandAnswer.Committed>(await old.Client.Members.AddVoter(hosts.MemberOf(1), MaxWait));
        Assert.IsType<CommandAnswer.Committed>(await next.Client.Members.Remove(old.Settings.Node, MaxWait));
        await old.Stop();

        Assert.True(await hosts[0].Delete("g", MaxWait));

        Assert.DoesNotContain(
            hosts.FolderOf(0).GetFileSystemInfos("raft-g-h0*", SearchOption.AllDirectories),
            file => !file.Name.StartsWith("raft-g-h0-h0"));
        Assert.Equal((1, 0), (Rows(hosts, "journal", "event_journal"), Rows(hosts, "snapshots", "snapshot")));
        await hosts.Restart(0);
        var again = hosts[0].Start("g", Ballast.Create).Stopped.WaitAsync(MaxWait);
        Assert.Equal(ReplicaDeleted.Reason, (await Assert.ThrowsAsync<RaftNodeFailedException>(() => again)).Message);
        Assert.Equal(1 << 20, await Read(hosts[0].Start("g-h0", Ballast.Create).Client));
        Assert.Equal(1 << 20, await Read(next.Client));
    }

    [Fact]
    public async Task The_only_replica_needs_Destroy_which_waits_for_the_work_of_its_node()
    {
        await using var hosts = new GroupHosts();
        using SemaphoreSlim entered = new(0), release = new(0);
        var group = hosts[0].Start("g", () => new Ballast(queries: () =>
        {
            entered.Release();
            release.Wait(MaxWait);
        }));
        _ = group.Client.Read(new byte[1], ReadConsistency.Linearizable, MaxWait);
        await entered.WaitAsync(MaxWait);
        await group.Stop();

        var deletion = hosts[0].Delete("g", MaxWait);
        await Write(hosts[0].Start("other", Ballast.Create).Client);

        Assert.Contains(
            "being deleted",
            Assert.Throws<InvalidOperationException>(() => hosts[0].Start("g", Ballast.Create)).Message);
        release.Release(2);
        Assert.Contains("use Destroy", (await Assert.ThrowsAsync<InvalidOperationException>(() => deletion)).Message);
        Assert.True(await hosts[0].Destroy("g"));
    }

    [Fact]
    public async Task A_wrong_name_deletes_nothing_and_leaves_no_tombstone()
    {
        await using var hosts = new GroupHosts();
        var group = hosts[0].Start("a-b", Ballast.Create);
        await Write(group.Client);

        Assert.False(await hosts[0].Destroy("a"));
        await Assert.ThrowsAsync<ArgumentException>(() => hosts[0].Destroy("../a"));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => hosts[0].Destroy("a", group.Settings with { Node = new NodeId("b-h0") }));

        await Write(hosts[0].Start("a", Ballast.Create).Client);
    }

    [Fact]
    public void A_replica_stays_while_its_group_may_count_on_it()
    {
        using var cluster = Filled();
        var (first, third) = (cluster.Nodes[0], cluster.Nodes[2]);

        Refused("stop it first", first.Group().Client);
        cluster.Wait(third.Group().Stop());
        Refused("still a member", first.Group().Client);
        Refused("belongs to the group other", first.Start("other", Ballast.Create).Client);
        cluster.Crash(cluster.Nodes[1]);
        Refused("no majority", first.Group().Client);

        cluster.Restart(third);
        Assert.Equal(7, cluster.Wait(cluster.Start(() => Read(third.Group().Client))));

        void Refused(string reason, RaftClient through) =>
            Assert.Contains(reason, Assert.Throws<InvalidOperationException>(() => Delete(cluster, through)).Message);
    }

    [Theory]
    [InlineData(nameof(DiskOperation.Write), true)]
    [InlineData(nameof(DiskOperation.Write), false)]
    [InlineData(nameof(DiskOperation.Delete), true)]
    [InlineData(nameof(DiskOperation.Delete), false)]
    [InlineData(nameof(DiskOperation.DeleteSnapshots), true)]
    [InlineData(nameof(DiskOperation.DeleteSnapshots), false)]
    public void After_a_crash_the_next_start_or_call_finishes_the_deletion(string lastStep, bool starts)
    {
        using var cluster = Filled();
        var (client, third, disk) = (cluster.Nodes[0].Group().Client, cluster.Nodes[2], cluster.World.Disk);
        cluster.Wait(third.Group().Stop());
        cluster.Wait(client.Members.Remove(new NodeId(third.Name), MaxWait));
        disk.Faults.Next(Third, Enum.Parse<DiskOperation>(lastStep), FaultKind.FailButStored);
        Assert.Throws<IOException>(() => Delete(cluster, client));

        cluster.Restart(third, starts ? null : _ => { });

        Assert.True(starts ? third.Group().Stopped.Exception!.Message.Contains("was deleted") : Delete(cluster, null));
        Assert.Single(disk.SequenceNrs(Third));
        Assert.Empty(disk.SnapshotSequenceNrs(Third));
    }

    private static RaftTestCluster Filled()
    {
        var cluster = new RaftTestCluster(node => node.Start("g", Ballast.Create));
        cluster.Wait(cluster.Start(() => Fill(cluster.Nodes[2].Group(), 7)));
        return cluster;
    }

    private static bool Delete(RaftTestCluster cluster, RaftClient? through) => cluster.Wait(
        cluster.Start(() => RaftGroups.Get(cluster.Nodes[2].System).Delete("g", TimeSpan.FromSeconds(10), through)));

    private static long Rows(GroupHosts hosts, string name, string table)
    {
        using var file = new SqliteConnection($"Data Source={hosts.FolderOf(0).FullName}/{name}.db;Pooling=False");
        file.Open();
        using var count = file.Prepare($"SELECT COUNT(*) FROM {table} WHERE persistence_id NOT LIKE '%h0-h0%'", 0);
        return (long)count.ExecuteScalar()!;
    }
}
