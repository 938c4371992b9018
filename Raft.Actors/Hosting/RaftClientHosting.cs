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
    /// Registers an <see cref="IRaftClient{TMachine}"/> for a group of <c>WithRaftGroup</c>, for the shards of
    /// <c>WithRaftShards</c>, or for a group in other processes. <c>AddRaftGroup</c> registers one itself, so there you
    /// need this only to change the timeout.
    /// <para>
    /// The client is a keyed service, with the group's name as its key. The first client of each state machine type can
    /// also be resolved without a key.
    /// </para>
    /// </summary>
    /// <typeparam name="TMachine">The state machine. The client does not create it.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="group">The name of the group, or of the shards.</param>
    /// <param name="nodes">
    /// Null if this process has a node. Otherwise the addresses of some nodes, <c>akka.tcp://system@host:port</c>; the
    /// host then needs an actor system with Akka.Remote: see <see cref="RaftClient.Connect"/>. For shards in other
    /// processes, use <see cref="AddRaftShardsClient"/>.
    /// </param>
    /// <param name="timeout">The time limit of each request; 30 s by default.</param>
    /// <param name="json">In a process without a node: the options of the state machine, if it has some.</param>
    public static IServiceCollection AddRaftClient<TMachine>(
        this IServiceCollection services, string group, IEnumerable<string>? nodes = null, TimeSpan? timeout = null,
        JsonSerializerOptions? json = null)
        where TMachine : RaftMachine
    {
        var addresses = nodes?.Select(Address.Parse).ToList();
        return Add(services, group, provider =>
        {
            // Not before the first request: the actor system can need a service that has this client.
            var remote = new Lazy<RaftClient>(() => RaftClient.Connect(SystemOf(provider, group), group, addresses!));
            var route = ClientRoute.To(() => remote.Value);
            return new MachineClient<TMachine>(
                () => addresses is null ? RouteTo(provider, group) : Task.FromResult(route), timeout, json);
        });
    }

    /// <summary>
    /// Registers an <see cref="IRaftClient{TMachine}"/> for shards in other processes, as
    /// <see cref="AddRaftClient"/> does for a group. It sends each request to the shard of its key.
    /// </summary>
    /// <typeparam name="TMachine">The state machine. The client does not create it.</typeparam>
    /// <param name="services">The host's services, which must have an actor system with Akka.Remote.</param>
    /// <param name="name">The common name of the shards.</param>
    /// <param name="count">Their number, at least 1. The shards refuse a client with another one.</param>
    /// <param name="nodes">The addresses of some hosts: see <see cref="ShardedClient.Connect"/>.</param>
    /// <param name="keyOf">The same function as in <c>WithRaftShards</c>. Each shard checks its requests.</param>
    /// <param name="timeout">The time limit of each request; 30 s by default.</param>
    /// <param name="json">The options of the state machine, if it has some.</param>
    public static IServiceCollection AddRaftShardsClient<TMachine>(
        this IServiceCollection services, string name, int count, IEnumerable<string> nodes,
        Func<object, string> keyOf, TimeSpan? timeout = null, JsonSerializerOptions? json = null)
        where TMachine : RaftMachine
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        ArgumentNullException.ThrowIfNull(keyOf);
        var addresses = nodes.Select(Address.Parse).ToList();
        return Add(services, name, provider =>
        {
            var set = new Lazy<ShardedClient>(
                () => ShardedClient.Connect(SystemOf(provider, name), name, count, addresses));
            var route = new ClientRoute(one => set.Value.For(keyOf(one)), () => set.Value.Shards[0], HasFeed: false)
            {
                All = () => set.Value.Shards,
            };
            return new MachineClient<TMachine>(() => Task.FromResult(route), timeout, json);
        });
    }

    private static IServiceCollection Add<TMachine>(
        IServiceCollection services, string group, Func<IServiceProvider, MachineClient<TMachine>> create)
        where TMachine : RaftMachine
    {
        AspNetCorePackage.AddTo(services);
        services.AddKeyedSingleton<IRaftClient<TMachine>>(group, (provider, _) => create(provider));
        // The client that the application names first stays the one without a key, whatever groups it has added.
        if (services.FirstOrDefault(one => one is DefaultClient && one.ServiceType == typeof(IRaftClient<TMachine>))
            is { } standIn)
            services.Remove(standIn);
        services.TryAddSingleton(provider => provider.GetRequiredKeyedService<IRaftClient<TMachine>>(group));
        return services;
    }

    /// <summary>Adds the client of a local group, unless the application has added one.</summary>
    internal static void AddDefault(IServiceCollection services, Type machine, string group)
    {
        var client = typeof(IRaftClient<>).MakeGenericType(machine);
        services.TryAddKeyedSingleton(client, group, (provider, _) => Activator.CreateInstance(
            typeof(MachineClient<>).MakeGenericType(machine), () => RouteTo(provider, group), null, null)!);
        services.TryAdd(new DefaultClient(client, provider => provider.GetRequiredKeyedService(client, group)));
    }

    private static async Task<ClientRoute> RouteTo(IServiceProvider provider, string group)
    {
        if (provider.GetKeyedService<RaftGroup>(group) is { } added)
            return RaftGroups.Get(added.System).RouteTo(group);
        var system = SystemOf(provider, group);
        if (HostedNodes.RouteTo(system, group) is { } hosted)
            return hosted;
        try
        {
            // The application may start it by hand.
            var groups = RaftGroups.Get(system);
            var node = groups.Latest(group)
                ?? await groups.WhenStarted(group).WaitAsync(MachineClient.DefaultTimeout).ConfigureAwait(false);
            return groups.RouteTo(node.Name);
        }
        catch (TimeoutException)
        {
            throw new InvalidOperationException(
                $"This process has no group and no shards with the name {group}. Add a node with AddRaftGroup, or "
                + "pass the addresses of the nodes to AddRaftClient");
        }
    }

    private static ActorSystem SystemOf(IServiceProvider provider, string group) =>
        provider.GetService<ActorSystem>() ?? provider.GetService<RaftGroup>()?.System
        ?? throw new InvalidOperationException(
            $"The client of the group {group} has no actor system. Add a node with AddRaftGroup, or call AddAkka");

    private sealed class DefaultClient(Type client, Func<IServiceProvider, object> create)
        : ServiceDescriptor(client, create, ServiceLifetime.Singleton);
}
