using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>The reserve on the disks also protects a state machine that reports no size.</summary>
public sealed class UnsizedDiskSpecs
{
    [Fact]
    public void Its_latest_snapshot_counts_as_its_size()
    {
        using var cluster = new RaftTestCluster(node => node.Start("sum", () => new Sum<Go>(_ => 1)), nodes: 1);
        var node = cluster.WaitForLeader();
        cluster.Add(node, new Go());
        cluster.Snapshot(node);

        node.ImagesOf("sum").FreeBytes = 1;
        cluster.Advance(TimeSpan.FromSeconds(5));

        Assert.IsType<CommandAnswer.StateFull>(cluster.Add(node, new Go()).Outcome);
        Assert.Equal(1, cluster.SumAt<Go>(node));
        node.ImagesOf("sum").FreeBytes = 1 << 30;
        cluster.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(2, cluster.Add(node, new Go()).Value);
    }
}
