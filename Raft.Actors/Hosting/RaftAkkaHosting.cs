using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;

namespace Raft.Actors.Hosting;

/// <summary>
/// Raft groups in Akka.Hosting: <c>services.AddAkka("shop", akka =&gt; akka.WithRaftGroup&lt;Bank&gt;("bank",
/// configuration.GetSection("raft")))</c>.
/// </summary>
public static class RaftAkkaHosting
{
    /// <summary>
    /// Adds this process's node of a group, with the settings in a section of the host's configuration: <c>node</c>,
    /// <c>members</c>, <c>dataFolder</c>, and each key below <c>raft</c> in <c>reference.conf</c>, such as
    /// <c>heartbeatInterval</c> or <c>secret:file</c>.
    /// </summary>
    /// <remarks>
    /// See <see cref="WithRaftGroup{TMachine}(AkkaConfigurationBuilder, string, Action{RaftGroupOptions}?)"/>.
    /// </remarks>
    /// <typeparam name="TMachine">The state machine. Its constructor can have services as parameters.</typeparam>
    /// <param name="akka">The configuration of the actor system.</param>
    /// <param name="group">The group's name, the same on all its nodes.</param>
    /// <param name="settings">The section.</param>
    /// <param name="configure">Changes the options afterwards, or null.</param>
    /// <exception cref="RaftConfigException">The section is missing, or has an unknown key.</exception>
    public static AkkaConfigurationBuilder WithRaftGroup<TMachine>(
        this AkkaConfigurationBuilder akka, string group, IConfigurationSection settings,
        Action<RaftGroupOptions>? configure = null)
        where TMachine : class, IStateMachine => akka.WithRaftGroup<TMachine>(group, options =>
        {
            SettingsSection.Read(settings, options);
            configure?.Invoke(options);
        });

    /// <summary>
    /// Adds this process's node of a group to the actor system. The node starts before the actors that are added after
    /// it, or earlier if a client needs it. A leader hands over when the application begins to stop, and the node
    /// stops when the host has drained its requests.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Call it after <c>WithRemoting</c> and <c>WithClustering</c>, whose settings then take precedence. Where you have
    /// left Akka.Remote's time limits and sizes at their defaults, the group replaces them with its own, and logs
    /// which. Without those calls, the node listens at its own address in <see cref="RaftGroupOptions.Members"/>.
    /// </para>
    /// <para>
    /// <c>IRequiredActor&lt;TMachine&gt;</c> resolves to the node; see <see cref="GetRaftGroup"/>. There are two health
    /// checks, <c>raft-NAME-live</c> with the tag "live" and <c>raft-NAME-ready</c> with the tag "ready".
    /// </para>
    /// <para>
    /// The host fails to start if the node cannot read its disk, and with a <see cref="RaftConfigException"/> if a
    /// setting is not valid.
    /// </para>
    /// </remarks>
    /// <typeparam name="TMachine">The state machine. Its constructor can have services as parameters.</typeparam>
    /// <param name="akka">The configuration of the actor system.</param>
    /// <param name="group">The group's name, the same on all its nodes.</param>
    /// <param name="configure">Sets the node's options, or null.</param>
    public static AkkaConfigurationBuilder WithRaftGroup<TMachine>(
        this AkkaConfigurationBuilder akka, string group, Action<RaftGroupOptions>? configure = null)
        where TMachine : class, IStateMachine
    {
        var options = new RaftGroupOptions();
        configure?.Invoke(options);
        var node = new HostedGroup(group, options, ServicesOf, MachineServices.Create<TMachine>);
        return akka.With<TMachine>(node)
            .WithChecks(group, probe => NodeChecks.Of(probe, node.Latest is { } own ? [own] : [], asShards: false));
    }

    /// <summary>
    /// Makes <see cref="RaftTcpTransport"/> the transport of Akka.Remote, for all actors of the system. Other systems
    /// can keep Akka's own.
    /// </summary>
    /// <param name="akka">The configuration of the actor system.</param>
    public static AkkaConfigurationBuilder WithRaftTransport(this AkkaConfigurationBuilder akka) => akka.AddHocon(
        $"akka.remote.dot-netty.tcp.transport-class = \"{typeof(RaftTcpTransport).FullName}, Raft.Actors\"",
        HoconAddMode.Prepend);

