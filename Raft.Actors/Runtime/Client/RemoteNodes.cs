using Akka.Actor;
using Akka.Event;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// The addresses of a group's nodes, for a client in another process. It begins with some seeds, and learns the members
/// from the status of a node. While no member with a leader responds, it also tries the seeds again.
/// </summary>
/// <param name="system">The client's actor system.</param>
/// <param name="group">The group's name.</param>
/// <param name="seeds">Returns the addresses at which nodes may run now.</param>
internal sealed class RemoteNodes(ActorSystem system, string group, Func<IReadOnlyList<Address>> seeds)
{
    /// <summary>Asks for the members. Unlike a user's request for a status, it may go to any node.</summary>
    public static readonly GetStatus AnyStatus = new();

    private readonly MemberSearch<Address> _search = new();
    private bool _isLost = true;
    private string? _refused;

    /// <inheritdoc cref="MemberSearch{TPlace}.History"/>
    public long History => _search.History;

    /// <summary>The nodes to try. Without any, requests go nowhere, and are sent again later.</summary>
    public IReadOnlyList<IActorRef> Nodes =>
        [.. (_isLost ? _search.Candidates(seeds()) : _search.Members).Select(Resolve).DefaultIfEmpty(ActorRefs.Nobody)];

    /// <summary>Takes the answer to <see cref="AnyStatus"/>. Returns whether its sender can serve requests.</summary>
    public bool Learn(ClientAnswer answer, IActorRef sender) =>
        !(_isLost = answer is not NodeStatus status || Judge(status, AddressOf(sender)) != Suitability.Serves);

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

    private Suitability Judge(NodeStatus status, Address from)
    {
        if (status.Referral is { } elsewhere)
        {
            var voters = elsewhere.Voters.Remove(status.Node)
                .Select(voter => AddressOf(elsewhere.Members[voter], from));
            _search.Refer([.. voters.OfType<Address>()]);
            return Suitability.Stalled;
        }

        var members = status.Configuration.Members.Values
            .Select(member => member.Node == status.Node ? from : AddressOf(member, from)).OfType<Address>();
        var fitness = _search.Judge(status, from, [.. members], follows: true);
        if (fitness == Suitability.Foreign && status.History is { } other && other != _refused)
        {
            _refused = other;
            system.Log.Error(
                "The client of group {0} does not use {1}, which belongs to another history. If that one has replaced "
                + "the group, create a new client", group, from);
        }

        return fitness;
    }

    private IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    private static Address? AddressOf(Member member, Address peer) =>
        Address.TryParse(RemotePeers.RootOf(member.Address, peer), out var address) ? address : null;

    private Address AddressOf(IActorRef node) =>
        node.Path.Address.HasLocalScope ? Provider.DefaultAddress : node.Path.Address;

    private IActorRef Resolve(Address node) =>
        Provider.ResolveActorRef(ActorPath.Parse(node + RemotePeers.LocalPath(group)));
}
