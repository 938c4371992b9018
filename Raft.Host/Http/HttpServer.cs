using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Client;
using Raft.AspNetCore;
using Raft.Host.Audit;
using Raft.Host.Configuration;
using Raft.Host.Live;
using Raft.Host.Security;
using Raft.Host.Server;
using Raft.Host.Store;
using Raft.Host.Store.Watches;
using Raft.Host.Users;

namespace Raft.Host.Http;

/// <summary>Where a node listens for clients, and the limits for their requests.</summary>
/// <param name="Address">The address to bind.</param>
/// <param name="Port">The port to bind; 0 for any free one.</param>
/// <param name="RequestTimeout">The timeout of a request without its own.</param>
/// <param name="MaxRequestTimeout">The longest timeout that a request may set.</param>
/// <param name="MaxConnections">The most connections that are served at a time.</param>
internal sealed record HttpSettings(
    IPAddress Address, int Port, TimeSpan RequestTimeout, TimeSpan MaxRequestTimeout, int MaxConnections)
{
    /// <summary>Returns the current certificates, for each connection; null for plain HTTP.</summary>
    public Func<HttpTls>? Tls { get; init; }

    /// <summary>
    /// More names that clients may use for this node, besides those of the cluster's pages. They matter only without
    /// tokens.
    /// </summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The tokens and their rights.</summary>
    public AccessTokens Tokens { get; init; } = AccessTokens.None;

    /// <summary>The rights of client certificates.</summary>
    internal CertificateRights Certificates { get; init; } = CertificateRights.None;

    /// <summary>Whether clients of etcd can list the members before they log in, also with tokens.</summary>
    internal bool HasPublicMembers { get; init; }

    /// <summary>Limits of sizes, rates and times.</summary>
    public HttpLimits Limits { get; init; } = new();

    /// <summary>The largest command of the cluster, and so the largest request.</summary>
    internal int MaxCommandBytes { get; init; } = 1552 * 1024;

    /// <summary>The memory for responses that clients have not read yet; null for a part of the heap.</summary>
    internal MemoryBudget? Responses { get; init; }

    /// <summary>The memory for clients, for the limits that have no value of their own.</summary>
    internal ClientMemory Memory { get; init; } = ClientMemory.Default;

    /// <summary>The folder for large responses.</summary>
    internal string SpoolFolder { get; init; } = Path.GetTempPath();

    /// <summary>Gets a line for the log when a limit refuses requests.</summary>
    internal Action<string> Refused { get; init; } = static _ => { };

    /// <summary>Where the node also serves health checks and metrics, without TLS and tokens; or null.</summary>
    internal IPEndPoint? Probes { get; init; }

    /// <summary>When the node reports that it is ready.</summary>
    public Readiness Readiness { get; init; } = new(int.MaxValue);
}

/// <summary>A node's HTTP API: keys and values, members, its log, its status, its health.</summary>
internal sealed class HttpServer : IAsyncDisposable
{
    // When a body is too large the server still reads up to this much of it, for five seconds at most: a client that
    // sends all of it before it reads the answer would otherwise get a reset.
    private const int MaxDiscardedBytes = 16 << 20;

    private readonly WebApplication _app;
    private readonly WebApplication? _probes;
    private readonly IOtherApi? _other;

    private HttpServer(WebApplication app, WebApplication? probes, IOtherApi? other, StoreService service) =>
        (_app, _probes, _other, Service) = (app, probes, other, service);

    /// <summary>Where it listens.</summary>
    public Uri Address => Listener.AddressOf(_app);

    /// <summary>The service below it, for protocols with ports of their own.</summary>
    internal StoreService Service { get; }

    /// <summary>
    /// Every method and path that it serves, such as <c>GET /v1/kv/{key}</c>, without the calls of etcd's API.
    /// </summary>
    internal IEnumerable<string> Routes => ((IEndpointRouteBuilder)_app).DataSources
        .SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
        .Where(route => _other?.Has(route) != true)
        .SelectMany(route => route.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods.Select(
            method => $"{method} {route.RoutePattern.RawText}"));

