using System.Globalization;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// The nodes of a group, for a client in another process. It begins with some seeds, and learns the members from the
/// status of a node. While no member with a leader responds, it also tries the seeds again. Another group may
/// run there by now, so the client stays with the history that it knows.
/// </summary>
/// <param name="system">The client's actor system.</param>
/// <param name="group">The group's name.</param>
/// <param name="seeds">Returns the addresses at which nodes may run now.</param>
internal sealed class RemoteNodes(ActorSystem system, string group, Func<IReadOnlyList<Address>> seeds)
{
    /// <summary>Asks for the members. Unlike a user's request for a status, it may go to any node.</summary>
    public static readonly GetStatus AnyStatus = new();

    private List<Address> _members = [];
    private List<Address> _rumours = [];
    private volatile bool _isLost = true;
    private string? _refused;
    private long _start;

    /// <summary>The name of the group's history, or 0. Nodes of another one refuse a request that has it.</summary>
    public long History { get; private set; }

    /// <summary>Whether no member with a leader has answered the last request. Any thread can read it.</summary>
    public bool IsLost => _isLost;

    /// <summary>The nodes to try. Without any, requests go nowhere, and are sent again later.</summary>
    public IReadOnlyList<IActorRef> Nodes =>
    [
        .. (_isLost ? seeds().Union(_members).Union(_rumours) : _members).Select(Resolve)
            .DefaultIfEmpty(ActorRefs.Nobody),
    ];

    /// <summary>Takes the answer to <see cref="AnyStatus"/>. Returns whether its sender can serve requests.</summary>
    public bool Learn(ClientAnswer answer, IActorRef sender) => !(_isLost = !Serves(answer, sender));

    private bool Serves(ClientAnswer answer, IActorRef sender)
    {
        if (answer is not NodeStatus status)
            return false;
        var from = AddressOf(sender);
        List<Address> members =
        [
            .. status.Configuration.Members.Values
                .Select(member => member.Node == status.Node ? from : AddressOf(member, from)).OfType<Address>(),
        ];
        var isNamed = long.TryParse(status.History, NumberStyles.HexNumber, null, out var history);
        if (History != 0 && history != History
            && !(_members.Contains(from) && (!isNamed || HasReplacedGroup(status, members))))
        {
            if (isNamed && _refused != status.History)
                system.Log.Error(
                    "The client of group {0} does not use {1}, which belongs to another history. If that one has "
                    + "replaced the group, create a new client", group, from);
            _refused = status.History ?? _refused;
            return false;
        }

        _rumours = members;
        if (status.Leader is null || !status.Configuration.IsMember(status.Node))
            return false;
        _members = members;
        if (isNamed)
            (History, _start) = (history, StartOf(status.Configuration));
        return true;
    }

    /// <summary>
    /// The receiver of a request. One about a single node, such as its status or its log, goes only to a seed: the user
    /// has chosen those.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="node">The node that serves the other requests.</param>
    /// <param name="number">Its number, which changes when it does not respond.</param>
    public IActorRef Receiver(IClientRequest request, IActorRef node, int number)
    {
        if (Driver.RequestServer.IsAboutOneNode(request) && !ReferenceEquals(request, AnyStatus)
            && seeds() is { Count: > 0 } given && !given.Contains(AddressOf(node)))
            return Resolve(given[number % given.Count]);
        // A node in the client's own system may have started since, or started again.
        return node.IsRemote() || node.IsNobody() ? node : Resolve(AddressOf(node));
    }

    /// <summary>
    /// Whether another history on a member is the work of an operator: no node of the old one objects, and it comes
    /// from a restore or a recovery. Before version 0.4.0 a second restore of one backup began at the same
    /// position, and only its members show it.
    /// </summary>
    private bool HasReplacedGroup(NodeStatus status, List<Address> members) => status.OtherHistories is null
        && StartOf(status.Configuration) is > 0 and var start
        && (start > _start || _members.TrueForAll(members.Contains));

    private static long StartOf(ClusterConfiguration members) => members.PositionAt(members.Base.Index);

    private IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    private static Address? AddressOf(Member member, Address peer) =>
        Address.TryParse(RemotePeers.RootOf(member.Address, peer), out var address) ? address : null;

    private Address AddressOf(IActorRef node) =>
        node.Path.Address.HasLocalScope ? Provider.DefaultAddress : node.Path.Address;

    private IActorRef Resolve(Address node) =>
        Provider.ResolveActorRef(ActorPath.Parse(node + RemotePeers.LocalPath(group)));
}
