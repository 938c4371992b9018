using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Raft.Host.Store;

namespace Raft.Host.Server;

/// <summary>Another API on the port of the HTTP API. It has its own form of tokens and of errors.</summary>
internal interface IOtherApi
{
    /// <summary>Adds its services before the server is built.</summary>
    void AddTo(IServiceCollection services);

    /// <summary>Adds its paths.</summary>
    void Map(IEndpointRouteBuilder routes);

    /// <summary>Whether a route is one of its own.</summary>
    bool Has(RouteEndpoint route);

    /// <summary>
    /// Whether a request is for it. Only the path may decide: a client chooses its headers, and the paths of the HTTP
    /// API must never skip their check. A path of an earlier version becomes the present one.
    /// </summary>
    bool Take(HttpRequest request);

    /// <summary>Whether one of its requests is a call of gRPC, which no page of a browser can send.</summary>
    bool IsGrpc(HttpRequest request);

    /// <summary>What serves a call of gRPC without routing; null for all other requests and unknown methods.</summary>
    RequestDelegate? MethodOf(HttpRequest request);

    /// <summary>The token of one of its requests, or null.</summary>
    string? TokenOf(HttpRequest request);

    /// <summary>Lets the body of one of its requests count in the memory that all bodies share.</summary>
    void CountBody(HttpContext context, MemoryBudget bodies);

    /// <summary>Ends a call of gRPC that a limit of the server refuses.</summary>
    /// <param name="context">The call.</param>
    /// <param name="status">The status that a request of HTTP would get.</param>
    /// <param name="reason">The reason, as a sentence.</param>
    void Refuse(HttpContext context, int status, string reason);
}
