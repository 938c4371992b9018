using Microsoft.AspNetCore.Http;

namespace Raft.AspNetCore;

/// <summary>
/// Recognises requests from web pages of other sites. A browser lets any page send them, with the user's cookies.
/// </summary>
internal static class OtherSites
{
    /// <summary>Why a request is refused, or null.</summary>
    /// <param name="request">The request.</param>
    /// <param name="hasData">Whether its answer has data. Any site may link to a page.</param>
    public static string? Refusal(HttpRequest request, bool hasData)
    {
        // Browsers send this header also without an Origin: for images, links and scripts. It is right behind a proxy
        // too, but they send it only over HTTPS and to this machine.
        var site = request.Headers["Sec-Fetch-Site"];
        if (site == "cross-site" && hasData)
            return "A page of another site may not read or change anything here.";
        return IsReadOnly(request.Method) || site == "same-origin" || request.Headers.Origin is not [{ } origin]
            || string.Equals(origin, $"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase)
            ? null
            : $"A page of {origin} may not change anything here.";
    }

    public static bool IsReadOnly(string method) =>
        HttpMethods.IsGet(method) || HttpMethods.IsHead(method) || HttpMethods.IsOptions(method);
}
