using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Raft.AspNetCore;

/// <summary>
/// <c>GET /v1/activity</c>: the numbers on the first screen of a group. The leader's are counters, from which a page
/// computes the rate and the latency. So it does not matter which process a load balancer picks for each request.
/// </summary>
internal static class ActivityApi
{
    public static async Task Serve(GroupSite site, HttpContext context)
    {
        if (await GroupSite.Reader.Timeout(context) is null)
            return;
        var leader = await GroupPolls.Of(site.Group).Leader.Latest(context.RequestAborted);
        var work = site.Machine?.Applied.PendingWork;
        await ContentsApi.Send(context, new JsonObject
        {
            ["timers"] = work?.TimerCount,
            ["effects"] = work?.Effects.Count,
            ["failingEffects"] = leader?.FailingEffects,
            ["leader"] = leader is null ? null : new JsonObject
            {
                ["term"] = leader.Status.Term,
                ["commands"] = leader.Status.Commands,
                ["commandMs"] = leader.Status.CommandMicroseconds / 1000.0,
                ["ageMs"] = (long)TimeProvider.System.GetElapsedTime(leader.At).TotalMilliseconds,
            },
        });
    }
}
