using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// A client for each member of a group, which sends all its requests to that node over Akka.Remote. So an operator
/// needs the HTTP address of only one process, and it does not matter which one a load balancer picks.
/// </summary>
internal sealed class MemberClients
{
    // By the client that all nodes of a group share, because each move of a placed shard starts another node.
    private static readonly ConditionalWeakTable<RaftClient, MemberClients> Known = [];

    private readonly Dictionary<string, RaftClient> _byAddress = new(StringComparer.Ordinal);
    private volatile RaftGroup _group;

    private MemberClients(RaftGroup group) => _group = group;

    /// <summary>The members as this node knows them. One without data has only those of its settings.</summary>
    public ClusterConfiguration Members =>
        (_group.Own.State is ReplicaState.NoMember or ReplicaState.Elsewhere
            ? _group.Own.Location?.Entry?.Members ?? Heard
            : null)
        ?? (_group.Link.Members is { Members.IsEmpty: false } known ? known : _group.Settings.ListedMembers);

    /// <summary>For a node that is no member: the members according to one of them, or null.</summary>
    public ClusterConfiguration? Heard { get; set; }

    public static MemberClients Of(RaftGroup group)
    {
        var clients = Known.GetValue(group.Client, _ => new(group));
        clients._group = RaftGroups.Get(group.System).Latest(group.Name) ?? group;
        return clients;
    }

    /// <summary>The client of a member or of this process's node; null for any other name.</summary>
    public RaftClient? Find(NodeId node)
    {
        var members = Members.Members;
        if (node == _group.Settings.Node)
            return _group.Client;
        if (!members.TryGetValue(node, out var member))
            return null;
        lock (_byAddress)
        {
            foreach (var gone in _byAddress.Keys.Except(members.Values.Select(one => one.Address)).ToList())
            {
                _byAddress.Remove(gone, out var unused);
                unused!.Gateway.Tell(PoisonPill.Instance);
            }

            if (!_byAddress.TryGetValue(member.Address, out var client))
                _byAddress[member.Address] = client = ClientFactory.Through(_group.System, _group.Name, NodeAt(member));
            return client;
        }
    }

    private IActorRef NodeAt(Member member)
    {
        var provider = ((ExtendedActorSystem)_group.System).Provider;
        return provider.ResolveActorRef(
            RemotePeers.RootOf(member.Address, provider.DefaultAddress) + RemotePeers.LocalPath(_group.Name));
    }
}
