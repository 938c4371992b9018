using Akka.Actor;
using Microsoft.Extensions.Options;

namespace Raft.Actors.Hosting;

/// <summary>
/// Lets the web server finish its requests before the actor system stops. A <c>WebApplication</c> has that order by
/// itself, but other hosts can stop Akka.Hosting first, or both at once. Stopping a server twice does no harm.
/// </summary>
internal static class RequestDrain
{
    /// <summary>The first phase of CoordinatedShutdown.</summary>
    public const string Phase = "raft-drain-requests";

    // This package needs neither ASP.NET Core nor the generic host.
    private const string Settings = "Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting";
    private const string Options =
        $"Microsoft.Extensions.Options.IOptions`1[[{Settings}]], Microsoft.Extensions.Options";
    private const string Server =
        "Microsoft.AspNetCore.Hosting.Server.IServer, Microsoft.AspNetCore.Hosting.Server.Abstractions";

    /// <summary>The host's <c>ShutdownTimeout</c>.</summary>
    public static TimeSpan LimitOf(IServiceProvider services) =>
        (Type.GetType(Options) is { } options && services.GetService(options) is IOptions<object> host
            ? Type.GetType(Settings)?.GetProperty("ShutdownTimeout")?.GetValue(host.Value) as TimeSpan?
            : null) ?? TimeSpan.FromSeconds(30);

    public static void AddTo(CoordinatedShutdown shutdown, IServiceProvider services, CancellationToken stopping)
    {
        if (Type.GetType(Server) is not { } type || services.GetService(type) is not { } server)
            return;
        var stop = type.GetMethod("StopAsync")!.CreateDelegate<Func<CancellationToken, Task>>(server);
        var limit = LimitOf(services);
        shutdown.AddTask(Phase, "stop-the-web-server", async () =>
        {
            // A member that the cluster has downed must stop at once.
            if (stopping.IsCancellationRequested)
            {
                using var late = new CancellationTokenSource(limit);
                await stop(late.Token).ConfigureAwait(false);
            }

            return Akka.Done.Instance;
        });
    }
}
