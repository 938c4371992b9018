using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Raft.Actors.Hosting;

/// <summary>
/// The actor system of a host's groups: the one that the application registered, or a new one that starts and stops
/// with the host.
/// </summary>
internal sealed class HostedSystem(IServiceProvider provider, ILoggerFactory loggers) : IHostedService
{
    private readonly Lock _gate = new();
    private ActorSystem? _own;

    /// <summary>Returns the actor system. A new one is created with the options of the first group.</summary>
    public ActorSystem For(RaftGroupOptions options)
    {
        if (provider.GetService<ActorSystem>() is { } theirs)
        {
            var groups = RaftGroups.Get(theirs);        // first the defaults, so that the options override them
            theirs.Settings.InjectTopLevelFallback(options.ToSystemConfig(groups.HostedDefaults is null));
            return theirs;
        }

        lock (_gate)
            return _own ??= Create(options);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Stops the actor system, if this class created it. The host calls this after it has stopped the groups.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken) => _own is { } own
        ? CoordinatedShutdown.Get(own).Run(CoordinatedShutdown.ClrExitReason.Instance).WaitAsync(cancellationToken)
        : Task.CompletedTask;

    private ActorSystem Create(RaftGroupOptions options)
    {
        // The host logs and stops it. Its serializers are those of this library, which never wait. It has no clients
        // of the application, so each node can write to a connection of its own: see remote.conf.
        var own = Akka.Configuration.ConfigurationFactory.ParseString($$"""
            akka { loggers = [], stdout-loglevel = OFF, coordinated-shutdown.run-by-clr-shutdown-hook = off }
            akka.remote.use-passive-connections = off
            akka.remote.use-dispatcher = {{Node.DirectDispatcher.Path}}
            """);
        var system = ActorSystem.Create(
            "raft",
            options.ToSystemConfig(isFirst: true).WithFallback(options.ToRemoteConfig()).WithFallback(own)
                .WithFallback(RaftSettings.DefaultConfig()));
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
