using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.AspNetCore;
using Raft.Host.Api;

namespace Raft.Host.Http;

/// <summary>
/// The dashboard at <c>/</c>: the page connects to every node itself, so each node
/// accepts the pages of the others, and no other pages.
/// </summary>
/// <param name="node">The node that serves it.</param>
/// <param name="nodes">Returns every node's HTTP address, as browsers reach it.</param>
/// <param name="demo">The demo's remote control, if a demo started this node.</param>
internal sealed class DashboardApi(string node, Func<IReadOnlyDictionary<string, string>> nodes, DemoAccess? demo)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/", context => Send(context, "index.html"));
        routes.MapGet("/dashboard/{file}", context => Send(context, (string)context.Request.RouteValues["file"]!));
        routes.MapGet("/v1/dashboard", Describe);
    }

    /// <summary>
    /// The origins of pages at these addresses. A browser reaches the pages of 127.0.0.1 at localhost too.
    /// </summary>
    public static HashSet<string> Origins(IEnumerable<string> addresses) => addresses
        .SelectMany(
            address => new[] { address, address.Replace("//127.0.0.1:", "//localhost:", StringComparison.Ordinal) })
        .ToHashSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Allows the pages of the cluster's nodes to use the API of this node (the CORS protocol of the Fetch standard).
    /// </summary>
    public Task AllowOrigin(HttpContext context, RequestDelegate next)
    {
        var (request, response) = (context.Request, context.Response);
        if (request.Headers.Origin is not [{ } origin] || !Origins(nodes().Values).Contains(origin)
            || !request.Path.StartsWithSegments("/v1", StringComparison.Ordinal) || request.Path == "/v1/dashboard")
            return next(context);
        response.Headers.AccessControlAllowOrigin = origin;
        if (request.Method != HttpMethods.Options || request.Headers.AccessControlRequestMethod.Count == 0)
            return next(context);
        response.Headers.AccessControlAllowMethods = "GET, PUT, DELETE";
        response.Headers.AccessControlAllowHeaders =
            "Authorization, If-Match, If-None-Match, X-Raft-Session, X-Raft-Sequence";
        response.Headers.AccessControlMaxAge = "600";
        response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    private Task Send(HttpContext context, string file)
    {
        if (file == "worker.js")
            context.Response.Headers["Service-Worker-Allowed"] = "/";
        return DashboardFiles.Send(context, file, nodes().Values.Append(demo?.Control).OfType<string>());
    }

    private Task Describe(HttpContext context)
    {
        // Only a page with a loopback name gets the demo's token: an attacker can make another name resolve to this
        // node.
        var access = IsLoopback(context.Request.Host.Host) ? demo : null;
        return context.Response.WriteAsJsonAsync(
            new DashboardBody(node, nodes(), access), FeedJson.Bodies.DashboardBody,
            cancellationToken: context.RequestAborted);
    }

    private static bool IsLoopback(string host) =>
        host == "localhost"
        || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
}
