using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Testing;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>The peers of a node on the virtual network. Each message is checked.</summary>
internal sealed class VirtualPeers(VirtualWorld world, NodeId self, PromiseAudit audit)
    : TestPeers(world.Network, self.Value, VirtualNode.GroupName)
{
    private readonly Dictionary<string, NodeId> _byHost = new(StringComparer.Ordinal);

    /// <summary>The nodes that may get answers at the address of their last message.</summary>
    public HashSet<NodeId> Senders { get; } = [];

    public override void RecordSender(NodeId from, IActorRef at) => Senders.Add(from);

    public override void UpdateMembers(ClusterConfiguration configuration)
    {
        foreach (var member in configuration.Members.Values)
            _byHost[member.Address.Split(':')[0]] = member.Node;
    }

    public override void Send(NodeId to, object message, IActorRef sender)
    {
        if (message is PeerEnvelope envelope)
            audit.Sent(self, envelope);
        base.Send(to, message, sender);
    }

    public override NodeId? At(Address address) =>
        address.Host is { } host && _byHost.TryGetValue(host, out var node) ? node : null;
}