    /// <summary>
    /// Makes Akka.Remote independent of the thread pool, so that the nodes stay connected while the application blocks
    /// it. All remoting of the actor system then uses <see cref="RaftTcpTransport"/> and the nodes' threads. With that
    /// transport, a failed TLS handshake also ends only its own connection.
    /// </summary>
    /// <param name="akka">The configuration of the actor system.</param>
    public static AkkaConfigurationBuilder WithRaftRemoting(this AkkaConfigurationBuilder akka) => akka
        .WithRaftTransport()
        .AddHocon($"{RemotingAdvice.Dispatcher} = {Threads.NodeThreads.Own}", HoconAddMode.Prepend)
        .AddHocon(SettingsReader.Defaults(), HoconAddMode.Append);

    /// <summary>
    /// As <see cref="WithRaftRemoting(AkkaConfigurationBuilder)"/>, with the address to listen on and the mutual TLS of
    /// a section: <c>peers:host</c>, <c>peers:port</c> and the files below <c>peers:tls</c>. With TLS, the addresses of
    /// actor systems begin with <c>akka.ssl.tcp://</c>.
    /// </summary>
    /// <param name="akka">The configuration of the actor system.</param>
    /// <param name="settings">A group's section. A process without a node needs only its <c>peers</c>.</param>
    /// <exception cref="RaftConfigException">
    /// The section is missing or has an unknown key, or a file cannot be used.
    /// </exception>
    public static AkkaConfigurationBuilder WithRaftRemoting(
        this AkkaConfigurationBuilder akka, IConfigurationSection settings)
    {
        var options = new RaftGroupOptions();
        SettingsSection.Read(settings, options);
        return PeerPort.Configure(akka.WithRaftRemoting(), options);
    }

    /// <summary>Waits until the node of a group has started. Returns the group.</summary>
    /// <typeparam name="TMachine">The group's state machine.</typeparam>
    /// <param name="node">The node.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task<RaftGroup> GetRaftGroup<TMachine>(
        this IRequiredActor<TMachine> node, CancellationToken cancel = default) =>
        RaftGroup.Of(await node.GetAsync(cancel).ConfigureAwait(false));

    /// <summary>
    /// Configures the Akka.Coordination lease that a Raft group stores. You need this call only to change its defaults.
    /// </summary>
    /// <param name="akka">The configuration of the actor system.</param>
    /// <param name="lease">The settings of the lease.</param>
    public static AkkaConfigurationBuilder WithRaftLease(this AkkaConfigurationBuilder akka, RaftLeaseOption lease)
    {
        lease.Apply(akka);
        return akka.AddHocon(RaftSettings.DefaultConfig(), HoconAddMode.Append);
    }

    /// <summary>Adds a node, and the settings that it needs when the actor system starts.</summary>
    internal static AkkaConfigurationBuilder With<TMachine>(this AkkaConfigurationBuilder akka, HostedGroup node)
        where TMachine : class, IStateMachine => HostedNodes
            .Add(akka, node.Name, node, system => RaftGroups.Get(system).RouteTo(node.StartIn(system).Name))
            // Of several groups with the same state machine, the first one is in the registry.
            .WithActors((system, registry) => registry.TryRegister<TMachine>(node.StartIn(system).Node))
            .AddStartup((_, _) => node.WhenRecovered());

    internal static IServiceProvider ServicesOf(Akka.Actor.ActorSystem system) =>
        Akka.DependencyInjection.DependencyResolver.For(system).Resolver.GetService<IServiceProvider>();

    internal static AkkaConfigurationBuilder WithChecks(
        this AkkaConfigurationBuilder akka, string name, Func<HealthProbe, Task<HealthCheckResult>> check) =>
        akka.WithHealthCheck($"raft-{name}-live", (_, _, _) => check(HealthProbe.Live), tags: ["live"])
            .WithHealthCheck($"raft-{name}-ready", (_, _, _) => check(HealthProbe.Ready), tags: ["ready"]);
}
