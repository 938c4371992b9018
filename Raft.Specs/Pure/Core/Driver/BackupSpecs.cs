using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The entries in a backup.</summary>
public sealed class BackupSpecs
{
    [Fact]
    public void A_backup_has_every_write_that_was_answered_before_it_was_requested()
    {
        var cluster = new SimulatedCluster(1);
        var node = cluster.Elect();
        cluster.Propose(node, "one");
        cluster.Run(TimeSpan.FromSeconds(1));
        // The disk is still busy with an earlier snapshot.
        node.Disk.Slowness = 1000;
        node.TakeImage();
        node.Disk.Slowness = 1;
        var write = cluster.Propose(node, "two");
        cluster.Run(TimeSpan.FromMilliseconds(20));
        var committed = Assert.IsType<CommandAnswer.Committed>(cluster.Answers[write]);

        var request = cluster.Ask(node, GetBackup.Instance);
        cluster.Run(TimeSpan.FromSeconds(10));

        var backup = Assert.IsType<BackupTaken>(cluster.Answers[request]);
        Assert.True(backup.Snapshot.Snapshot.Index >= committed.Index);
    }
}