    /// <summary>Binds the port and begins to answer.</summary>
    /// <param name="settings">The address and the limits.</param>
    /// <param name="store">The store behind it.</param>
    /// <param name="operations">The node's operations for operators.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    public static Task<HttpServer> Start(HttpSettings settings, IKeyValueStore store, INodeOperations operations) =>
        Start(settings, store, operations, monitor: null);

    /// <summary>
    /// The same, with a monitor of the node, with users besides the tokens in the settings, and with another API.
    /// </summary>
    internal static async Task<HttpServer> Start(
        HttpSettings settings, IKeyValueStore store, INodeOperations operations, NodeMonitor? monitor,
        UserAdministration? users = null, AuditLog? audit = null, Func<StoreService, IOtherApi>? more = null)
    {
        var identities = new Identities(
            settings.Tokens, users?.View ?? new UserView(TimeProvider.System) { IsComplete = true })
        {
            Certificates = settings.Certificates,
            HasPublicMembers = settings.HasPublicMembers,
        };
        var unwatched = monitor is null ? new WatchHub(default, maxWatchers: 0, settings.Memory) : null;
        var service = ServiceOf(settings, store, operations, identities, monitor?.Watches ?? unwatched!, audit);
        var builder = Listener.Prepare(
            new IPEndPoint(settings.Address, settings.Port), settings.Limits, settings.Tls,
            RequestSize.MaxBodyBytes(settings.MaxCommandBytes, least: MaxDiscardedBytes),
            new ConnectionGate(settings.MaxConnections, settings.Limits.MaxConnectionsPerAddress)
            {
                Memory = service.Connections,
            },
            RequestLimits.CallsThatFit(service.Connections));
        builder.Services.AddSingleton(service.Limits).AddSingleton<IProblemWriter>(new ProblemWriter());
        var other = more?.Invoke(service);
        other?.AddTo(builder.Services);
        var app = builder.Build();
        foreach (var part in new IDisposable?[] { unwatched, service }.OfType<IDisposable>())
            app.Lifetime.ApplicationStopped.Register(part.Dispose);
        var bodies = new BodyReader(service.Bodies);
        var requests = new StoreRequests(settings.RequestTimeout, settings.MaxRequestTimeout, bodies);
        var dashboard = monitor is null
            ? null
            : new DashboardApi(monitor.Feed.Node, () => monitor.Nodes.Pages, monitor.Demo);
        var authorization = new Authorization(service, bodies);
        Guard(app, settings, service.Connections, other);
        app.Use((context, next) =>
            other?.MethodOf(context.Request) is { } method ? authorization.Serve(context, method) : next(context));
        app.Use(new HostCheck(settings, () => monitor?.Nodes.Pages.Values ?? []).Check);
        if (dashboard is not null)
            app.Use(dashboard.AllowOrigin);
        app.Use(RequestReader.Take);
        app.Use(KeyValueApi.TakeKey);
        // The steps above set the final path: /v1/kv/../../health/live is a key.
        app.Use(authorization.Serve);
        app.Use(RequestReader.ServeHead);
        var keyValues = new KeyValueApi(service, operations, requests);
        app.Use(keyValues.Serve);
        app.UseRouting();
        if (monitor is not null)
        {
            Open(app, monitor, dashboard!, requests);
            new WatchApi(monitor.Feed.Node, service, requests).Map(app);
        }
        keyValues.Map(app);
        new TransactionApi(service, requests).Map(app);
        if (users is not null)
        {
            new UsersApi(users, identities, operations, requests).Map(app);
            new QuotasApi(users, operations, requests).Map(app);
        }
        other?.Map(app);
        var site = new StoreSite(operations, service, requests, monitor);
        site.Map(app);
        var probes = await Observe(app, settings, service, site, monitor);
        RejectedRequests.Watch(app);
        await app.StartAsync();
        return new HttpServer(app, probes, other, service);
    }

