using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Raft.Host.Security;

namespace Raft.Host.Http;

/// <summary>Limits the requests of one client, and the size of their heads.</summary>
internal sealed class RequestLimits(HttpLimits limits) : IDisposable
{
    private readonly RequestRate _rate = new(limits.MaxRequestsPerSecond);

    public void Dispose() => _rate.Dispose();

    public Task Check(HttpContext context, RequestDelegate next)
    {
        if (!_rate.Allows(context.Connection.RemoteIpAddress))
            return Problems.TooManyRequests(context, limits.MaxRequestsPerSecond);
        return HeadBytes(context) > limits.MaxHeaderBytes
            ? Problems.HeadTooLarge(context, limits.MaxHeaderBytes)
            : next(context);
    }

    private static long HeadBytes(HttpContext context)
    {
        const int separators = 4;       // ": " and the end of the line
        long bytes = context.Features.Get<IHttpRequestFeature>()!.RawTarget.Length;
        foreach (var (name, values) in context.Request.Headers)
        {
            foreach (var value in values)
                bytes += name.Length + (value?.Length ?? 0) + separators;
        }
        return bytes;
    }
}
