using Microsoft.AspNetCore.Http;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The status of a node.</summary>
internal static class StatusApi
{
    /// <summary>The reason if a node does not report its status.</summary>
    public const string NoStatus = ServingSymptoms.NoStatus;

    public static async Task Serve(AdminSite site, HttpContext context)
    {
        var asked = context.Request.Query["problems"];
        if (asked.Count > 0 && asked != "group")
            await Problems.BadRequest(context, "problems must be group, or absent for those that this node knows.");
        // The list is needed most when the node has stopped.
        else if ((await site.Status(context.RequestAborted) ?? (asked.Count > 0 ? site.Node.SilentStatus : null))
            is not { } now)
            await Problems.NotReady(context, NoStatus);
        else
        {
            var problems = await site.Node.Problems(now, ofAllMembers: asked.Count > 0);
            await context.Response.WriteAsJsonAsync(
                site.StatusOf(context, now) with { Problems = GroupProblemBody.Of(problems, site.SeesState(context)) },
                AdminJson.Bodies.StatusBody, cancellationToken: context.RequestAborted);
        }
    }
}
