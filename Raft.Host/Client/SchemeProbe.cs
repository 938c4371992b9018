using System.Net;

namespace Raft.Host.Client;

/// <summary>
/// Finds out whether a node uses HTTPS where a client tried HTTP, or the other way round: the client only sees a
/// connection that breaks.
/// </summary>
internal static class SchemeProbe
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    /// <summary>What is wrong with the address, in a sentence; null when the scheme is not the reason.</summary>
    /// <param name="node">The address that failed.</param>
    /// <param name="cancel">Ends the attempt.</param>
    public static async Task<string?> Problem(Uri node, CancellationToken cancel)
    {
        var other = new UriBuilder(node) { Scheme = node.Scheme == "http" ? "https" : "http", Path = "/health/live" };
        var hasCertificate = false;
        using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        // No certificate is accepted: it is enough that there is one.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
        {
            hasCertificate = certificate is not null;
            return false;
        };
        using var http = new HttpClient(new EarlyResets(handler)) { Timeout = TimeLimit };
        try
        {
            using var answer = await http.GetAsync(other.Uri, cancel);
            // An application may lack the path. Proxies answer plain HTTP on their TLS port with 400.
            return answer.StatusCode != HttpStatusCode.BadRequest ? Sentence(node, other) : null;
        }
        catch (HttpRequestException)
        {
            return hasCertificate ? Sentence(node, other) : null;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return null;
        }
    }

    private static string Sentence(Uri node, UriBuilder other) =>
        $"{node.Authority} uses {other.Scheme.ToUpperInvariant()}: use {other.Scheme}://{node.Authority}"
        + node.AbsolutePath.TrimEnd('/');
}
