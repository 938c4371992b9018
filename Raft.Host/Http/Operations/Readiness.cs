using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Protocol;

namespace Raft.Host.Http;

/// <summary>Whether this node is ready for clients: the answer of <c>GET /health/ready</c>.</summary>
/// <param name="maxApplyLag">The most committed entries that a ready node may still have to apply. 0 or more.</param>
internal sealed class Readiness(int maxApplyLag)
{
    /// <summary>The reason if a node does not report its status.</summary>
    public const string NoStatus = AspNetCore.StatusApi.NoStatus;

    private const string Stops = "The node stops.";

    private static readonly TimeSpan LongestQuiet = TimeSpan.FromSeconds(2);

    private volatile bool _isStopping;
    private long _requestAt;

    /// <summary>Derives the problems of the store.</summary>
    internal GroupProblems Judge { get; } = new(null, maxApplyLag);

    /// <summary>Makes a stopping node not ready, so that new clients use other nodes.</summary>
    public void Stop() => _isStopping = true;

    /// <summary>
    /// Closes the connections of a stopping node with their next answers. So a client does not send a request on a
    /// connection that the node closes at the same time.
    /// </summary>
    internal Task CloseConnections(HttpContext context, RequestDelegate next)
    {
        Volatile.Write(ref _requestAt, Stopwatch.GetTimestamp());
        if (_isStopping && HttpProtocol.IsHttp11(context.Request.Protocol))
            context.Response.Headers.Connection = "close";
        return next(context);
    }

    /// <summary>
    /// Waits until the clients of a stopping node use other nodes: until no request arrives for a while.
    /// This time begins now, because the clients that waited for the next leader have only just got their answers.
    /// </summary>
    /// <param name="limit">The longest wait.</param>
    internal async Task WaitForClients(TimeSpan limit)
    {
        var quiet = limit / 5 < LongestQuiet ? limit / 5 : LongestQuiet;
        Volatile.Write(ref _requestAt, Stopwatch.GetTimestamp());
        for (var clock = Stopwatch.StartNew();
            clock.Elapsed < limit && Stopwatch.GetElapsedTime(Volatile.Read(ref _requestAt)) < quiet;)
            await Task.Delay(quiet / 5);
    }

    /// <summary>Why the node is not ready, in a sentence; null if it is ready.</summary>
    /// <param name="now">The node's status; null if it did not answer.</param>
    public string? Problem(NodeStatus? now) =>
        _isStopping ? Stops
        : now is null ? NoStatus
        : HostHealth.WhyNotReady(now.Node, Judge.Of(now));
}
