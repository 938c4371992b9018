using Microsoft.AspNetCore.Http;

namespace Raft.AspNetCore;

/// <summary>The status of a node.</summary>
internal static class StatusApi
{
    /// <summary>The reason if a node does not report its status.</summary>
    public const string NoStatus = "The node does not report its status: it is busy, or suspended.";

    public static async Task Serve(AdminSite site, HttpContext context)
    {
        if (await site.Node.Status(context.RequestAborted) is { } now)
            await context.Response.WriteAsJsonAsync(
                site.StatusOf(context, now), AdminJson.Bodies.StatusBody, cancellationToken: context.RequestAborted);
        else
            await Problems.NotReady(context, NoStatus);
    }
}
