using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>Sends the orders about a shard's replicas to the <see cref="ShardKeeper"/> of other hosts.</summary>
/// <param name="shard">This host's node of the shard.</param>
internal sealed class ReplicaRequests(RaftGroup shard)
{
    private IActorRefProvider Provider => ((ExtendedActorSystem)shard.System).Provider;

    private Address Here => Provider.DefaultAddress;

    /// <inheritdoc cref="IShardRestoreEffects.IsHere"/>
    public bool IsHere(string address) => Address.Parse(RemotePeers.RootOf(address, Here)) == Here;

    /// <inheritdoc cref="IShardRestoreEffects.Send"/>
    public async Task<ShardReport?> Send(Member host, ReplicaRequest order, TimeSpan limit)
    {
        if (!ActorPath.TryParse($"{RemotePeers.RootOf(host.Address, Here)}/user", out var user))
            return null;
        // Akka.Remote's untrusted mode would drop a selection, and a host that runs would count as gone.
        var keeper = Provider.ResolveActorRef(user / ShardKeeper.ActorName);
        try
        {
            // An older host that runs does not count as gone. If it has a keeper, it has been upgraded since, or
            // another host has its address.
            if (IsOlder(host.Node))
            {
                if (!await Exists(Provider.ResolveActorRef(user)).ConfigureAwait(false))
                    return null;
                if (!await Exists(keeper).ConfigureAwait(false))
                    return ShardReport.Failed("it needs RaftAkka 0.5.0 or later, so upgrade it first");
            }

            return await keeper.Ask<object>(order, limit).ConfigureAwait(false) as ShardReport
                ?? ShardReport.Unreached("its answer does not have the cluster's secret");
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>Every version answers this. Without a connection, the dead letters answer with no actor.</summary>
    private static async Task<bool> Exists(IActorRef actor) =>
        await actor.Ask<ActorIdentity>(new Identify(null), ShardRestoreDriver.AnswerLimit).ConfigureAwait(false)
            is { Subject: not (null or Nobody) };

    /// <summary>An earlier version cannot read an order. A shard without a leader may have missed an upgrade.</summary>
    private bool IsOlder(NodeId node) => shard.Set!.Shards
        .Select(one => one.Link.Members?.Members.GetValueOrDefault(node)).Where(one => one is { Incarnation: not 0 })
        .Max(one => (int?)one!.LibraryLevel) < FeatureLevel.Jumps;
}
