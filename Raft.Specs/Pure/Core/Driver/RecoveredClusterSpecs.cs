using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>Empty nodes join a cluster that an operator started again from one survivor.</summary>
public sealed class RecoveredClusterSpecs
{
    [Theory]
    [InlineData(0, 100, 0)]
    [InlineData(0, 100, 1)]
    [InlineData(8, 100, 0)]
    [InlineData(8, 5, 0)]
    public void They_get_nothing_of_the_old_epoch_and_become_voters(int snapshotEvery, int retain, int failingSaves)
    {
        var cluster = new SimulatedCluster(3, settings: new ConsensusSettings { MaxBatchEntries = 2 })
        {
            SnapshotEvery = snapshotEvery,
            Retain = retain,
        };
        var survivor = cluster.Elect();
        for (var i = 0; i < 20; i++)
        {
            cluster.Propose(survivor, "write");
            cluster.Run(TimeSpan.FromMilliseconds(20));
        }

        var (ledger, lost) = (survivor.Replica.Ledger, cluster.All.Where(node => node != survivor).ToList());
        foreach (var node in cluster.All)
            node.Crash();
        survivor.Disk.Write(
            RecoveryEvents.Of(ledger, survivor.Id, new([.. ledger.Configuration.Members.Values]),
                "two disks broke", default));
        survivor.FailingSaves = failingSaves;
        cluster.Restart(survivor);
        Assert.Same(survivor, cluster.Elect());
        var epoch = survivor.Replica.Ledger.Epoch;
        survivor.Disk.Slowness = 1000;          // they come before the first snapshot of the new epoch
        foreach (var node in lost)
        {
            node.ReplaceDisk();
            node.Start(ClusterConfiguration.Empty);
        }

        var haveJoined = cluster.RunUntil(
            () =>
            {
                Assert.All(lost, node => Assert.Contains(node.Replica.Ledger.Epoch, new[] { null, epoch }));
                return lost.All(node => node.Replica.Ledger.Epoch is not null);
            },
            TimeSpan.FromMinutes(1));
        Assert.True(haveJoined);

        survivor.Disk.Slowness = 1;
        cluster.Run(TimeSpan.FromSeconds(15));
        Assert.Equal(3, survivor.Replica.Ledger.Configuration.Voters.Count);
        Assert.All(lost, node => Assert.Equal(survivor.AppliedIndex, node.AppliedIndex));
    }
}
