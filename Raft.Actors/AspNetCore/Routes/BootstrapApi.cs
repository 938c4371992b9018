using Microsoft.AspNetCore.Http;
using Raft.Actors;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>Takes the order to found the store, or all groups of an application.</summary>
internal static class BootstrapApi
{
    public const string Route = "/v1/bootstrap";

    public static readonly TimeSpan LongestTimeout = TimeSpan.FromMinutes(10);

    private static readonly RequestReader Requests = new(RaftBootstrap.DefaultTimeout, LongestTimeout);

    /// <param name="any">Any group of this process, or null if it has none.</param>
    /// <param name="context">The request.</param>
    public static async Task Serve(RaftGroup? any, HttpContext context)
    {
        if (await Requests.Timeout(context, "only", "dryRun") is not { } timeout)
            return;
        var target = RequestReader.Target(context);
        var only = target["only"]?.Split(',') ?? [];
        if (target["dryRun"] is not (null or "true" or "false") || !only.All(NodeId.IsValid))
            await Problems.BadRequest(context, "dryRun must be true or false, and only a list of groups or sets.");
        else if (any is null)
            await Problems.NoAnswer(context, RaftBootstrap.NoGroup);
        else
            await Answer(
                context, RaftBootstrap.Run(RaftGroups.Get(any.System), only, target["dryRun"] == "true", timeout));
    }

    private static async Task Answer(HttpContext context, Task<BootstrapResult> order)
    {
        try
        {
            await context.Response.WriteAsJsonAsync(await order, AdminJson.Bodies.BootstrapResult);
        }
        catch (BootstrapRefusedException refused)
        {
            var detail = $"Nothing was founded. {refused.Message}";
            await Problems.Write(context, new("Refused", StatusCodes.Status409Conflict, detail)
            {
                Reason = System.Text.Json.JsonNamingPolicy.CamelCase.ConvertName($"{refused.Reason}"),
                Command = refused.Command,
            });
        }
        catch (TimeoutException late)
        {
            await Problems.Write(context, Problems.Unavailable("Not complete", late.Message, "unknown"));
        }
    }
}
