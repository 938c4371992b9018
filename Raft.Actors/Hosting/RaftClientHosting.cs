using System.Text.Json;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Raft.Actors.Client;
using Raft.Actors.Machines;

namespace Raft.Actors.Hosting;

/// <summary>The client of a group as a service: <c>services.AddRaftClient&lt;Bank&gt;("bank")</c>.</summary>
public static class RaftClientHosting
{
    /// <summary>
    /// Adds the service <see cref="IRaftClient{TMachine}"/>, with the group's name as its key. The first group of a
    /// state machine has a service without a key too.
    /// </summary>
    /// <typeparam name="TMachine">The state machine. The client does not create it.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="nodes">
    /// Null if this process has a node. Otherwise the addresses of some nodes, <c>akka.tcp://system@host:port</c>; the
    /// host then needs an actor system with Akka.Remote: see <see cref="RaftClient.Connect"/>.
    /// </param>
    /// <param name="timeout">The time limit of each request; 30 s by default.</param>
    /// <param name="json">In a process without a node: the options of the state machine, if it has some.</param>
    public static IServiceCollection AddRaftClient<TMachine>(
        this IServiceCollection services, string group, IEnumerable<string>? nodes = null, TimeSpan? timeout = null,
        JsonSerializerOptions? json = null)
        where TMachine : RaftMachine
    {
        var addresses = nodes?.Select(Address.Parse).ToList();
        services.AddKeyedSingleton<IRaftClient<TMachine>>(group, (provider, _) =>
        {
            // Not before the first request: the actor system can need a service that has this client.
            var remote = new Lazy<RaftClient>(
                () => RaftClient.Connect(provider.GetRequiredService<ActorSystem>(), group, addresses!));
            return new MachineClient<TMachine>(
                () => addresses is null ? OfNode(provider, group) : Task.FromResult(remote.Value), timeout, json);
        });
        services.TryAddSingleton(provider => provider.GetRequiredKeyedService<IRaftClient<TMachine>>(group));
        return services;
    }

    private static async Task<RaftClient> OfNode(IServiceProvider provider, string group)
    {
        var groups = RaftGroups.Get(
            provider.GetKeyedService<RaftGroup>(group)?.System ?? provider.GetRequiredService<ActorSystem>());
        try
        {
            var node = groups.Latest(group)
                ?? await groups.WhenStarted(group).WaitAsync(MachineClient.DefaultTimeout).ConfigureAwait(false);
            return node.Client;
        }
        catch (TimeoutException)
        {
            throw new InvalidOperationException(
                $"This process has not started a node of the group {group}. Add one with WithRaftGroup, or pass the "
                + "addresses of the nodes to AddRaftClient. For shards, use GetShardsClient");
        }
    }
}
