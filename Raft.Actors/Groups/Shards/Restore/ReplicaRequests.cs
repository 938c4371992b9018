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
            return await keeper.Ask<object>(order, limit).ConfigureAwait(false) as ShardReport
                ?? ShardReport.Unreached("its answer does not have the cluster's secret");
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
