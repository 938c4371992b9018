using Akka.Actor;
using Akka.Event;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Node;

/// <summary>
/// Sends messages to peers over Akka.Remote. It uses paths without a uid and no death watch. So Akka.Remote does not
/// quarantine a peer, and a restarted peer gets messages at once.
/// </summary>
/// <param name="system">
/// This node's actor system. The systems of all peers must have the same name and protocol.
/// </param>
/// <param name="group">The group's name. It is part of the path.</param>
internal sealed class RemotePeers(ExtendedActorSystem system, string group) : IPeers
{
    private const int MaxSenders = 64;

    private readonly Unreachable _unreachable = Unreachable.Of(system);
    private readonly HostWindows _windows = HostWindows.Of(system);

    // Never changed, only replaced: the guardian reads it on another thread.
    private volatile Dictionary<NodeId, (Member Member, IActorRef Ref)> _peers = [];

    /// <summary>The senders that are not at their address in the configuration, or not in the configuration.</summary>
    private readonly Dictionary<NodeId, IActorRef> _senders = [];

    /// <summary>The other address of a member that has sent from its own one afterwards.</summary>
    private readonly Dictionary<NodeId, Address> _rivals = [];
    private readonly LogThrottle _throttle = new(MachineClock.Of(system));

    public void UpdateMembers(ClusterConfiguration configuration)
    {
        var peers = new Dictionary<NodeId, (Member Member, IActorRef Ref)>(_peers);
        foreach (var member in configuration.Members.Values)
        {
            if (peers.TryGetValue(member.Node, out var known) && known.Member.Address == member.Address)
                continue;
            // This member can have the address of a former one. Former members stay, because they still need answers.
            foreach (var (node, former) in peers)
            {
                if (former.Member.Place == member.Place && !configuration.IsMember(node))
                    peers.Remove(node);
            }

            peers[member.Node] = (member, NodeAt(member.Address));
            _senders.Remove(member.Node);
        }

        _peers = peers;
    }

    public void RecordSender(NodeId from, IActorRef at)
    {
        _unreachable.HeardFrom(at.Path.Address);
        if (_peers.TryGetValue(from, out var peer) && peer.Ref.Path.Address.Equals(at.Path.Address))
        {
            if (_senders.Remove(from, out var other))
                _rivals[from] = other.Path.Address;
            return;
        }

        // A member that has moved does not send from both addresses by turns.
        if (_rivals.Remove(from, out var rival) && rival.Equals(at.Path.Address) && _throttle.Allows(from))
            Logging.GetLogger(system, this).Error(
                "Group {0}: two processes claim to be {1}: the member at {2}, and another one at {3}. Stop the other "
                + "one. To make it a member, give it its own raft.node and an empty data folder",
                group, from, peer.Member?.Address, $"{rival.Host}:{rival.Port}");

        if (_senders.Count >= MaxSenders && !_senders.ContainsKey(from))
            _senders.Clear();
        _senders[from] = at;
    }

    /// <summary>
    /// Sends a message to a node. If a member sends from another address than the configuration's, it has moved, or it
    /// is a second node with this name. A second node must get no vote, no request for its own vote, and no log: it
    /// would count as the member. So only the answers to a leader go to both addresses. A client's request goes only to
    /// the last sender, because it must not arrive twice.
    /// </summary>
    public void Send(NodeId to, object message, IActorRef sender)
    {
        var isMember = _peers.TryGetValue(to, out var peer);
        var isElsewhere = _senders.TryGetValue(to, out var other);
        if (isElsewhere && (!isMember || message is not PeerEnvelope { Message: not (AppendReply or SnapshotReply) }))
            other!.Tell(message, sender);
        if (!isMember || (isElsewhere && message is not PeerEnvelope))
            return;
        if (peer.Member.Address == Offline.NewMembers.NoAddress)
            return;                             // nothing listens there
        if (!_unreachable.Has(peer.Ref.Path.Address))
            _windows.Send(group, peer.Ref, message, sender);
        else if (message is PeerEnvelope lost)
            NodeMetrics.Dropped(group, lost.From);
    }

    public bool IsQuarantined(NodeId member) =>
        _peers.TryGetValue(member, out var peer) && _unreachable.IsQuarantined(peer.Ref.Path.Address);

    public IPeers ForClient() => new RemotePeers(system, group);

    public NodeId? At(Address address)
    {
        foreach (var (node, peer) in _peers)
        {
            if (peer.Ref.Path.Address.Equals(address))
                return node;
        }

        return null;
    }

    /// <summary>The path of a node's actor, below <c>/user</c>.</summary>
    public static string LocalPath(string group) => $"/user/{RaftGuardian.NameOf(group)}/{RaftGuardian.NodeName}";

    /// <summary>The whole address of a member, with the protocol and the system's name of a peer.</summary>
    public static string RootOf(string address, Address peer) =>
        address.Contains("://", StringComparison.Ordinal)
            ? address
            : $"{peer.Protocol}://{peer.System}@{HostNames.WithPortInAkka(address)}";

    // Akka.Remote caches the actor of a path that is given as a string, in each thread. That would keep this process's
    // node in memory after it has stopped, and return it in place of the next one.
    private IActorRef NodeAt(string address) =>
        ActorPath.TryParse(RootOf(address, system.Provider.DefaultAddress) + LocalPath(group), out var path)
            ? system.Provider.ResolveActorRef(path)
            : system.DeadLetters;
}
