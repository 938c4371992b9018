using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Host.Security;

namespace Raft.Host.Server;

/// <summary>The web server of a port: Kestrel with its limits, TLS, and both versions of HTTP.</summary>
internal static class Listener
{
    // How long a sender may pause before the minimum rate counts.
    private static readonly TimeSpan BodyGrace = TimeSpan.FromSeconds(5);

    // The most bytes of a body that the server buffers before a handler reads them.
    private const int MaxBufferedBytes = 64 * 1024;

    // Clients of etcd open a stream for each watch, and wait without an error for a free one.
    private const int MaxStreams = 4096;

    // A connection to a machine that has died ends after a minute.
    private const int QuietSeconds = 30, ProbeSeconds = 10, Probes = 3;

    /// <summary>A server without defaults: it only does what is configured here.</summary>
    /// <param name="address">Where it listens.</param>
    /// <param name="asked">The limits of sizes, rates and times.</param>
    /// <param name="tls">Returns the current certificates; null for plain HTTP.</param>
    /// <param name="maxBodyBytes">The largest body.</param>
    /// <param name="gate">Limits the connections.</param>
    /// <param name="calls">The most calls of one connection of HTTP/2.</param>
    public static WebApplicationBuilder Prepare(
        IPEndPoint address, HttpLimits asked, Func<HttpTls>? tls, long maxBodyBytes, ConnectionGate gate,
        long calls = MaxStreams)
    {
        // A client that closes its connection during a watch reads its end, and no error.
        AppContext.SetSwitch("Microsoft.AspNetCore.Server.Kestrel.FinOnError", true);
        // The empty builder: no settings from the environment or from files, no log, no lifetime.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.Services.AddRoutingCore();
        var http2 = new Http2Endpoint(asked);
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.RequestHeaderEncodingSelector = AuthorityEncoding.Of;
            // A proxy that only ends TLS passes on calls with the scheme https.
            kestrel.AllowAlternateSchemes = true;
            var limits = kestrel.Limits;
            limits.MaxRequestBodySize = maxBodyBytes;
            limits.MaxConcurrentConnections = gate.MostSockets;
            limits.RequestHeadersTimeout = asked.HeaderTimeout;
            limits.KeepAliveTimeout = asked.IdleTimeout;
            limits.MinRequestBodyDataRate = new MinDataRate(asked.MinBodyBytesPerSecond, BodyGrace);
            // A head that is a little too large gets an answer from this class, and one that is far too large is cut
            // off by the server.
            limits.MaxRequestLineSize = asked.MaxHeaderBytes * 2;
            limits.MaxRequestHeadersTotalSize = asked.MaxHeaderBytes * 2;
            limits.MaxRequestBufferSize = Math.Max(MaxBufferedBytes, asked.MaxHeaderBytes * 2);
            limits.Http2.MaxStreamsPerConnection = (int)Math.Clamp(calls, 1, MaxStreams);
            limits.Http2.InitialStreamWindowSize = MaxBufferedBytes * 2;
            limits.Http2.InitialConnectionWindowSize = MaxBufferedBytes * 4;
            kestrel.Listen(address, listen =>
            {
                listen.Use(gate.Count).Use(Probe);
                listen.Use(tls is null ? http2.Select : ClientCertificate.Keep);
                if (tls is not null)
                    listen.UseHttps(new TlsHandshakeCallbackOptions
                    {
                        OnConnection = hello => new(ClientCertificate.Handshake(hello.Connection, tls)),
                        HandshakeTimeout = asked.HeaderTimeout,
                    });
            });
            if (tls is null)
                kestrel.Listen(http2, listen => listen.Protocols = HttpProtocols.Http2);
        });
        builder.Services.AddSingleton<IConnectionListenerFactory>(http2);
        // Saves a queue and a system call for each request. An idle connection needs 4 KiB more.
        builder.Services.Configure<SocketTransportOptions>(
            sockets => (sockets.IOQueueCount, sockets.WaitForDataBeforeAllocatingBuffer) = (0, false));
        return builder;
    }

    /// <summary>Where a running server listens.</summary>
    public static Uri AddressOf(WebApplication app) => new(app.Services.GetRequiredService<IServer>().Features
        .Get<IServerAddressesFeature>()!.Addresses.First());

    /// <summary>A quiet watch sends nothing, so only probes of TCP can find out that its client is gone.</summary>
    private static ConnectionDelegate Probe(ConnectionDelegate next) => connection =>
    {
        try
        {
            var socket = connection.Features.Get<IConnectionSocketFeature>()?.Socket;
            socket?.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket?.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, QuietSeconds);
            socket?.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProbeSeconds);
            socket?.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // The connection has ended already, or the system lacks one of the options.
        }

        return next(connection);
    };

    /// <summary>The process handles signals, because it must stop more than this server.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
