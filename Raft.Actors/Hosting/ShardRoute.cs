using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>The way to a shard: this process's node while it is a running member, and otherwise other hosts.</summary>
internal sealed class ShardRoute
{
    private readonly HostedGroup _hosted;
    private readonly ExtendedActorSystem _system;
    private readonly RaftGroupsExtension _groups;
    private readonly Func<IEnumerable<RaftGroup>> _all;
    private readonly RemoteNodes _others;
    private readonly Lazy<RaftClient> _remote;
    private readonly Lazy<IActorRef> _proxy;

    /// <param name="hosted">The shard, which has been started.</param>
    /// <param name="all">Returns the nodes of all shards. Their peers may have this one too.</param>
    public ShardRoute(HostedGroup hosted, Func<IEnumerable<RaftGroup>> all)
    {
        var (shard, first) = (hosted.Shard!, hosted.Group!);
        (_hosted, _all, _system) = (hosted, all, (ExtendedActorSystem)first.System);
        (_groups, _others) = (RaftGroups.Get(_system), new RemoteNodes(_system, first.Name, Seeds));
        _remote = new(() => RaftClient.Through(_system, first.Name, [], _others).AsShard(shard.Index + 1, shard.Count));
        _proxy = new(() => _system.ActorOf(
            GroupActor.Props(hosted.Requests!(_remote.Value), first.Settings.AskTimeout, checksSenders: true)));
    }

    /// <summary>This process's latest node of the shard.</summary>
    public RaftGroup Group => _groups.Latest(_hosted.Group!.Name)!;

    /// <summary>Whether that node is no member: it is not added yet, or it is removed or deleted.</summary>
    public bool IsElsewhere => Group is var own
        && (own.Link.IsDeleted || (!own.Stopped.IsFaulted && own.Link.Members?.IsMember(own.Settings.Node) == false));

    /// <summary>Whether a member on another host has recently responded, and has had a leader.</summary>
    public bool IsReachable => Client.Link is null && !_others.IsLost;

    public RaftClient Client => IsRemote ? _remote.Value : Group.Client;

    /// <summary>The same for commands and linearizable queries, which also leave a node that cannot serve.</summary>
    public RaftClient Detour => IsRemote ? _remote.Value : Group.Detour;

    /// <summary>The actor for commands and queries, or null if there is none.</summary>
    public IActorRef? Actor => IsRemote && _hosted.Requests is not null ? _proxy.Value
        : Group is { Stopped.IsCompleted: false } own ? own.Node
        : null;

    private bool IsRemote =>
        (IsElsewhere || Group.Stopped.IsCompleted) && (_remote.IsValueCreated || Seeds().Count > 0);

    private List<Address> Seeds()
    {
        var (here, own) = (_system.Provider.DefaultAddress, Group);
        var members = _all().Prepend(own).Select(group => group.Link.Members ?? ClusterConfiguration.Empty)
            .Append(own.Settings.ListedMembers).SelectMany(known => known.Members.Values)
            .Where(member => member.Node != own.Settings.Node).Select(member => member.Address).Distinct();
        return here.HasGlobalScope ? [.. members.Select(one => Address.Parse(RemotePeers.RootOf(one, here)))] : [];
    }
}
