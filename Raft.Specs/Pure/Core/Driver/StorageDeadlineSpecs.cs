using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

public sealed class StorageDeadlineSpecs
{
    [Theory]
    [InlineData(5, 10)]
    [InlineData(9, 14)]
    [InlineData(600, 605)]
    public void The_second_half_begins_when_the_node_has_seen_the_end_of_the_first(int seenAt, int passesAt)
    {
        var deadline = new StorageDeadline(TimeSpan.FromSeconds(10), TimeSpan.Zero);

        Assert.False(deadline.HasPassed(TimeSpan.FromSeconds(4)));
        Assert.False(deadline.HasPassed(TimeSpan.FromSeconds(seenAt)));

        Assert.Equal(TimeSpan.FromSeconds(passesAt), deadline.DueAt);
        Assert.False(deadline.HasPassed(TimeSpan.FromSeconds(passesAt - 0.001)));
        Assert.True(deadline.HasPassed(TimeSpan.FromSeconds(passesAt)));
    }

    [Fact]
    public void A_node_that_was_paused_during_a_write_completes_it()
    {
        var cluster = new SimulatedCluster(1);
        var node = cluster.Elect();
        cluster.Run(TimeSpan.FromSeconds(1));
        // The disk is paused together with the process, and needs a second more.
        cluster.Faults = new FaultMix { WriteMin = TimeSpan.FromSeconds(61), WriteMax = TimeSpan.FromSeconds(61) };
        var write = cluster.Propose(node, "first");
        cluster.Run(TimeSpan.FromMilliseconds(10));

        node.Pause();
        cluster.Run(TimeSpan.FromSeconds(60));
        node.Resume();
        cluster.Faults = new FaultMix();
        cluster.Run(TimeSpan.FromSeconds(2));

        Assert.True(node.IsUp);
        Assert.IsType<CommandAnswer.Committed>(cluster.Answers[write]);
    }
}
