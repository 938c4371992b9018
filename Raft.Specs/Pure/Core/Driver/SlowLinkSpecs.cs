using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A follower catches up over a link that needs several heartbeat intervals for one window.</summary>
public sealed class SlowLinkSpecs
{
    private const int ImageBytes = Ballast.Bytes, ChunkBytes = 4000, Entries = 100;

    private readonly SimulatedCluster _cluster = new(
        3, settings: new ConsensusSettings { SnapshotChunkBytes = ChunkBytes, MaxBatchBytes = ChunkBytes },
        user: new Ballast());

    private readonly SimulatedNode _leader;
    private readonly SimulatedNode _follower;
    private long _sent;

    public SlowLinkSpecs()
    {
        _leader = _cluster.Elect();
        _cluster.Run(TimeSpan.FromSeconds(1));
        _follower = _cluster.All.First(node => node != _leader);
        _follower.Crash();
        var ballast = new byte[ImageBytes / Entries];
        for (var i = 1; i <= Entries; i++)
            _cluster.Ask(_leader, new ClientCommand(new RegisterCommand(i, i, 1, i).ToBytes(ballast)));
        _cluster.Run(TimeSpan.FromSeconds(1));
    }

    public enum Trouble
    {
        None,
        Pause,
        SlowDisk,
        Loss,
    }

    [Theory]
    [InlineData(Trouble.None, 1.0)]
    [InlineData(Trouble.Pause, 1.0)]
    [InlineData(Trouble.SlowDisk, 1.0)]
    [InlineData(Trouble.Loss, 1.5)]
    public void An_image_is_sent_once_and_after_a_loss_only_a_window_again(Trouble trouble, double most)
    {
        _leader.TakeImage();
        _cluster.Run(TimeSpan.FromSeconds(1));

        CatchUp(trouble);

        var image = _follower.Replica.Snapshot!.SizeBytes;
        Assert.InRange(_sent, image, image * most);
    }

    [Theory]
    [InlineData(Trouble.None, 1.1)]
    [InlineData(Trouble.Pause, 1.1)]
    [InlineData(Trouble.SlowDisk, 1.1)]
    [InlineData(Trouble.Loss, 1.5)]
    public void Entries_are_sent_once_and_after_a_loss_only_a_window_again(Trouble trouble, double most)
    {
        CatchUp(trouble);

        Assert.InRange(_sent, ImageBytes, ImageBytes * most);
    }

    [Fact]
    public void A_leader_whose_image_is_damaged_takes_a_new_snapshot_and_sends_that()
    {
        var next = _cluster.All.Single(node => node != _leader && node != _follower);
        next.TakeImage();
        _cluster.Run(TimeSpan.FromSeconds(1));
        var missed = next.AppliedIndex;
        next.Disk.Damage();
        _leader.Crash();

        _cluster.Restart(_follower);

        Assert.True(_cluster.RunUntil(() => _follower.AppliedIndex >= missed, TimeSpan.FromSeconds(10)));
        Assert.Equal(0, next.Crashes);
    }

    [Fact]
    public void A_part_of_an_image_is_deleted_when_the_next_leader_sends_entries_instead()
    {
        _leader.TakeImage();
        _cluster.Run(TimeSpan.FromSeconds(1));
        var missed = _leader.AppliedIndex;
        _cluster.Faults = new FaultMix { BytesPerSecond = ImageBytes / 3, Reorders = false };
        _cluster.Restart(_follower);
        Assert.True(_cluster.RunUntil(() => _follower.Disk.Images.Count > 0, TimeSpan.FromSeconds(5)));

        _leader.Crash();

        Assert.True(_cluster.RunUntil(() => _follower.AppliedIndex >= missed, TimeSpan.FromSeconds(10)));
        _cluster.Run(TimeSpan.FromSeconds(1));
        Assert.Null(_follower.Replica.Snapshot);
        Assert.Empty(_follower.Disk.Images);
    }

    private void CatchUp(Trouble trouble)
    {
        _cluster.Faults = new FaultMix { BytesPerSecond = ImageBytes / 3, Reorders = false };
        var losesNext = false;
        _cluster.Delivers = (_, to, message) =>
        {
            var bytes = to != _follower.Id ? 0 : message switch
            {
                InstallSnapshot chunk => chunk.Data.Length,
                AppendEntries append => append.Entries.Sum(entry => entry.Payload.Length),
                _ => 0,
            };
            _sent += bytes;
            var isLost = losesNext && bytes > 0;
            losesNext &= !isLost;
            return !isLost;
        };
        _cluster.Restart(_follower);
        Assert.True(_cluster.RunUntil(() => _sent > ImageBytes / 4, TimeSpan.FromSeconds(5)));
        losesNext = trouble == Trouble.Loss;
        if (trouble == Trouble.SlowDisk)
            _follower.Disk.HangsUntil = _cluster.Now + TimeSpan.FromSeconds(2);
        if (trouble == Trouble.Pause)
        {
            _follower.Pause();
            _cluster.Run(TimeSpan.FromSeconds(4));
            _follower.Resume();
        }

        Assert.True(_cluster.RunUntil(() => _follower.AppliedIndex > Entries, TimeSpan.FromSeconds(10)));
        _cluster.Run(TimeSpan.FromSeconds(2));
    }
}
