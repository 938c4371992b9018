using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The parts of a leader's image on the disk of a follower.</summary>
public sealed class ReceivedImageSpecs
{
    [Fact]
    public void An_image_that_comes_again_after_another_one_is_installed_only_when_it_is_stored()
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        var behind = cluster.All.First(n => n != leader);
        behind.Crash();
        var (one, two) = (Backup(cluster, leader), Backup(cluster, leader));
        cluster.All.Where(n => n != behind).ToList().ForEach(n => n.Crash());
        cluster.Run(TimeSpan.FromMilliseconds(20));     // no message of theirs is on its way
        cluster.Restart(behind);
        cluster.Run(TimeSpan.FromMilliseconds(20));
        behind.Tell(new Received(leader.Id, new AppendEntries(Term, 0, 0, [], 0, 1, 1)));
        cluster.Run(TimeSpan.FromMilliseconds(20));
        // The disk still writes the first copy when the second one arrives, and then installs faster than it writes.
        (behind.Disk.Slowness, cluster.DiskRandom) = (20, new FasterAndFaster());

        foreach (var image in new[] { one, two, one })
        {
            behind.Tell(new Received(leader.Id, image));
            cluster.Run(TimeSpan.FromMilliseconds(1));
        }

        cluster.Run(TimeSpan.FromMilliseconds(200));
        Assert.Equal(one.Snapshot.Index, behind.AppliedIndex);
    }

    [Fact]
    public void An_installed_image_stays_over_restarts()
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        var behind = cluster.All.First(n => n != leader);
        behind.Crash();
        var image = Backup(cluster, leader);
        cluster.Isolate(behind);
        cluster.Restart(behind);
        behind.Tell(new Received(leader.Id, image));

        for (var restart = 0; restart < 2; restart++)
        {
            cluster.Run(TimeSpan.FromMilliseconds(200));
            behind.Crash();
            cluster.Restart(behind);
        }

        Assert.Equal(image.Snapshot.Index, behind.AppliedIndex);
    }

    private const long Term = 9;

    private static InstallSnapshot Backup(SimulatedCluster cluster, SimulatedNode leader)
    {
        cluster.Propose(leader, "write");
        cluster.Run(TimeSpan.FromMilliseconds(200));
        var call = cluster.Ask(leader, GetBackup.Instance);
        cluster.Run(TimeSpan.FromMilliseconds(200));
        var taken = Assert.IsType<BackupTaken>(cluster.Answers[call]);
        using var image = new MemoryStream();
        taken.Image.CopyTo(image);
        return new InstallSnapshot(Term, taken.Snapshot.Snapshot, 0, image.ToArray(), Crc32C.Of(image.ToArray()), 1);
    }
}

/// <summary>Each number is half of the one before. So what a disk begins first ends last.</summary>
internal sealed class FasterAndFaster : Random
{
    private long _divisor = 1;

    public override long NextInt64(long maxValue) => (maxValue - 1) / (_divisor *= 2);
}
