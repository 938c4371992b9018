using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Host.Api;
using Raft.Host.Live;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>The status of a node.</summary>
/// <param name="node">Returns the status.</param>
/// <param name="monitor">Has the numbers of the store, and the demo's network; or null.</param>
internal sealed class StatusApi(INodeOperations node, NodeMonitor? monitor)
{
    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/v1/status", Status);

    /// <summary>The status; null if the node does not report it in time.</summary>
    /// <param name="withCounts">Whether it has the numbers of keys, leases and watches.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<StatusBody?> Read(bool withCounts, CancellationToken cancel)
    {
        if (await node.Status(cancel) is not { } now)
            return null;
        var body = StatusBody.Of(now, node.Autopilot);
        return withCounts && monitor?.Watches.Counts is var (keys, leases, watchers)
            ? body with { Keys = keys, Leases = leases, Watchers = watchers }
            : body;
    }

    private async Task Status(HttpContext context)
    {
        if (await Read(Callers.Of(context).Allows(Demand.ReadAll), context.RequestAborted) is { } now)
            await context.Response.WriteAsJsonAsync(
                WithSpeed(now), ApiJson.Bodies.StatusBody, cancellationToken: context.RequestAborted);
        else
            await Problems.NotReady(context, Readiness.NoStatus);
    }

    // Without this sentence, a user whose request fails would look for a fault.
    private StatusBody WithSpeed(StatusBody now) => monitor?.Network is { Slow: > 1 and var slow } && now.Alarm is null
        ? now with
        {
            Alarm = string.Create(
                CultureInfo.InvariantCulture, $"The demo runs {slow:0.#} times slower: its page can select 1× again."),
        }
        : now;
}
