using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Simulation;

/// <summary>The only voter is its own majority. So a slow write or a pause is no reason to step down.</summary>
public sealed class OnlyVoterStaysLeaderSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_single_node_stays_the_leader_after_a_slow_write()
    {
        var cluster = new SimulatedCluster(1);
        var node = cluster.Elect();
        cluster.Run(Second);
        var term = node.Replica.Ledger.Term;

        node.Disk.HangsUntil = cluster.Now + (1.5 * Second);
        cluster.Propose(node, "slow");
        cluster.Run(1.6 * Second);
        var next = cluster.Propose(node, "next");
        cluster.Run(0.1 * Second);

        Assert.Equal(term, node.Replica.Ledger.Term);
        Assert.IsType<CommandAnswer.Committed>(cluster.Answers.GetValueOrDefault(next));
    }

    [Fact]
    public void A_single_node_stays_the_leader_after_a_pause()
    {
        var cluster = new SimulatedCluster(1);
        var node = cluster.Elect();
        cluster.Run(Second);
        var term = node.Replica.Ledger.Term;

        node.Pause();
        cluster.Run(1.5 * Second);
        node.Resume();
        var next = cluster.Propose(node, "next");
        cluster.Run(0.1 * Second);

        Assert.Equal(term, node.Replica.Ledger.Term);
        Assert.IsType<CommandAnswer.Committed>(cluster.Answers.GetValueOrDefault(next));
    }
}
