using Raft.Testing;
using Shop;

namespace Raft.Specs.InProcess.Runtime.Client;

public sealed class BackupTimeSpecs
{
    [Fact]
    public void The_backup_of_a_node_that_has_lost_its_cluster_does_not_claim_the_present_time()
    {
        using var cluster = new RaftTestCluster(node => node.Start("bank", () => new Bank()));
        var survivor = cluster.WaitForLeader();
        Assert.NotEqual(0, TakenLater());

        foreach (var other in cluster.Nodes.Except([survivor]))
            cluster.Crash(other);

        Assert.Equal(0, TakenLater());

        long TakenLater()
        {
            cluster.Advance(TimeSpan.FromSeconds(20));
            using var backup = cluster.Wait(survivor.Group().Client.Backup(TimeSpan.FromSeconds(5)));
            return backup.Snapshot.TakenMs;
        }
    }
}
