using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Testing.VirtualTime;

namespace Raft.Testing;

/// <summary>The peers of one group's node on the virtual network.</summary>
internal class TestPeers(VirtualNetwork network, string self, string group) : IPeers
{
    public virtual void UpdateMembers(ClusterConfiguration configuration)
    {
    }

    public virtual void RecordSender(NodeId from, IActorRef at)
    {
    }

    public virtual void Send(NodeId to, object message, IActorRef sender) => network.Send(
        self, to.Value, message, message is PeerEnvelope ? null : sender, RemotePeers.LocalPath(group));

    public virtual NodeId? At(Address address) => null;
}
