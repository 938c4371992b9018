using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Raft.AspNetCore;
using Raft.Host.Security;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Limits the requests of one client, and the size of their heads.</summary>
internal sealed class RequestLimits(HttpLimits limits, MemoryBudget calls) : IDisposable
{
    // What the web server and gRPC need for an open call with a small message.
    private const int CallBytes = 12 * 1024;

    private readonly RequestRate _rate = new(limits.MaxRequestsPerSecond);

    /// <summary>How many calls one connection may open. Its client lets further ones wait, without an error.</summary>
    public static long CallsThatFit(MemoryBudget calls) => calls.MostOfOne / 4 * 3 / CallBytes;

    public void Dispose() => _rate.Dispose();

    public Task Check(HttpContext context, RequestDelegate next)
    {
        if (!_rate.Allows(context.Connection.RemoteIpAddress))
            return Problems.TooManyRequests(context, limits.MaxRequestsPerSecond);
        var head = HeadBytes(context);
        if (head > limits.MaxHeaderBytes)
            return Problems.HeadTooLarge(context, limits.MaxHeaderBytes);
        // A connection of HTTP/1 has one request, so the memory of the connection covers that.
        if (!HttpProtocol.IsHttp2(context.Request.Protocol))
            return next(context);
        var call = calls.For(context.Connection.RemoteIpAddress);
        if (!call.Resize(CallBytes + (head * sizeof(char))))
            return Problems.Busy(context, Limit.ConnectionMemory);
        context.Response.RegisterForDispose(call);
        return next(context);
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
