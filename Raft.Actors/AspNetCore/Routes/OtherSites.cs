using Microsoft.AspNetCore.Http;

namespace Raft.AspNetCore;

/// <summary>
/// Recognises requests from web pages of other sites. A browser lets any page send them, with the user's cookies.
/// </summary>
internal static class OtherSites
{
    /// <summary>The dashboard sends this header with its changes.</summary>
    private const string PageHeader = "X-Raft-Page";

    /// <summary>Why a request is refused, or null.</summary>
    /// <param name="request">The request.</param>
    /// <param name="hasData">Whether its answer has data. Any site may link to a page.</param>
    /// <param name="hasOwnCors">
    /// Whether the CORS policy was written for these routes, and so can decide which other origins may read.
    /// </param>
    public static string? Refusal(HttpRequest request, bool hasData, bool hasOwnCors = true)
    {
        // Browsers send this header also without an Origin: for images, links and scripts. It is right behind a proxy
        // too, but they send it only over HTTPS and to this machine.
        var site = request.Headers["Sec-Fetch-Site"];
        if (site == "cross-site" && hasData)
            return "A page of another site may not read or change anything here.";
        var isRead = IsReadOnly(request.Method);
        return (isRead && hasOwnCors) || site == "same-origin" || request.Headers.Origin is not [{ } origin]
            || IsOwn(origin, request)
            ? null
            : $"A page of {origin} may not {(isRead ? "read" : "change")} anything here.";
    }

    public static bool IsReadOnly(string method) =>
        HttpMethods.IsGet(method) || HttpMethods.IsHead(method) || HttpMethods.IsOptions(method);

    // A proxy may drop the port from Host, as nginx does with $host. Then a page on another port of the same machine
    // looks like ours, but a browser lets it send a header of its own only if a CORS policy allows that.
    private static bool IsOwn(string origin, HttpRequest request) =>
        string.Equals(origin, $"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase)
        || (request.Host.Port is null && request.Headers.ContainsKey(PageHeader)
            && request.Headers["Sec-Fetch-Site"].Count == 0
            && origin.StartsWith($"{request.Scheme}://{request.Host}:", StringComparison.OrdinalIgnoreCase));
}
