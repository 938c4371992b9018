using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Groups;
using Raft.Testing;
using TableRecipes;

namespace Raft.Specs.InProcess.Tables;

/// <summary>Jobs on real nodes, as their callers follow them.</summary>
public sealed class JobClusterSpecs
{
    private const int Rows = 300;

    [Fact]
    public void A_caller_waits_for_a_job_that_a_hold_and_the_crash_of_its_leader_have_interrupted()
    {
        using var cluster = Start();
        var leader = cluster.WaitForLeader();
        var client = cluster.Nodes.First(node => node != leader).Group().Client;
        cluster.Wait(client.Hold(Ward.Limit));

        var renamed = cluster.Start(() => ForumCalls.Rename(client.For<Forum>()));
        cluster.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(Rows, Tagged(cluster, "dotnet"));
        cluster.Crash(leader);
        cluster.WaitForLeader();
        cluster.Wait(client.ReleaseHold(Ward.Limit));

        Assert.Equal(Rows, cluster.Wait(renamed));
        Assert.Equal((0, Rows), (Tagged(cluster, "dotnet"), Tagged(cluster, "net")));
    }

    [Fact]
    public void The_wait_for_a_cancelled_or_unknown_job_throws()
    {
        using var cluster = Start();
        var client = cluster.Nodes[0].Group().Client;
        var forum = client.For<Forum>();
        cluster.Wait(client.Hold(Ward.Limit));
        var job = cluster.Wait(forum.Send(new DeletePost(1)));

        Assert.Equal(RaftJobState.Cancelled, cluster.Wait(forum.CancelJob(job.Id)).State);

        Assert.NotNull(Assert.Throws<RaftJobException>(() => cluster.Wait(forum.WaitForJob(job.Id))).Job);
        Assert.Null(Assert.Throws<RaftJobException>(() => cluster.Wait(forum.WaitForJob(job.Id + 1))).Job);
    }

    [Fact]
    public void The_id_of_a_job_names_its_shard()
    {
        using var cluster =
            new RaftTestCluster(node => RaftGroups.Get(node.System).StartShards("forum", 3, () => new Forum()), 1);

        var shards = from shard in (string[])["forum-1", "forum-2", "forum-3"]
                     let forum = cluster.WaitForLeader(shard).Group(shard).Client.For<Forum>()
                     select JobRecords.ShardOf(cluster.Wait(forum.Send(new RenameTag("a", "b"))).Id, 3);

        Assert.Equal([0, 1, 2], shards);
    }

    private static RaftTestCluster Start()
    {
        var cluster = new RaftTestCluster(node => node.Start("forum", () => new Forum()));
        cluster.SeedTables(tables => Enumerable.Range(1, Rows).ToList()
            .ForEach(id => tables.Table<long, Post>("posts").Set(id, new("", ["dotnet"]))));
        return cluster;
    }

    private static int Tagged(RaftTestCluster cluster, string tag) =>
        cluster.ReadTables(tables => tables.Table<long, Post>("posts").Seek(post => post.Tags).At(tag).Count());
}
