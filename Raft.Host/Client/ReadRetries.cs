using System.Net;
using Raft.AspNetCore;

namespace Raft.Host.Client;

/// <summary>
/// Repeats a read that a load balancer has given to a process that cannot serve it. The next try reaches another one.
/// </summary>
internal sealed class ReadRetries(HttpMessageHandler inner) : DelegatingHandler(inner)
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
            if (left == 1 || request.Method != HttpMethod.Get
                || !(IsProxyFailure(response) || response.Headers.RetryAfter?.Delta == TimeSpan.Zero))
                return response;
            response.Dispose();
        }
    }
}
