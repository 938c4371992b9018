using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Raft.Actors.Hosting;

/// <summary>
/// Ties the end of an actor system of <c>AddAkka</c> to that of its application. Akka's handler of SIGTERM would not
/// wait for the host at all, so it is off. The host's own handler only signals that the application should stop: a
/// program that does not call <c>Run</c> may never stop its host, and wait for its actor system instead.
/// </summary>
internal static class HostStop
{
    /// <summary>
    /// The settings. The first new phase is limited by the host's <c>ShutdownTimeout</c>, and not by its own time. The
    /// second lets the application's tasks of all usual phases use the nodes.
    /// </summary>
    public static readonly Config Defaults = ConfigurationFactory.ParseString($$"""
        {{Hook}} = off
        akka.coordinated-shutdown.phases {
          {{RequestDrain.Phase}}.timeout = 1h
          before-service-unbind.depends-on = [{{RequestDrain.Phase}}]
          {{RaftGroupsExtension.StopPhase}}.depends-on = [before-actor-system-terminate]
          actor-system-terminate.depends-on = [before-actor-system-terminate, {{RaftGroupsExtension.StopPhase}}]
        }
        """);

    /// <summary>The setting of Akka's handler.</summary>
    public const string Hook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    /// <summary><c>Run</c> stops the host within milliseconds. The rest is for a busy machine.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>Call it while the host starts its services.</summary>
    public static void AddTo(ActorSystem system, IServiceProvider services)
    {
        if (services.GetService<IHostApplicationLifetime>()?.ApplicationStopping is not { } stopping)
            return;
        var (groups, shutdown) = (RaftGroups.Get(system), CoordinatedShutdown.Get(system));
        RequestDrain.AddTo(shutdown, services, stopping);
        stopping.Register(() => groups.All.ToList().ForEach(group => group.BeginStop()));
        // A program that has written "off" itself also ends its system itself. Merging keeps the parsed literal.
        if (!ReferenceEquals(system.Settings.Config.GetValue(Hook).Values[0], Defaults.GetValue(Hook).Values[0]))
            return;
        // Without a witness, a host that stops can only be given all of its time.
        var witness = new Witness();
        var patience = witness.Join(services.GetService<IHost>()) ? Patience : RequestDrain.LimitOf(services);
        var time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        stopping.Register(() => _ = RunUnless(Task.WhenAny(witness.HostStops, system.WhenTerminated)));

        async Task RunUnless(Task stops)
        {
            await stops.WaitAsync(patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stops.IsCompleted)
                return;
            system.Log.Info(
                "The application was told to stop {0} s ago, and nothing has stopped its host, so CoordinatedShutdown "
                + "runs now. To decide that moment yourself, set {1} = off with HoconAddMode.Prepend",
                patience.TotalSeconds, Hook);
            await shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Notices that the host has begun to stop. Only a lifecycle service is told that, and the code inside
    /// <c>AddAkka</c> runs too late to register one. So it joins the list that the running host keeps.
    /// </summary>
    private sealed class Witness : IHostedLifecycleService
    {
        private readonly TaskCompletionSource _stops = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task HostStops => _stops.Task;

        /// <summary>Returns false if the host has no such list.</summary>
        public bool Join(IHost? host)
        {
            var list = host?.GetType()
                .GetField("_hostedLifecycleServices", BindingFlags.Instance | BindingFlags.NonPublic);
            if (list?.FieldType.IsAssignableFrom(typeof(List<IHostedLifecycleService>)) != true)
                return false;
            var others = list.GetValue(host) as IEnumerable<IHostedLifecycleService> ?? [];
            list.SetValue(host, others.Append(this).ToList());      // the last one is told first
            return true;
        }

        public Task StoppingAsync(CancellationToken cancellationToken)
        {
            _stops.TrySetResult();
            return Task.CompletedTask;
        }

        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
