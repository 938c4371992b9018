using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Live;

namespace Raft.Host.Http;

/// <summary>
/// <c>PUT /v1/demo/network</c>, <c>POST /v1/demo/timeout</c>: the demo's orders to its nodes. Only the nodes of a demo
/// have these paths.
/// </summary>
internal sealed class DemoApi(DemoNetwork network, RequestReader requests)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPut("/v1/demo/network", Change);
        routes.MapPost("/v1/demo/timeout", TimeOut);
    }

    /// <summary>
    /// Whether a request has the demo's token; the comparison takes the same time for every wrong token.
    /// </summary>
    public static bool HasToken(HttpContext context, string token) =>
        context.Request.Headers[DemoNetwork.TokenHeader] is [{ } word]
        && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(word), Encoding.UTF8.GetBytes(token));

    private Task TimeOut(HttpContext context)
    {
        var isAllowed = HasToken(context, network.Token);
        context.Response.StatusCode = isAllowed ? StatusCodes.Status204NoContent : StatusCodes.Status403Forbidden;
        if (isAllowed)
            network.TimeOut();
        return Task.CompletedTask;
    }

    private async Task Change(HttpContext context)
    {
        if (!HasToken(context, network.Token))
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }
        if (await requests.Json(context, FeedJson.Bodies.DemoConditions) is not { } conditions)
            return;
        if (conditions.Isolated is null)
        {
            await Problems.BadRequest(context, "The body has no field 'isolated'.");
            return;
        }
        network.Change(conditions);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
