using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.Runtime.Node;

public sealed class RoleViewSpecs
{
    [Fact]
    public void Work_is_cancelled_only_when_the_node_no_longer_shows_itself_as_the_leader()
    {
        var (role, node, seen) = (new RoleView(), new NodeId("n1"), new List<bool>());
        role.Show(new LeadershipChanged("g", node, NodeRole.Leader, 1, node));
        using var leading = role.Leading.Register(() => seen.Add(role.IsLeader));
        using var working = role.Working.Lasts.Register(() => seen.Add(role.IsLeader));

        role.End();

        Assert.Equal([false, false], seen);
    }
}
