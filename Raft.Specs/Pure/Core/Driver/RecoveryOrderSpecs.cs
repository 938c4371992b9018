using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A node replaces what it has lost from the nearest source, and loses nothing more on the way.</summary>
public sealed class RecoveryOrderSpecs
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(2);

    private SimulatedCluster _cluster = new(1, user: new Ballast());
    private long _written;

    [Theory]
    [InlineData("None", "Copy Older Peer", "Latest")]
    [InlineData("Record", "Copy Older Peer", "Copy")]
    [InlineData("Record", "Older Peer", "Stop")]
    [InlineData("Image", "Copy Older Peer", "Older")]
    [InlineData("Image", "Copy Peer", "Peer")]
    [InlineData("Image", "Copy", "Stop")]
    [InlineData("State", "Copy Older Peer", "Peer")]
    [InlineData("State", "Copy Older", "Stop")]
    public void The_first_source_that_can_replace_the_loss_is_chosen(string loss, string sources, string chosen) =>
        Assert.Equal(
            chosen, $"{RecoveryOrder.Choose(Enum.Parse<Loss>(loss), one => sources.Split(' ').Contains($"{one}"))}");

    [Fact]
    public void The_second_copy_replaces_a_lost_record()
    {
        var node = WithSnapshots(2);
        var latest = node.Replica.Snapshot;

        Assert.True(node.Disk.LoseSnapshot(Loss.Record));
        Restart(node);

        Assert.Equal(latest, node.Replica.Snapshot);
    }

    [Fact]
    public void The_older_snapshot_replaces_a_lost_image_and_stays_until_a_new_one_is_saved()
    {
        var node = WithSnapshots(2);
        Assert.True(node.Disk.LoseSnapshot(Loss.Image));
        node.FailingSaves = 1;

        Restart(node);
        Assert.Equal(0, node.FailingSaves);
        Restart(node);

        Assert.Equal(_written, node.Machine[0].Version);
    }

    [Fact]
    public void The_whole_log_replaces_the_first_image()
    {
        var node = WithSnapshots(1);

        node.Disk.Damage();
        Restart(node);

        Assert.Equal(_written, node.Machine[0].Version);
    }

    [Theory]
    [InlineData(2, false)]                      // the older image is damaged too
    [InlineData(1, true)]                       // the log cannot be applied to the state on the disk
    public void Without_a_substitute_the_only_voter_stops_and_keeps_its_images(int snapshots, bool restsOnDisk)
    {
        var reason = "";
        _cluster = new(1, restsOnDisk: restsOnDisk) { OnStop = why => (reason = why) is not null };
        _cluster[1].Disk.SmallBytes = 1;
        var node = WithSnapshots(snapshots);

        node.Disk.Damage();
        Restart(node);

        Assert.Equal(StateRepair.WithoutCopy("the image is damaged: its checksum is wrong"), reason);
        Assert.Equal(snapshots, node.Disk.Images.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_repair_from_a_long_log_takes_snapshots_on_its_way(bool crashes)
    {
        _cluster = new(3, settings: new ConsensusSettings { MaxBatchEntries = 4, WindowMessages = 1 })
        {
            SnapshotEvery = 10,
            Retain = 1000,
        };
        Write(200);
        var node = _cluster.All.First(one => one != _cluster.Leader);

        node.Do(driver => driver.DiscardState("a spec"));
        Assert.True(_cluster.RunUntil(() => node.Replica is { Lost.LacksState: true, Snapshot.Index: < 50 }, Moment));
        if (crashes)
        {
            node.Crash();
            _cluster.Restart(node);
            Assert.True(node.Replica.Lost.LacksState);
        }

        _cluster.Run(Moment);
        Assert.Equal(_written, node.Machine[0].Version);
    }

    private SimulatedNode WithSnapshots(int count)
    {
        for (; count > 0; count--)
        {
            Write(3);
            _cluster[1].TakeImage();
        }

        Write(3);
        return _cluster[1];
    }

    private void Restart(SimulatedNode node)
    {
        node.Crash();
        _cluster.Restart(node);
        _cluster.Run(Moment);
    }

    private void Write(int count)
    {
        var leader = _cluster.Elect();
        _cluster.Run(Moment);
        for (; count > 0; count--)
            _cluster.Ask(leader, new ClientCommand(new RegisterCommand(++_written, _written, 0, 0).ToBytes()));
        _cluster.Run(Moment);
    }
}
