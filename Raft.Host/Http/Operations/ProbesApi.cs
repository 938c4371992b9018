using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Whether a node is alive, ready and healthy: in its own forms, and in those of etcd.</summary>
/// <param name="node">Returns the status.</param>
/// <param name="readiness">Decides whether the node is ready.</param>
/// <param name="identities">Knows whether the node has caught up since its start.</param>
internal sealed class ProbesApi(INodeOperations node, Readiness readiness, Identities identities)
{
    // HAProxy's checks send OPTIONS.
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Options];

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMethods("/health/live", Methods, context => Write(context, new HealthBody("live")));
        routes.MapMethods("/health/ready", Methods, Ready);
        routes.MapMethods("/livez", Methods, context => WriteLine(context, "ok"));
        routes.MapMethods("/readyz", Methods, ReadyAsText);
        routes.MapMethods("/health", Methods, Health);
    }

    private async Task Ready(HttpContext context)
    {
        var now = await node.Status(context.RequestAborted);
        if (Problem(now) is { } problem)
            await Problems.NotReady(context, problem);
        else
            await Write(context, new HealthBody("ready", now?.Alarm()));
    }

    // A full node is ready, as in etcd: clients must reach it to delete keys.
    private async Task ReadyAsText(HttpContext context)
    {
        var problem = Problem(await node.Status(context.RequestAborted));
        if (problem is not null)
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        await WriteLine(context, problem ?? "ok");
    }

    private async Task Health(HttpContext context)
    {
        var reason = ReasonOf(await node.Status(context.RequestAborted), context.Request.Query);
        if (reason is not null)
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync(
            reason is null ? """{"health":"true"}""" : $$"""{"health":"false","reason":"{{reason}}"}""");
    }

    private string? Problem(NodeStatus? now) => readiness.Problem(now) ?? identities.Problem;

    /// <summary>Why the node is not healthy, or null. Only its own alarms count: the others serve on.</summary>
    private string? ReasonOf(NodeStatus? now, IQueryCollection query)
    {
        if (now is null)
            return "NO STATUS";
        if (now.Serving.Has(Hindrances.Removed))
            return "REMOVED";
        if (now.SizeAlarm() is not null && !query["exclude"].Contains(AlarmBody.NoSpace))
            return $"ALARM {AlarmBody.NoSpace}";
        if (now.Serving.Has(Hindrances.Diverged | Hindrances.Repairing)
            && !query["exclude"].Contains(AlarmBody.Corrupt))
            return $"ALARM {AlarmBody.Corrupt}";
        // Probes of liveness ask in this way. A restart does not bring a leader back.
        if (query["serializable"] == "true")
            return null;
        if (now.Serving.Has(Hindrances.NoLeader | Hindrances.CutOff))
            return "RAFT NO LEADER";
        // The alarms above are left, if the probe excludes them.
        var others = ~(Hindrances.Diverged | Hindrances.Repairing);
        return !now.Serving.WithAnyLag().Has(others) && identities.Problem is null ? null : "NOT CAUGHT UP";
    }

    private static Task Write(HttpContext context, HealthBody body) =>
        context.Response.WriteAsJsonAsync(body, ApiJson.Bodies.HealthBody, cancellationToken: context.RequestAborted);

    private static Task WriteLine(HttpContext context, string text)
    {
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(text + "\n");
    }
}
