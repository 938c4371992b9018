using Grpc.AspNetCore.Server;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Live;
using Raft.Host.Server;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Host.Etcd;

/// <summary>
/// etcd's v3 API on the port of the HTTP API: the same keys, users and limits. Any node serves any call, over gRPC or
/// as JSON.
/// </summary>
internal sealed class EtcdApi : IOtherApi, IServiceMethodProvider<EtcdApi>
{
    public const string HealthService = "grpc.health.v1.Health";

    private const string Bearer = "Bearer ";

    // The gateway of etcd 3.3. Some clients still use it by default.
    private const string EarlierPrefix = "/v3beta";

    private static readonly string[] GrpcPaths = ["/etcdserverpb.", "/v3lockpb.", "/v3electionpb.", "/grpc.health.v1."];

    private readonly CallPipeline _edge;
    private readonly HealthCalls _health;
    private readonly Action<ServiceBinderBase> _bind;
    private Dictionary<string, RequestDelegate> _methods = [];

    /// <param name="service">The store.</param>
    /// <param name="users">The users.</param>
    /// <param name="monitor">Has the leader of this node.</param>
    /// <param name="cluster">The name of the cluster.</param>
    /// <param name="timeout">The time limit of a call without its own.</param>
    /// <param name="maxTimeout">The longest time limit.</param>
    /// <param name="diskBytes">Returns the size of the node's files, or null if it has none.</param>
    /// <param name="clients">The addresses for clients; null for only those of the settings.</param>
    /// <param name="peersHaveTls">Whether the nodes use TLS between them.</param>
    public EtcdApi(
        StoreService service, UserAdministration users, NodeMonitor monitor, string cluster, TimeSpan timeout,
        TimeSpan maxTimeout, Func<long>? diskBytes = null, ClientUrls? clients = null, bool peersHaveTls = false)
    {
        var calls = new EtcdCalls(cluster, monitor, service, timeout, maxTimeout);
        (_edge, _health) = (new CallPipeline(calls), new HealthCalls(monitor, service));
        var maintenance = new MaintenanceCalls(calls, diskBytes);
        var members = new ClusterCalls(
            calls, clients ?? new ClientUrls(users, "", () => monitor.Nodes.Pages), peersHaveTls ? "https" : "http");
        _bind = binder =>
        {
            KV.BindService(binder, new KeyValueCalls(calls));
            Watch.BindService(binder, new WatchCalls(calls));
            Lease.BindService(binder, new LeaseCalls(calls));
            Cluster.BindService(binder, members);
            Maintenance.BindService(binder, maintenance);
            Auth.BindService(binder, new AuthCalls(calls, users));
            Protocol.Lock.BindService(binder, new LockCalls(calls));
            Election.BindService(binder, new ElectionCalls(calls));
        };
    }

    public void AddTo(IServiceCollection services)
    {
        services.AddGrpc(options =>
        {
            options.MaxReceiveMessageSize = _edge.MaxBodyBytes;
            options.MaxSendMessageSize = null;
        });
        services.PostConfigure<GrpcServiceOptions>(options => options.CompressionProviders =
            [.. options.CompressionProviders.Select(compression => new LimitedCompression(compression, _edge))]);
        services.AddSingleton(this).AddSingleton<IServiceMethodProvider<EtcdApi>>(this);
    }

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<EtcdApi> context)
    {
        var grpc = new GrpcBinder(context, _edge);
        _bind(grpc);
        Health.BindService(grpc, _health);
    }

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGrpcService<EtcdApi>();
        _methods = routes.DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            .Where(route => route.Metadata.GetMetadata<GrpcMethodMetadata>() is not null)
            .ToDictionary(route => route.RoutePattern.RawText!, RequestDelegate (route) => context =>
            {
                context.SetEndpoint(route);
                context.RequestServices = routes.ServiceProvider;       // no call needs a scope
                return route.RequestDelegate!(context);
            });
        _bind(new JsonGateway(routes, _edge));
        // Patroni and scripts ask for it.
        routes.MapGet("/version", context => context.Response.WriteAsync(
            "{\"etcdserver\":\"" + MaintenanceCalls.ApiVersion
                + "\",\"etcdcluster\":\"" + MaintenanceCalls.StorageVersion
                + "\",\"storage\":\"" + MaintenanceCalls.StorageVersion + "\"}"));
    }

    public bool Has(RouteEndpoint route) => route.Metadata.GetMetadata<GrpcMethodMetadata>() is not null
        || route.DisplayName?.StartsWith("gRPC - ", StringComparison.Ordinal) == true
        || route.RoutePattern.RawText!.StartsWith(JsonGateway.Prefix + "/", StringComparison.Ordinal);

    public bool Take(HttpRequest request)
    {
        if (request.Path.StartsWithSegments(EarlierPrefix, out var rest))
            request.Path = new PathString(JsonGateway.Prefix).Add(rest);
        return IsGrpc(request.Path) || request.Path.StartsWithSegments(JsonGateway.Prefix);
    }

    // Browsers speak HTTP/2 only with a certificate for the name of the page.
    public bool IsGrpc(HttpRequest request) => IsGrpc(request.Path) && HttpProtocol.IsHttp2(request.Protocol)
        && request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true;

    public RequestDelegate? MethodOf(HttpRequest request) =>
        HttpMethods.IsPost(request.Method) && IsGrpc(request) ? _methods.GetValueOrDefault(request.Path.Value!) : null;

    /// <summary>Clients send the token in one of two fields, with or without a word before it.</summary>
    public string? TokenOf(HttpRequest request)
    {
        string? token = request.Headers["token"];
        token ??= request.Headers.Authorization;
        return token?.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) == true ? token[Bearer.Length..] : token;
    }

    public void CountBody(HttpContext context, MemoryBudget bodies)
    {
        context.Features.Set<IRequestBodyPipeFeature>(new CountedBody(context.Request.BodyReader, Share, _edge));

        MemoryBudget.Share Share()
        {
            var share = bodies.For(context.Connection.RemoteIpAddress, _edge.MaxBodyBytes);
            context.Response.RegisterForDispose(share);
            return share;
        }
    }

    public void Refuse(HttpContext context, int status, string reason)
    {
        var code = status switch
        {
            StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable => StatusCode.Unavailable,
            StatusCodes.Status404NotFound => StatusCode.Unimplemented,
            >= StatusCodes.Status500InternalServerError => StatusCode.Internal,
            _ => StatusCode.InvalidArgument,
        };
        context.Response.StatusCode = StatusCodes.Status200OK;
        context.Response.ContentType = "application/grpc";
        context.Response.Headers.GrpcStatus = $"{(int)code}";
        context.Response.Headers.GrpcMessage = Uri.EscapeDataString(reason);
    }

    // Each request asks this, so it allocates nothing.
    private static bool IsGrpc(PathString path)
    {
        foreach (var service in GrpcPaths)
        {
            if (path.Value.AsSpan().StartsWith(service))
                return true;
        }

        return false;
    }
}
