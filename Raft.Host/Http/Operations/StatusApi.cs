using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Host.Api;
using Raft.Host.Live;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>The status of a node, and whether it is ready.</summary>
/// <param name="node">Returns the status.</param>
/// <param name="readiness">Decides whether the node is ready.</param>
/// <param name="identities">Knows whether the node has all users.</param>
/// <param name="demo">The demo's network, or null.</param>
internal sealed class StatusApi(
    INodeOperations node, Readiness readiness, Identities identities, DemoNetwork? demo)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/status", Status);
        routes.MapGet("/health/live", Live);
        routes.MapGet("/health/ready", Ready);
    }

    private async Task Status(HttpContext context)
    {
        if (await node.Status(context.RequestAborted) is { } now)
            await Write(context, WithSpeed(StatusBody.Of(now, node.Autopilot)), ApiJson.Bodies.StatusBody);
        else
            await Problems.NotReady(context, Readiness.NoStatus);
    }

    // Without this sentence, a user whose request fails would look for a fault.
    private StatusBody WithSpeed(StatusBody now) => demo is { Slow: > 1 and var slow } && now.Alarm is null
        ? now with
        {
            Alarm = string.Create(
                CultureInfo.InvariantCulture, $"The demo runs {slow:0.#} times slower: its page can select 1× again."),
        }
        : now;

    private static Task Live(HttpContext context) => Write(context, new HealthBody("live"), ApiJson.Bodies.HealthBody);

    private async Task Ready(HttpContext context)
    {
        var now = await node.Status(context.RequestAborted);
        if ((readiness.Problem(now) ?? identities.Problem) is { } problem)
            await Problems.NotReady(context, problem);
        else
            await Write(context, new HealthBody("ready", now?.Alarm()), ApiJson.Bodies.HealthBody);
    }

    private static Task Write<T>(HttpContext context, T body, JsonTypeInfo<T> type) =>
        context.Response.WriteAsJsonAsync(body, type, cancellationToken: context.RequestAborted);
}
