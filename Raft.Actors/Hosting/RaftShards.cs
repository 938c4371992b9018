using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Client;

namespace Raft.Actors.Hosting;

/// <summary>This process's nodes of the shards of <see cref="RaftShardsHosting"/>.</summary>
public sealed class RaftShards
{
    private static readonly ConditionalWeakTable<IActorRef, RaftShards> Routers = [];

    private readonly IReadOnlyList<RaftGroup> _first;
    private readonly RaftGroupsExtension _groups;
    private readonly Func<object, string> _keyOf;

    internal RaftShards(IReadOnlyList<RaftGroup> groups, Func<object, string> keyOf)
    {
        (_first, _groups, _keyOf) = (groups, RaftGroups.Get(groups[0].System), keyOf);
        Routers.Add(Router = groups[0].System.ActorOf(ShardRouter.Props(this)), this);
    }

    /// <summary>All shards in their order, for example to query each.</summary>
    public IReadOnlyList<RaftGroup> Groups => [.. _first.Select(Latest)];

    /// <summary>
    /// Passes each command and query to the <see cref="RaftGroup.Node"/> of its key, and each subscription to all.
    /// </summary>
    public IActorRef Router { get; }

    /// <summary>The shard that has a key.</summary>
    public RaftGroup For(string key) => Latest(_first[ShardedClient.ShardOf(key, _first.Count)]);

    internal static RaftShards Of(IActorRef router) => Routers.TryGetValue(router, out var shards)
        ? shards
        : throw new ArgumentException($"{router} is not from WithRaftShards", nameof(router));

    /// <summary>The shard of a command or a query.</summary>
    internal RaftGroup ForRequest(object request) =>
        For(_keyOf(request) ?? throw new ArgumentException("the key is null", nameof(request)));

    private RaftGroup Latest(RaftGroup first) => _groups.Latest(first.Name) ?? first;
}
