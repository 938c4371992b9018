using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Raft.Actors.Hosting;

/// <summary>
/// Lets the web server finish its requests before the actor system stops. A <c>WebApplication</c> has that order by
/// itself, but other hosts can stop Akka.Hosting first, or both at once. Stopping a server twice does no harm.
/// </summary>
internal static class RequestDrain
{
    /// <summary>
    /// Akka's handler of SIGTERM would not wait for the host at all. The new first phase is limited by the host's
    /// <c>ShutdownTimeout</c>, and not by its own time.
    /// </summary>
    public const string Hocon = $$"""
        akka.coordinated-shutdown {
          run-by-clr-shutdown-hook = off
          phases.{{Phase}}.timeout = 1h
          phases.before-service-unbind.depends-on = [{{Phase}}]
        }
        """;

    private const string Phase = "raft-drain-requests";

    // This package needs neither ASP.NET Core nor the generic host.
    private const string Settings = "Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting";
    private const string Options =
        $"Microsoft.Extensions.Options.IOptions`1[[{Settings}]], Microsoft.Extensions.Options";
    private const string Server =
        "Microsoft.AspNetCore.Hosting.Server.IServer, Microsoft.AspNetCore.Hosting.Server.Abstractions";

    public static void AddTo(ActorSystem system, IServiceProvider services)
    {
        if (Type.GetType(Server) is not { } type || services.GetService(type) is not { } server
            || services.GetService<IHostApplicationLifetime>()?.ApplicationStopping is not { } stopping)
            return;
        var stop = type.GetMethod("StopAsync")!.CreateDelegate<Func<CancellationToken, Task>>(server);
        var limit = Type.GetType(Options) is { } options && services.GetService(options) is IOptions<object> host
            ? Type.GetType(Settings)?.GetProperty("ShutdownTimeout")?.GetValue(host.Value) as TimeSpan?
            : null;
        CoordinatedShutdown.Get(system).AddTask(Phase, "stop-the-web-server", async () =>
        {
            // A member that the cluster has downed must stop at once.
            if (stopping.IsCancellationRequested)
            {
                using var late = new CancellationTokenSource(limit ?? TimeSpan.FromSeconds(30));
                await stop(late.Token).ConfigureAwait(false);
            }

            return Akka.Done.Instance;
        });
    }
}
