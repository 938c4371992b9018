using Microsoft.AspNetCore.Http;

namespace Raft.AspNetCore;

/// <summary>
/// The headers of every answer. Caches must not keep it: they would choose its lifetime themselves. Browsers must not
/// guess its type, run anything in it, or frame it.
/// </summary>
internal static class Headers
{
    private const string DenyAll = "default-src 'none'; frame-ancestors 'none'";

    public static Task Harden(HttpContext context, RequestDelegate next)
    {
        var headers = context.Response.Headers;
        headers.CacheControl = "no-store";
        // Of a cache that keeps answers nevertheless.
        headers.Vary = "Accept, Origin";
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        // No page of another site may include an answer as an image, a script or a style.
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        // The dashboard sets its own policy, which allows its own scripts and styles.
        headers.ContentSecurityPolicy = DenyAll;
        return next(context);
    }

    /// <summary>Begins a response without an end. Without the second header, nginx holds its events back.</summary>
    public static void OfStream(HttpContext context, string contentType)
    {
        context.Response.ContentType = contentType;
        context.Response.Headers["X-Accel-Buffering"] = "no";
    }
}
