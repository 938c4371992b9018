using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>An image from a leader that a follower receives during several restarts.</summary>
public sealed class ResumedImageSpecs
{
    private readonly List<long> _offsets = [];

    [Fact]
    public void A_transfer_continues_after_a_restart_and_begins_again_after_a_power_failure()
    {
        var (cluster, _, behind) = WithFollowerBehind();

        ReceiveSome(cluster, behind);
        behind.Crash();
        ReceiveSome(cluster, behind);
        Assert.True(_offsets.Min() > 0, "it did not continue");
        behind.Crash();
        cluster.Restart(behind);
        _offsets.Clear();

        Assert.True(cluster.RunUntil(() => behind.AppliedIndex >= 30, TimeSpan.FromSeconds(10)));
        Assert.Contains(0, _offsets);           // the checksum was wrong
    }

    [Fact]
    public void A_node_that_stops_during_a_transfer_closes_the_image()
    {
        var (cluster, leader, behind) = WithFollowerBehind();

        // The second time the follower has opened the image at its start.
        foreach (var stopping in new[] { behind, behind, leader })
        {
            ReceiveSome(cluster, behind);
            Assert.Equal(1, stopping.Disk.OpenCount);
            stopping.Crash();
            Assert.Equal(0, stopping.Disk.OpenCount);
        }
    }

    [Fact]
    public void An_image_that_another_thread_uses_is_closed_after_that_work()
    {
        using var stop = new CancellationTokenSource();
        var (open, image) = (new OpenImages(stop.Token), new MemoryStream());

        open.Use(() =>
        {
            open.Add(image);
            stop.Cancel();
            Assert.True(image.CanWrite);
        });

        Assert.False(image.CanWrite);
    }

    private (SimulatedCluster Cluster, SimulatedNode Leader, SimulatedNode Behind) WithFollowerBehind()
    {
        var cluster = new SimulatedCluster(3, settings: new ConsensusSettings { SnapshotChunkBytes = 8 })
        {
            SnapshotEvery = 10,
        };
        var leader = cluster.Elect();
        leader.Disk.SmallBytes = 1;             // its image is a file
        var behind = cluster.All.First(n => n != leader);
        behind.Crash();                         // every second crash is a power failure
        for (var i = 0; i < 30; i++)
        {
            cluster.Propose(leader, $"write {i}");
            cluster.Run(TimeSpan.FromMilliseconds(20));
        }

        cluster.OnStep = step =>
        {
            if (step.Node == behind && step.Turn.Part is { } part)
                _offsets.Add(part.Offset);
        };
        return (cluster, leader, behind);
    }

    private void ReceiveSome(SimulatedCluster cluster, SimulatedNode behind)
    {
        _offsets.Clear();
        cluster.Restart(behind);
        Assert.True(cluster.RunUntil(() => _offsets.Count >= 4, TimeSpan.FromSeconds(10)));
        cluster.Run(TimeSpan.FromMilliseconds(2));
        Assert.Equal(0, behind.AppliedIndex);
    }
}