    private static StoreService ServiceOf(
        HttpSettings settings, IKeyValueStore store, INodeOperations node, Identities identities, WatchHub watches,
        AuditLog? audit)
    {
        var (limits, memory) = (settings.Limits, settings.Memory);
        return new StoreService(store, node, identities, watches, audit)
        {
            MaxCommandBytes = settings.MaxCommandBytes,
            WhyNotReady = settings.Readiness.Problem,
            Responses = settings.Responses ?? MemoryBudget.ForResponses(limits.MaxResponseMemory, memory),
            Spools = new SpoolFolder(settings.SpoolFolder, limits.MaxResponseDisk),
            Connections = MemoryBudget.ForConnections(
                limits.MaxConnectionMemory > 0 ? limits.MaxConnectionMemory : memory.Connections),
            Bodies = new MemoryBudget(limits.MaxBodyMemory),
            Limits = new LimitLog(settings.Refused, TimeProvider.System),
        };
    }

    /// <summary>Adds the health checks and the metrics. Returns their second port, or null.</summary>
    private static async Task<WebApplication?> Observe(
        WebApplication app, HttpSettings settings, StoreService service, StoreSite site, NodeMonitor? monitor)
    {
        var (probes, metrics) = (new ProbesApi(service), new MetricsApi(site));
        app.Lifetime.ApplicationStopped.Register(metrics.Dispose);
        probes.Map(app);
        metrics.Map(app);
        return settings.Probes is { } address
            ? await ProbeServer.Start(address, settings, () => monitor?.Nodes.Pages.Values ?? [], probes, metrics)
            : null;
    }

    /// <summary>The steps that each request passes before anything looks at its client.</summary>
    private static void Guard(WebApplication app, HttpSettings settings, MemoryBudget calls, IOtherApi? other)
    {
        var limits = new RequestLimits(settings.Limits, calls);
        app.Lifetime.ApplicationStopped.Register(limits.Dispose);
        app.Use((context, next) =>
        {
            if (other?.Take(context.Request) == true)
                context.Features.Set(other);
            return next(context);
        });
        app.Use((context, next) => Callers.IsGrpc(context) ? next(context) : Headers.Harden(context, next));
        app.Use(settings.Readiness.CloseConnections);
        app.Use(RequestTracing.Trace);
        app.Use(AnswerFailures);
        app.Use((context, next) => ConnectionGate.Check(context, next, Problems.TooManyConnections));
        app.Use(limits.Check);
    }

    /// <summary>Accepts no more requests, and waits this long for open ones.</summary>
    public async Task Stop(TimeSpan grace)
    {
        using var timeout = new CancellationTokenSource(grace);
        await Task.WhenAll(_app.StopAsync(timeout.Token), _probes?.StopAsync(timeout.Token) ?? Task.CompletedTask);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        if (_probes is not null)
            await _probes.DisposeAsync();
    }

    private static void Open(WebApplication app, NodeMonitor monitor, DashboardApi dashboard, RequestReader requests)
    {
        dashboard.Map(app);
        if (monitor.Network is { } network)
            new DemoApi(network, requests).Map(app);
    }

    private static async Task AnswerFailures(HttpContext context, RequestDelegate next)
    {
        try
        {
            await next(context);
            if (context.Response is { StatusCode: >= 400, HasStarted: false, ContentType: null })
                await Problems.OfStatus(context);
        }
        catch (Microsoft.AspNetCore.Http.BadHttpRequestException bad) when (!context.Response.HasStarted)
        {
            context.Response.StatusCode = bad.StatusCode;
            await Problems.OfStatus(context);
        }
        catch (IOException) when (!context.Response.HasStarted && !context.RequestAborted.IsCancellationRequested)
        {
            // The web server's exception for a body with invalid chunks.
            context.Response.Headers.Connection = "close";
            await Problems.BadRequest(context, "The body cannot be read.");
        }
        catch (OperationCanceledException) when (Callers.Disconnected(context).IsCancellationRequested)
        {
            // The client disconnected, so there is no reader for the answer.
        }
        catch (OutOfMemoryException) when (!context.Response.HasStarted)
        {
            await Problems.NoMemory(context);
        }
        catch (Exception fault) when (!context.Response.HasStarted)
        {
            await Problems.Broken(context, fault);
        }
    }
}
