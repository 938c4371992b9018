using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A node notices that its journal has lost its last events.</summary>
public sealed class JournalLossSpecs
{
    /// <summary>
    /// The high-water mark counts events, so new events can bring the journal back to the marked length while the
    /// entry is still missing. The node must record the loss as it starts, because it can crash before its next mark.
    /// </summary>
    [Fact]
    public void The_loss_is_remembered_after_a_crash_although_new_events_have_filled_the_gap()
    {
        var cluster = new SimulatedCluster(3);
        var leader = cluster.Elect();
        var node = cluster.All.First(one => one != leader);
        cluster.Run(TimeSpan.FromSeconds(1));
        cluster.Ask(leader, new ClientCommand(new RegisterCommand(1, 1, 0, 0).ToBytes()));
        cluster.Run(TimeSpan.FromSeconds(1));
        Assert.True(node.Disk.IsMarked);
        node.Crash();
        node.Disk.LoseLast(1);
        cluster.Restart(node);
        Assert.True(node.Replica.LacksEntries);

        node.Crash();
        node.Disk.Write([new TermStarted(node.Disk.Term + 1)]);     // its last write before the crash
        cluster.Restart(node);

        Assert.True(node.Replica.LacksEntries, "the node has forgotten that it lost an acknowledged entry");
    }
}
