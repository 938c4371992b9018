using Akka.Actor;
using Raft.Actors.Node;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>An operator suspends a node again while it still starts. It must resume later.</summary>
public sealed class ResumeAfterSuspendDuringStartSpecs : NodeSpecs
{
    [Fact]
    public void A_node_that_is_suspended_while_it_starts_can_be_resumed()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        node.Tell(Suspend.Instance);

        // The actor starts again. The next order arrives before it has restored its state machine.
        node.Group.Node.Tell(Resume.Instance, ActorRefs.NoSender);
        node.Group.Node.Tell(Suspend.Instance, ActorRefs.NoSender);
        cluster.Run(TimeSpan.FromSeconds(1));
        Assert.Null(node.Status());
        node.Tell(Resume.Instance);
        cluster.Run(TimeSpan.FromSeconds(5));

        Assert.NotNull(node.Status());
    }
}
