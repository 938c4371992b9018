using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;

namespace Raft.Actors.Hosting;

/// <summary>
/// Raft groups as services of a .NET host: <c>services.AddRaftGroup&lt;Bank&gt;("bank", section)</c>.
/// </summary>
public static class RaftHosting
{
    /// <summary>
    /// Adds this process's node of a group, its <see cref="IRaftClient{TMachine}"/>, its <see cref="RaftGroup"/> and
    /// its health checks. The node starts with the host, or earlier if a client needs it, and serves until the host has
    /// drained its requests.
    /// </summary>
    /// <remarks>
    /// <para>
    /// To use your own actor system, call <c>AddAkka</c> before this method. Otherwise it creates one named
    /// <c>raft</c>, which logs to the host's loggers. All nodes of a group need the same actor system name.
    /// </para>
    /// <para>
    /// The client and the group are keyed services, with the group's name as their key. The first of each type can also
    /// be resolved without a key. The health checks are <c>raft-NAME-live</c> with the tag "live" and
    /// <c>raft-NAME-ready</c> with the tag "ready".
    /// </para>
    /// <para>If a setting is not valid, the host fails to start with a <see cref="RaftConfigException"/>.</para>
    /// </remarks>
    /// <typeparam name="TMachine">The state machine. Its constructor can have services as parameters.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="group">The group's name, the same on all its nodes.</param>
    /// <param name="configure">Sets the node's options, or null.</param>
    public static IServiceCollection AddRaftGroup<TMachine>(
        this IServiceCollection services, string group, Action<RaftGroupOptions>? configure = null)
        where TMachine : class, IStateMachine
    {
        services.AddOptions<RaftGroupOptions>(group).Configure(options => configure?.Invoke(options));
        if (services.All(service => service.ServiceType != typeof(HostedSystem)))
        {
            services.AddSingleton<HostedSystem>();
            services.AddSingleton<IHostedService>(provider => provider.GetRequiredService<HostedSystem>());
        }

        services.AddKeyedSingleton(group, (provider, _) => new HostedGroup(
            group, provider.GetRequiredService<IOptionsMonitor<RaftGroupOptions>>().Get(group),
            _ => provider, MachineServices.Create<TMachine>));
        services.AddSingleton(provider => NodeOf(provider, group));
        services.AddKeyedSingleton(
            group, (provider, _) => provider.GetRequiredService<HostedSystem>().Start(NodeOf(provider, group)));
        services.TryAddSingleton(provider => provider.GetRequiredKeyedService<RaftGroup>(group));
        if (typeof(TMachine).IsSubclassOf(typeof(RaftMachine)))
            RaftClientHosting.AddDefault(services, typeof(TMachine), group);
        AspNetCorePackage.AddTo(services);
        services.AddHealthChecks()
            .Add(Check(group, "live", provider => NodeChecks.Live(NodeOf(provider, group).Latest)))
            .Add(Check(group, "ready", provider => NodeChecks.Ready(NodeOf(provider, group).Latest)));
        PrepareAkka<TMachine>(services, group);
        return services;
    }

    /// <summary>Adds this process's node of a group, with all settings of a section of the configuration.</summary>
    /// <remarks>
    /// See <see cref="AddRaftGroup{TMachine}(IServiceCollection, string, Action{RaftGroupOptions}?)"/>. An unknown key
    /// fails the start of the host.
    /// </remarks>
    /// <typeparam name="TMachine">The state machine. Its constructor can have services as parameters.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="group">The group's name, the same on all its nodes.</param>
    /// <param name="settings">The section.</param>
    /// <param name="configure">Changes the options afterwards, or null.</param>
    [OverloadResolutionPriority(-1)]
    public static IServiceCollection AddRaftGroup<TMachine>(
        this IServiceCollection services, string group, IConfigurationSection settings,
        Action<RaftGroupOptions>? configure = null)
        where TMachine : class, IStateMachine => services.AddRaftGroup<TMachine>(group, options =>
        {
            SettingsSection.Read(settings, options);
            configure?.Invoke(options);
        });

    /// <summary>
    /// Adds the health check <c>raft-NAME-leader</c> with the tag "leader", which is healthy only on the leader. Use it
    /// in a load balancer to find the leader. Do not use it to restart nodes.
    /// </summary>
    /// <param name="checks">The health checks.</param>
    /// <param name="group">The group's name.</param>
    public static IHealthChecksBuilder AddRaftLeader(this IHealthChecksBuilder checks, string group) =>
        checks.Add(Check(group, "leader", provider => GroupsOf(provider, group)?.Find(group)?.Link.Role.IsLeader == true
            ? HealthCheckResult.Healthy()
            : HealthCheckResult.Unhealthy("this node is not the leader")));

    /// <summary>
    /// Adds the health check <c>raft-NAME-serving</c> with the tag "serving", which tells a load balancer whether this
    /// process can answer requests. It is Healthy while the local node is ready, Degraded while requests succeed
    /// through other members, and Unhealthy otherwise. To tell the last two apart it contacts the group, which can take
    /// 2 s.
    /// </summary>
    /// <param name="checks">The health checks.</param>
    /// <param name="group">
    /// The name of a group or shards with a node in this process, or of a journal. A client of a journal is Healthy
    /// while a majority responds.
    /// </param>
    public static IHealthChecksBuilder AddRaftServing(this IHealthChecksBuilder checks, string group) => checks.Add(new(
        $"raft-{group}-serving",
        provider => new NodeCheck(() => NodeChecks.Serving(GroupsOf(provider, group), group)), null, ["serving"]));

    private static HostedGroup NodeOf(IServiceProvider provider, string group) =>
        provider.GetRequiredKeyedService<HostedGroup>(group);

    // WithRaftGroup has no services.
    private static RaftGroupsExtension? GroupsOf(IServiceProvider provider, string group) =>
        (provider.GetKeyedService<HostedGroup>(group) is { } node
            ? node.Group?.System
            : provider.GetService<ActorSystem>()) is { } system ? RaftGroups.Get(system) : null;

    /// <summary>
    /// Lets the actor system of <c>AddAkka</c> start with the group's settings. Akka.Hosting configures it when a
    /// service needs it, which can be before the start of the host.
    /// </summary>
    private static void PrepareAkka<TMachine>(IServiceCollection services, string group)
        where TMachine : class, IStateMachine
    {
        for (var i = 0; i < services.Count; i++)
        {
            if (services[i].ServiceType != typeof(AkkaConfigurationBuilder)
                || services[i].ImplementationFactory is not { } configure)
                continue;
            services[i] = ServiceDescriptor.Singleton(
                provider => ((AkkaConfigurationBuilder)configure(provider)).With<TMachine>(NodeOf(provider, group)));
        }
    }

    private static HealthCheckRegistration Check(
        string group, string what, Func<IServiceProvider, HealthCheckResult> ask) =>
        new($"raft-{group}-{what}", provider => new NodeCheck(() => Task.FromResult(ask(provider))), null, [what]);

    private sealed class NodeCheck(Func<Task<HealthCheckResult>> ask) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken = default) => ask();
    }
}
