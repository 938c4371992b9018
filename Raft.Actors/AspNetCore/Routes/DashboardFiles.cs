using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Raft.AspNetCore;

/// <summary>The dashboard: static files of this assembly only.</summary>
internal static partial class DashboardFiles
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

    /// <summary>Sends an application's page. Its links are relative, to work below any path and any proxy.</summary>
    /// <param name="context">The request.</param>
    /// <param name="file">The name of the page.</param>
    /// <param name="root">The way from the page to the folder that has <c>dashboard/</c>.</param>
    public static async Task SendPage(HttpContext context, string file, string root)
    {
        Describe(context, file, []);
        // An application can replace the page's policy when the response starts. If its own has nonces, only tags that
        // carry them are loaded.
        await context.Response.StartAsync(context.RequestAborted);
        var policy = context.Response.Headers.ContentSecurityPolicy.ToString();
        var html = Encoding.UTF8.GetString(Files[file])
            .Replace($"\"/{Prefix}", $"\"{root}{Prefix}", StringComparison.Ordinal)
            .Replace("<body>", "<body class=\"embedded\">", StringComparison.Ordinal)
            .Replace("<script ", $"<script {NonceFor("script", policy)}", StringComparison.Ordinal)
            .Replace("<link ", $"<link {NonceFor("style", policy)}", StringComparison.Ordinal);
        await context.Response.WriteAsync(html, context.RequestAborted);
    }

    /// <summary>The attribute that a Content-Security-Policy requires of scripts or styles, or nothing.</summary>
    private static string NonceFor(string kind, string policy) =>
        Nonces().Matches(policy).Where(found => found.Groups[1].Value == kind || found.Groups[1].Value == "default")
            .OrderBy(found => found.Groups[1].Value != kind).FirstOrDefault() is { } nonce
            ? $"nonce=\"{nonce.Groups[2].Value}\" "
            : "";

    [GeneratedRegex(@"(\w+)-src(?:-elem)?\s[^;,]*'nonce-([\w+/=-]+)'")]
    private static partial Regex Nonces();

    private static Task Send(HttpContext context, string file, byte[] bytes, IEnumerable<string> others)
    {
        Describe(context, file, others);
        context.Response.ContentLength = bytes.Length;
        return context.Response.Body.WriteAsync(bytes, context.RequestAborted).AsTask();
    }

    private static void Describe(HttpContext context, string file, IEnumerable<string> others)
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
