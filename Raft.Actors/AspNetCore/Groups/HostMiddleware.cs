using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;

namespace Raft.AspNetCore;

/// <summary>
/// Keeps an application's middleware from falsifying the responses of <c>MapRaft</c>. A request timeout would end an
/// operation that has a time limit of its own. An output cache ignores <c>no-store</c>, and would serve old backups
/// without the check for administrators. A CORS policy for the application's API would let other pages read the state.
/// </summary>
internal static class HostMiddleware
{
    /// <summary>Marks the routes for middleware that runs after routing.</summary>
    public static void OptOut(IEndpointConventionBuilder routes) =>
        routes.WithMetadata(new OwnStart()).DisableRequestTimeout().CacheOutput(policy => policy.NoCache());

    /// <summary>The metadata that was added to <c>MapRaft</c> itself, and not to a group around it.</summary>
    public static IEnumerable<object> OwnOf(IEnumerable<object> metadata) =>
        metadata.SkipWhile(one => one is not OwnStart);

    /// <summary>
    /// Whether the application has called <c>RequireCors</c> on <c>MapRaft</c> itself. Otherwise the routes refuse
    /// other origins. They cannot use <c>DisableCors</c>, which fails in an application without that middleware.
    /// </summary>
    public static bool HasOwnCors(HttpContext context) =>
        OwnOf(context.GetEndpoint()!.Metadata).OfType<ICorsMetadata>().Any();

    /// <summary>Serves a request, and returns the status for the log.</summary>
    public static async Task<int> Serve(HttpContext context, RequestDelegate serve)
    {
        // Middleware that runs before routing has not seen the marks.
        context.Features.Get<IHttpRequestTimeoutFeature>()?.DisableTimeout();
        if (context.Features.Get<IOutputCacheFeature>() is { } cache)
            cache.Context.AllowCacheStorage = false;
        var response = context.Response;
        try
        {
            await Headers.Harden(context, serve);
            // WriteAsJsonAsync hides a cancellation.
            if (response.HasStarted || !context.RequestAborted.IsCancellationRequested)
                return response.StatusCode;
        }
        catch (OperationCanceledException) when (response is { HasStarted: true, ContentType: "text/event-stream" })
        {
            // A stream of events has no other end.
            return response.StatusCode;
        }
        catch (OperationCanceledException)
            when (context.RequestAborted.IsCancellationRequested || response.ContentType == "text/event-stream")
        {
            // It is answered below. A stream is cancelled before its start if the host stops.
        }

        await EndCancelled(context);
        return StatusCodes.Status503ServiceUnavailable;
    }

    /// <summary>
    /// Any middleware can cancel a request while its client still waits. Without an answer, that client would get the
    /// status 200.
    /// </summary>
    private static Task EndCancelled(HttpContext context)
    {
        if (context.Response.HasStarted
            || context.Response.BodyWriter is { CanGetUnflushedBytes: true, UnflushedBytes: > 0 })
        {
            context.Abort();
            return Task.CompletedTask;
        }

        (context.RequestAborted, context.Response.ContentLength) = (CancellationToken.None, null);
        return OtherSites.IsReadOnly(context.Request.Method)
            ? Problems.NoAnswer(context, "The application has cancelled the request.")
            : Problems.Write(context, Problems.Unavailable(
                "Outcome unknown", "The application has cancelled the request, but the change may still happen.",
                "unknown"));
    }

    private sealed class OwnStart;
}
