using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Raft.Host.Http;

/// <summary>The media types that a client accepts (RFC 9110 §12.5.1).</summary>
internal static class Accepted
{
    private const string Json = "application/json";

    /// <summary>Whether a client prefers a type to JSON, which every client gets that does not choose.</summary>
    public static bool Prefers(HttpContext context, string type)
    {
        var accept = context.Request.Headers.Accept;
        if (accept.Count == 0 || !MediaTypeHeaderValue.TryParseList(accept, out var ranges))
            return false;
        var (wanted, json) = (Weight(ranges, type), Weight(ranges, Json));
        return wanted.Quality > 0 && wanted.CompareTo(json) > 0;
    }

    /// <summary>The quality of a type, and how exactly the client names it: the most exact range counts.</summary>
    private static (double Quality, int Exactness) Weight(IList<MediaTypeHeaderValue> ranges, string type)
    {
        var (quality, exactness) = (0.0, 0);
        foreach (var range in ranges)
        {
            var exact = range.MatchesAllTypes ? 1 : range.MatchesAllSubTypes ? 2 : 3;
            if (exact > exactness && new MediaTypeHeaderValue(type).IsSubsetOf(new(range.MediaType)))
                (quality, exactness) = (range.Quality ?? 1, exact);
        }
        return (quality, exactness);
    }
}
