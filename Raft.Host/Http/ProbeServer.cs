using System.Net;
using Microsoft.AspNetCore.Builder;
using Raft.AspNetCore;
using Raft.Host.Security;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>
/// A second port, with plain HTTP and without tokens, for programs that have no certificate. It has only the health
/// checks and the metrics.
/// </summary>
internal static class ProbeServer
{
    private const int CallBytes = 4 << 20;
    private const int MaxConnections = 256, MaxConnectionsPerAddress = 32, MaxRequestsPerSecond = 100;

    /// <summary>Binds the port and begins to answer.</summary>
    /// <param name="address">Where it listens.</param>
    /// <param name="settings">The names of the node, and the limits of its port for clients.</param>
    /// <param name="pages">Returns the addresses of all nodes.</param>
    /// <param name="probes">The health checks.</param>
    /// <param name="metrics">The metrics.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<WebApplication> Start(
        IPEndPoint address, HttpSettings settings, Func<IEnumerable<string>> pages, ProbesApi probes,
        MetricsApi metrics)
    {
        var app = Listener.Prepare(
            address, settings.Limits, tls: null, maxBodyBytes: 0,
            new ConnectionGate(MaxConnections, MaxConnectionsPerAddress)).Build();
        var limits = new RequestLimits(
            settings.Limits with { MaxRequestsPerSecond = MaxRequestsPerSecond }, new MemoryBudget(CallBytes));
        app.Lifetime.ApplicationStopped.Register(limits.Dispose);
        app.Use(Headers.Harden);
        app.Use((context, next) => ConnectionGate.Check(context, next, Problems.TooManyConnections));
        app.Use(limits.Check);
        app.Use(new HostCheck(settings with { Tokens = AccessTokens.None }, pages).Check);
        app.Use(RequestReader.Take);
        app.Use(RequestReader.ServeHead);
        app.UseRouting();
        probes.Map(app);
        metrics.Map(app);
        await app.StartAsync();
        return app;
    }
}
