using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>Whether a node is alive, ready and healthy: in its own forms, and in those of etcd.</summary>
/// <param name="store">Returns the status, and decides whether the node is ready.</param>
internal sealed class ProbesApi(StoreService store)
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
        var now = await store.Status(context.RequestAborted);
        if (store.WhyNotReady(now) is { } problem)
            await Problems.NotReady(context, problem);
        else
            await Write(context, new HealthBody("ready", now?.Alarm()));
    }

    // A full node is ready, as in etcd: clients must reach it to delete keys.
    private async Task ReadyAsText(HttpContext context)
    {
        var problem = store.WhyNotReady(await store.Status(context.RequestAborted));
        if (problem is not null)
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        await WriteLine(context, problem ?? "ok");
    }

    private async Task Health(HttpContext context)
    {
        var reason = ReasonOf(await store.Status(context.RequestAborted), context.Request.Query);
        if (reason is not null)
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync(
            reason is null ? """{"health":"true"}""" : $$"""{"health":"false","reason":"{{reason}}"}""");
    }

    /// <summary>
    /// Why the node is not healthy in the words of etcd, or null. Only its own problems count, because the others serve
    /// on, and a lag does not.
    /// </summary>
    internal static string? ReasonOf(NodeStatus? now, IQueryCollection query)
    {
        if (now is null)
            return "NO STATUS";
        var own = new GroupProblems(null, long.MaxValue).Of(now)
            .Where(problem => problem.Member == now.Node || problem.Member is null).ToList();
        var codes = own.ConvertAll(problem => problem.Code);
        if (codes.Contains(ProblemCode.MemberRemoved))
            return "REMOVED";
        if (codes.Contains(ProblemCode.StateFull) && !query["exclude"].Contains(AlarmBody.NoSpace))
            return $"ALARM {AlarmBody.NoSpace}";
        if (own.RemoveAll(problem => problem.Code is ProblemCode.Outvoted or ProblemCode.Repairing) > 0
            && !query["exclude"].Contains(AlarmBody.Corrupt))
            return $"ALARM {AlarmBody.Corrupt}";
        // Probes of liveness ask in this way. A restart does not bring a leader back.
        if (query["serializable"] == "true" || HostHealth.WhyNotReady(now.Node, own) is null)
            return null;
        return now.Leader is null || codes.Contains(ProblemCode.CutOff) ? "RAFT NO LEADER" : "NOT CAUGHT UP";
    }

    private static Task Write(HttpContext context, HealthBody body) =>
        context.Response.WriteAsJsonAsync(body, ApiJson.Bodies.HealthBody, cancellationToken: context.RequestAborted);

    private static Task WriteLine(HttpContext context, string text)
    {
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(text + "\n");
    }
}
