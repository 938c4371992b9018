using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The events and images that a node keeps on its disk, and when it deletes them.</summary>
public sealed class SnapshotDeletionSpecs
{
    [Fact]
    public void Each_snapshot_deletes_the_events_before_the_snapshot_before_it()
    {
        var cluster = new SimulatedCluster(1) { SnapshotEvery = 10 };
        var leader = cluster.Elect();

        for (var i = 0; i < 100; i++)
        {
            cluster.Propose(leader, "write");
            cluster.Run(TimeSpan.FromSeconds(1));
            Assert.InRange(leader.Disk.Kept, 1, 30);
        }

        Assert.True(leader.Disk.Written > 100);
    }

    [Fact]
    public void A_slow_disk_may_read_an_image_for_a_follower_after_the_node_has_deleted_it()
    {
        var cluster = new SimulatedCluster(5) { SnapshotEvery = 10 };
        var first = cluster.Elect();
        var (sender, empty) = (cluster.All.First(n => n != first), cluster.All.Last(n => n != first));
        sender.Crash();
        empty.Crash();
        Write(cluster, 15);
        // Only the image of another node has parts. This node gets one, and then leads.
        cluster.Restart(sender);
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.Ask(first, new TransferLeadership(sender.Id));
        cluster.Run(TimeSpan.FromSeconds(1));
        Assert.Same(sender, cluster.Elect());
        var image = Assert.Single(sender.Disk.Images);

        sender.Disk.Slowness = 5_000;
        cluster.Restart(empty);
        Assert.True(cluster.RunUntil(
            () => sender.Role is Leader { SentSnapshots.Count: > 0 }, TimeSpan.FromSeconds(1)));
        sender.Disk.Slowness = 1;
        sender.Tell(StepDownNow.Instance);
        cluster.Elect();
        Write(cluster, 30);
        cluster.Run(TimeSpan.FromMilliseconds(100));
        var latest = sender.Replica.Snapshot;

        cluster.Run(TimeSpan.FromSeconds(15));
        Assert.True(sender.IsUp);
        Assert.Same(latest, sender.Replica.Snapshot);           // it does not take its latest image for damaged
        Assert.DoesNotContain(image, sender.Disk.Images);
    }

    private static void Write(SimulatedCluster cluster, int count)
    {
        for (var i = 0; i < count; i++)
        {
            cluster.Propose(cluster.Elect(), "write");
            cluster.Run(TimeSpan.FromMilliseconds(20));
        }
    }
}
