using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>Sends each request of a <see cref="RaftMachine{TState}"/> to the shard of its key.</summary>
internal sealed class RoutedClient<TMachine>(RaftShards shards, TimeSpan? timeout) : IRaftClient<TMachine>
    where TMachine : RaftMachine
{
    private readonly ConditionalWeakTable<RaftClient, IRaftClient<TMachine>> _clients = [];

    public Task<TReply> Send<TReply>(IRaftCommand<TReply> command, CancellationToken cancel) =>
        For(command).Send(command, cancel);

    public Task<TypedAnswer<TReply>> TrySend<TReply>(IRaftCommand<TReply> command, CancellationToken cancel) =>
        For(command).TrySend(command, cancel);

    public Task<TReply> Read<TReply>(IRaftQuery<TReply> query, CancellationToken cancel) =>
        For(query).Read(query, cancel);

    public Task<TypedReadAnswer<TReply>> TryRead<TReply>(
        IRaftQuery<TReply> query, ReadConsistency consistency, long? minIndex, CancellationToken cancel) =>
        For(query).TryRead(query, consistency, minIndex, cancel);

    public Props ProxyProps() => ShardRouter.Props(shards);

    private IRaftClient<TMachine> For(object request)
    {
        var route = shards.ForRequest(request);
        return _clients.GetValue(route.Client, client => client.For<TMachine>(timeout, route.Group.Link.Json));
    }
}
