using System.Net;
using Raft.AspNetCore;

namespace Raft.Host.Client;

/// <summary>
/// Repeats a request that a load balancer has given to a process that cannot serve it. The next try reaches another
/// one. A write is repeated only if that process has said itself that it has no node.
/// </summary>
internal sealed class BalancerRetries(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const int Tries = 6;

    /// <summary>Whether a proxy reports a failure. Then nobody knows whether the node got the request.</summary>
    public static bool IsProxyFailure(HttpResponseMessage response) =>
        response.StatusCode is >= HttpStatusCode.BadGateway and <= HttpStatusCode.GatewayTimeout
        && response.Content.Headers.ContentType?.MediaType != Problems.ContentType;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (var left = Tries; ; left--)
        {
            var response = await base.SendAsync(request, cancellationToken);
            var mayRepeat = IsProxyFailure(response) ? request.Method == HttpMethod.Get
                : response is { StatusCode: HttpStatusCode.ServiceUnavailable, Headers.RetryAfter.Delta.Ticks: 0 };
            if (left == 1 || !mayRepeat)
                return response;
            response.Dispose();
        }
    }
}
