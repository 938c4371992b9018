using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Raft.Host.Store;

namespace Raft.Host.Server;

/// <summary>Gives each request of each protocol its <see cref="Caller"/>, and records its end.</summary>
internal static class Callers
{
    // What the web server takes of a response before a write waits, beyond the memory of its connection.
    private const int Http1StreamBytes = 52 * 1024, Http2StreamBytes = 4 * 1024;

    /// <summary>The caller of a request that this class has passed on.</summary>
    public static Caller Of(HttpContext context) => context.Features.Get<Caller>()!;

    /// <summary>What the audit log will say about a request; null without an audit log.</summary>
    public static AuditNote? NoteOf(HttpContext context) => context.Features.Get<Caller>()?.Note;

    /// <summary>The other API that a request is for, or null.</summary>
    public static IOtherApi? OtherApiOf(HttpContext context) => context.Features.Get<IOtherApi>();

    /// <summary>Whether a request is a call of gRPC.</summary>
    public static bool IsGrpc(HttpContext context) => OtherApiOf(context)?.IsGrpc(context.Request) == true;

    /// <summary>
    /// Is cancelled when the client disconnects. A connection of HTTP/1 has one request at a time, so its own token is
    /// enough. <c>RequestAborted</c> would create a token for each request.
    /// </summary>
    public static CancellationToken Disconnected(HttpContext context) =>
        HttpProtocol.IsHttp11(context.Request.Protocol)
        && context.Features.Get<IConnectionLifetimeFeature>() is { } connection
            ? connection.ConnectionClosed
            : context.RequestAborted;

    /// <summary>Serves a request. Its caller keeps its memory until the client has read the response.</summary>
    /// <param name="service">The service.</param>
    /// <param name="context">The request.</param>
    /// <param name="token">The client's token, or null.</param>
    /// <param name="path">Returns the path for the audit log.</param>
    /// <param name="next">Serves it.</param>
    public static Task Serve(
        StoreService service, HttpContext context, string? token, Func<HttpContext, string> path, RequestDelegate next)
    {
        var shown = new Credentials(token, token is null ? context.Features.Get<ClientCertificate>()?.Name : null);
        var caller = new Caller(service, shown, context.Connection.RemoteIpAddress, Disconnected(context))
        {
            Abort = context.Abort,
            StreamBytes = HttpProtocol.IsHttp2(context.Request.Protocol) ? Http2StreamBytes : Http1StreamBytes,
            Note = service.Audit is null ? null : new AuditNote(context.Request.Method, path(context)),
        };
        context.Features.Set(caller);
        context.Response.RegisterForDispose(caller);
        return Serve(service.Audit, caller, context, next);
    }

    private static async Task Serve(AuditTrail? audit, Caller caller, HttpContext context, RequestDelegate next)
    {
        int? status = null;
        Actors.Client.ICheckedRights.Current = caller;
        try
        {
            // The writers of large JSON flush by themselves.
            var body = IsGrpc(context) ? PacedBody.Begin(context) : null;
            await next(context);
            if (body is { NeedsFlush: true })
                await body.FlushAsync();
            status = context.Response.StatusCode;
        }
        finally
        {
            if (audit is not null)
                await audit.End(caller, status);
        }

        // Otherwise the request could end, and free its memory, while the web server still has the whole response.
        if (caller.HasMemory && context.Response.HasStarted)
            await context.Response.BodyWriter.FlushAsync();
    }
}
