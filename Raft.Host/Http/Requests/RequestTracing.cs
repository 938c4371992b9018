using System.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace Raft.Host.Http;

/// <summary>
/// One activity per request, of the source <see cref="SourceName"/>, below the client's own activity if the request has
/// a W3C traceparent. With a listener to ASP.NET Core the web server has an activity for the request already: then that
/// one gets the route, and there is no second one. Without a listener there is no activity.
/// </summary>
internal static class RequestTracing
{
    /// <summary>The source's name.</summary>
    public const string SourceName = "Raft.Host";

    private const string WebServer = "Microsoft.AspNetCore";

    private static readonly ActivitySource Source = new(SourceName);

    public static Task Trace(HttpContext context, RequestDelegate next) =>
        Source.HasListeners() ? Traced(context, next) : next(context);

    private static async Task Traced(HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        var ofServer = Activity.Current is { Source.Name: WebServer } current ? current : null;
        using var own = ofServer is null ? Start(request) : null;
        if ((ofServer ?? own) is not { } traced)
        {
            await next(context);
            return;
        }
        // The names are those of OpenTelemetry. The steps after this one change the path.
        traced.SetTag("http.request.method", request.Method);
        traced.SetTag("url.scheme", request.Scheme);
        traced.SetTag("url.path", request.Path.Value);
        await next(context);
        // The name has the route and not the path, so it is the same for all keys.
        if (KeyValueApi.RouteOf(context) is { } route)
        {
            traced.SetTag("http.route", route);
            traced.DisplayName = $"{request.Method} {route}";
        }
        traced.SetTag("http.response.status_code", context.Response.StatusCode);
        if (context.Response.StatusCode >= StatusCodes.Status500InternalServerError)
            traced.SetStatus(ActivityStatusCode.Error);
    }

    private static Activity? Start(HttpRequest request)
    {
        _ = ActivityContext.TryParse(
            request.Headers.TraceParent, request.Headers.TraceState, isRemote: true, out var caller);
        return Source.StartActivity(request.Method, ActivityKind.Server, caller);
    }
}
