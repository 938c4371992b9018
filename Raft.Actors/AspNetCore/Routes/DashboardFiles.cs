using System.Reflection;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Raft.AspNetCore;

/// <summary>The dashboard: static files of this assembly only.</summary>
internal static class DashboardFiles
{
    private const string Prefix = "dashboard/";

    private static readonly Dictionary<string, byte[]> Files = Load();

    /// <summary>Sends a file, or sets the status 404.</summary>
    /// <param name="context">The request.</param>
    /// <param name="file">The name of the file.</param>
    /// <param name="others">The origins to which the page may connect, besides its own.</param>
    public static Task Send(HttpContext context, string file, IEnumerable<string> others)
    {
        if (Files.TryGetValue(file, out var bytes))
            return Send(context, file, bytes, others);
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }

    /// <summary>Sends a page with relative links, which work below any path and behind any proxy.</summary>
    /// <param name="context">The request.</param>
    /// <param name="file">The name of the page.</param>
    /// <param name="root">The way from the page to the folder that has <c>dashboard/</c>.</param>
    public static Task SendPage(HttpContext context, string file, string root)
    {
        var html = Encoding.UTF8.GetString(Files[file])
            .Replace($"\"/{Prefix}", $"\"{root}{Prefix}", StringComparison.Ordinal);
        return Send(context, file, Encoding.UTF8.GetBytes(html), []);
    }

    private static Task Send(HttpContext context, string file, byte[] bytes, IEnumerable<string> others)
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + $"connect-src {string.Join(' ', others.Prepend("'self'"))}; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers.CacheControl = "no-cache";
        // The files are the same for every client. Otherwise the page's worker would not find a file again that it
        // stored for a request with another Accept.
        headers.Remove(HeaderNames.Vary);
        context.Response.ContentType = TypeOf(file);
        context.Response.ContentLength = bytes.Length;
        return context.Response.Body.WriteAsync(bytes, context.RequestAborted).AsTask();
    }

    private static string TypeOf(string file) => Path.GetExtension(file) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".svg" => "image/svg+xml",
        _ => "application/octet-stream",
    };

    private static Dictionary<string, byte[]> Load()
    {
        var assembly = Assembly.GetExecutingAssembly();
        return assembly.GetManifestResourceNames().Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
            .ToDictionary(name => name[Prefix.Length..], name => Read(assembly, name), StringComparer.Ordinal);
    }

    private static byte[] Read(Assembly assembly, string name)
    {
        using var resource = assembly.GetManifestResourceStream(name)!;
        using var bytes = new MemoryStream();
        resource.CopyTo(bytes);
        return bytes.ToArray();
    }
}
