using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Client;

namespace Raft.Actors.Hosting;

/// <summary>This process's nodes of the shards of <see cref="RaftShardsHosting"/>.</summary>
public sealed class RaftShards
{
    private static readonly ConditionalWeakTable<IActorRef, RaftShards> Routers = [];

    private readonly Func<object, string> _keyOf;

    internal RaftShards(ActorSystem system, IReadOnlyList<HostedGroup> nodes, Func<object, string> keyOf)
    {
        _keyOf = keyOf;
        Routes = [.. nodes.Select(node => new ShardRoute(node))];
        Routers.Add(Router = system.ActorOf(ShardRouter.Props(this)), this);
    }

    /// <summary>
    /// This process's nodes of all shards in their order, including nodes that are not members of their shard.
    /// </summary>
    public IReadOnlyList<RaftGroup> Groups => [.. Routes.Select(route => route.Group)];

    /// <summary>
    /// Passes each command and query to the shard of its key, and each subscription to all nodes of this process.
    /// A placed set refuses subscriptions. A request that is open when this process's node stops can fail. Later ones
    /// go to other members.
    /// </summary>
    public IActorRef Router { get; }

    private IReadOnlyList<ShardRoute> Routes { get; }

    /// <summary>This process's node of the shard that owns a key.</summary>
    public RaftGroup For(string key) => RouteOf(key).Group;

    /// <summary>
    /// The client of the shard that owns a key. Which client that is changes, for example when this host stops being a
    /// member of the shard. So call this for each request, and do not dispose of the result.
    /// </summary>
    public RaftClient ClientFor(string key) => RouteOf(key).Client;

    /// <summary>The way of a typed client to the shard of each request.</summary>
    internal ClientRoute ToRoute() =>
        new(request => ForRequest(request).Client, () => Routes[0].Group.Client, HasFeed: false)
        {
            All = () => Routes.Select(route => route.Client),
        };

    internal static RaftShards Of(IActorRef router) => Routers.TryGetValue(router, out var shards)
        ? shards
        : throw new ArgumentException($"{router} is not from WithRaftShards", nameof(router));

    /// <summary>The shard of a command or a query.</summary>
    internal ShardRoute ForRequest(object request) =>
        RouteOf(_keyOf(request) ?? throw new ArgumentException("the key is null", nameof(request)));

    private ShardRoute RouteOf(string key) => Routes[ShardedClient.ShardOf(key, Routes.Count)];
}
