using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors;

/// <summary>
/// Passes the orders of a restore to the <see cref="ReplicaSteps"/> of their shard. It has an actor of its own,
/// because the node of a spoiled shard has often stopped.
/// </summary>
internal sealed class ShardKeeper
{
    /// <summary>The actor's name below <c>/user</c>. No group's guardian can have it.</summary>
    public const string ActorName = "raft_shards";

    private readonly ExtendedActorSystem _system;
    private readonly Func<string, RaftGroup?> _latest;
    private readonly ConcurrentDictionary<string, ReplicaSteps> _shards = new(StringComparer.Ordinal);

    /// <param name="system">The actor system.</param>
    /// <param name="latest">Returns the last node of a group in that system, or null.</param>
    public ShardKeeper(ExtendedActorSystem system, Func<string, RaftGroup?> latest)
    {
        (_system, _latest) = (system, latest);
        var keeper = this;
        system.ActorOf(Props.Create(() => new Receiver(keeper)), ActorName);
    }

    /// <inheritdoc cref="ReplicaSteps.Serve"/>
    public async Task<ShardReport> Serve(ReplicaRequest order, Func<Task>? first = null)
    {
        if (_latest(order.Group) is not { Recipe: not null } shard || shard.Settings.Node != order.To
            || shard.Settings.ClusterId != order.ClusterId)
            return ShardReport.NoNode;
        if (StoredNodes.Of(_system.Settings.Config, shard.Settings) is not { IsComplete: true } folder)
            return ShardReport.Failed("only the library's own plug-ins can set the data of one shard aside");
        return await _shards.GetOrAdd(order.Group, _ => new()).Serve(order, new ShardReplica(shard, folder), first)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Erases a replica that has moved away: see <see cref="ReplicaSteps.Release"/>. It logs a failure.
    /// </summary>
    public async Task Release(RaftGroup shard)
    {
        var replica = new ShardReplica(shard, StoredNodes.Of(_system.Settings.Config, shard.Settings)!, hasMoved: true);
        try
        {
            var steps = _shards.GetOrAdd(shard.Name, _ => new());
            if (await steps.Release(replica, replica.Objection).ConfigureAwait(false) is { } why)
                _system.Log.Info("Shard {0} has moved away, but its replica stays for now: {1}", shard.Name, why);
        }
        catch (Exception failure) when (!_system.WhenTerminated.IsCompleted)
        {
            _system.Log.Warning(
                "Shard {0} has moved away, but its replica is not erased yet. This is tried again: {1}", shard.Name,
                failure.Message);
        }
    }

    private sealed class Receiver(ShardKeeper keeper) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var sender = Sender;
            if (message is ReplicaRequest order)
                Task.Run(() => keeper.Serve(order)).PipeTo(sender, Self);
            else
                Unhandled(message);
        }
    }
}
