using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Remoting;

namespace Raft.Actors.Hosting;

/// <summary>
/// Gives the groups of <c>AddRaftGroup</c> an actor system, and ends them with the host. A system of <c>AddAkka</c> has
/// ended them by then. This class exists for the other two: a system that the application has created itself, which
/// must go on, and a new one if there is none.
/// </summary>
internal sealed class HostedSystem(IServiceProvider provider, ILoggerFactory loggers)
    : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    /// <summary>
    /// Each tick of Akka's scheduler wakes a thread of the pool, which then spins. The nodes have timers of their own.
    /// </summary>
    public const string Ticks = "akka.scheduler.tick-duration = 50ms";

    private static readonly TimeSpan LongestStop = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly List<HostedGroup> _started = [];
    private ActorSystem? _own;
    private bool _hasLifecycle;

    /// <summary>The groups of a host: those of its actor system, and those of <c>AddRaftGroup</c>.</summary>
    public static IEnumerable<RaftGroupsExtension> AllIn(IServiceProvider services) => services
        .GetServices<HostedGroup>().Select(node => node.Group?.System).Append(services.GetService<ActorSystem>())
        .OfType<ActorSystem>().Distinct().Where(system => system.HasExtension<RaftGroupsExtension>())
        .Select(RaftGroups.Get);

    /// <summary>Starts a node unless it has been started, and returns its group.</summary>
    public RaftGroup Start(HostedGroup node)
    {
        var theirs = provider.GetService<ActorSystem>();
        // A group without a name for its node inherits the options of the first, whichever a service asks for.
        if (theirs is null && node.Group is null && !node.Options.ToConfig().HasPath("raft.node")
            && provider.GetServices<HostedGroup>().First() is var first && first != node)
            Start(first);
        lock (_gate)
        {
            if (!_started.Contains(node))
                _started.Add(node);
            return node.Group ?? node.StartIn(theirs is null ? _own ??= Create(node.Options) : Adopt(theirs, node));
        }
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        var nodes = provider.GetServices<HostedGroup>().ToList();
        var groups = nodes.ConvertAll(Start);
        provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping
            .Register(() => groups.ForEach(group => Latest(group).BeginStop()));
        return Task.WhenAll(nodes.Select(node => node.WhenRecovered())).WaitAsync(cancellationToken);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _hasLifecycle = true;
        return Task.CompletedTask;
    }

    /// <summary>A host has a later step, when all its services have stopped. Other callers have only this.</summary>
    public Task StopAsync(CancellationToken cancellationToken) =>
        _hasLifecycle ? Task.CompletedTask : StoppedAsync(cancellationToken);

    /// <summary>
    /// A node in an Akka.Cluster only hands over. Singletons and shards release their leases when the process leaves
    /// the cluster, and autopilot needs the node until then. The host's time may be used up by now, so these steps have
    /// their own.
    /// </summary>
    public Task StoppedAsync(CancellationToken cancellationToken) => End(group => group.System.HasExtension<Cluster>()
        ? group.AnnounceStop()
        : Stop(group));

    public ValueTask DisposeAsync() => new(End(Stop));

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private static RaftGroup Latest(RaftGroup first) => RaftGroups.Get(first.System).Latest(first.Name) ?? first;

    /// <summary>A node whose disk or state machine hangs must not keep the process from ending.</summary>
    private static async Task Stop(RaftGroup group)
    {
        await group.TransferLeadership(group.ShutdownTransferLimit).ConfigureAwait(false);
        await group.Stop(TimeSpan.Zero, default).WaitAsync(LongestStop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!group.Stopped.IsCompleted)
            group.System.Log.Warning(
                "The node of group {0} has not stopped within {1} s, and the host goes on without it. Check whether "
                + "its disk or its state machine hangs", group.Name, LongestStop.TotalSeconds);
    }

    private static ActorSystem Adopt(ActorSystem system, HostedGroup node)
    {
        var groups = RaftGroups.Get(system);        // first the defaults, so that the options override them
        system.Settings.InjectTopLevelFallback(node.Options.ToSystemConfig(groups.HostedDefaults is null));
        return system;
    }

    private Task End(Func<RaftGroup, Task> stop)
    {
        List<RaftGroup> groups;
        lock (_gate)
            groups = [.. _started.Select(node => node.Group).OfType<RaftGroup>()];
        return _own is { } own
            ? CoordinatedShutdown.Get(own).Run(CoordinatedShutdown.ClrExitReason.Instance)
            : Task.WhenAll(groups.Where(group => !group.Stopped.IsCompleted).Select(stop));
    }

    private ActorSystem Create(RaftGroupOptions options)
    {
        // The host logs. Its serializers are those of this library, which never wait. It has no clients of the
        // application, so each node can write to a connection of its own: see remote.conf.
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "raft").AddHocon(
            $$"""
            akka { loggers = [], stdout-loglevel = OFF }
            {{Ticks}}
            akka.remote.use-passive-connections = off
            {{RemotingAdvice.Dispatcher}} = {{Node.DirectDispatcher.Path}}
            """,
            HoconAddMode.Append).AddHocon(PeerGuard.Settings, HoconAddMode.Append);
        if (!AkkaTls.Searches(options.ToConfig().GetConfig($"{AkkaTls.Section}.certificate")))
            akka.WithRaftTransport();
        // The groups share the port, whichever of them starts first.
        foreach (var other in provider.GetServices<HostedGroup>().Where(one => one.Options != options))
            PeerPort.Configure(akka, other.Options);
        HostedNodes.Configure(akka, options, isFirst: true);
        PeerPort.Check(akka.Configuration.Value, options);
        var system = ActorSystem.Create("raft", akka.Configuration.Value);
        PeerSecurity.Of(system).IsGuarded = true;
        system.EventStream.Subscribe(
            system.ActorOf(Props.Create(() => new LogForwarder(loggers)), "log"), typeof(LogEvent));
        return system;
    }

    /// <summary>
    /// Forwards the log events of the actors to the host's loggers, with the class that logs as the category.
    /// </summary>
    private sealed class LogForwarder(ILoggerFactory loggers) : UntypedActor
    {
        protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

        protected override void OnReceive(object message)
        {
            if (message is not LogEvent happened)
                return;
            var (log, level) = (loggers.CreateLogger(NameOf(happened)), LevelOf(happened));
            if (log.IsEnabled(level))
                log.Log(level, default, happened, happened.Cause, static (one, _) => $"{one.Message}");
        }

        private static string NameOf(LogEvent happened) => happened.LogClass.FullName ?? happened.LogSource;

        private static Microsoft.Extensions.Logging.LogLevel LevelOf(LogEvent happened) => happened.LogLevel() switch
        {
            Akka.Event.LogLevel.ErrorLevel => Microsoft.Extensions.Logging.LogLevel.Error,
            Akka.Event.LogLevel.WarningLevel => Microsoft.Extensions.Logging.LogLevel.Warning,
            Akka.Event.LogLevel.InfoLevel => Microsoft.Extensions.Logging.LogLevel.Information,
            _ => Microsoft.Extensions.Logging.LogLevel.Debug,
        };
    }
}
