using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The body of an order for several effects.</summary>
internal sealed record EffectIdsBody(IReadOnlyList<string?>? Ids);

/// <summary>
/// Retries several effects or gives them up. Each gets an entry of its own, and so its own result: some may succeed
/// while others have ended meanwhile.
/// </summary>
internal static class EffectRequests
{
    private const int MaxIds = 1000, MaxBodyBytes = 256 << 10;

    public static async Task Serve(GroupSite site, HttpContext context, EntryCause cause)
    {
        if (await ContentsApi.Begin(site, context, "machine") is not { } asked
            || await GroupSite.Reader.Json(context, AdminJson.Bodies.EffectIdsBody, MaxBodyBytes) is not { } body)
            return;
        if (body.Ids is not { Count: > 0 and <= MaxIds } ids || ids.Contains(null))
        {
            await Problems.BadRequest(context, $"The field ids must list 1 to {MaxIds} effects.");
            return;
        }

        var user = OperatorAccess.UserOf(context);
        var results = await Task.WhenAll(ids.OfType<string>().Distinct(StringComparer.Ordinal).Select(async id =>
        {
            var (outcome, answer) =
                await PendingWorkLists.OrderOne(site, id, cause, user, asked.Timeout, context.RequestAborted);
            return ResultOf(id, outcome, answer);
        }));
        await ContentsApi.Send(context, new JsonObject { ["items"] = new JsonArray([.. results]) });
    }

    /// <summary>What the route for one effect would answer, with its status.</summary>
    private static JsonObject ResultOf(string id, EffectRequestOutcome outcome, CommandAnswer answer)
    {
        if (answer is CommandAnswer.Committed done)
            return new() { ["id"] = id, ["status"] = StatusCodes.Status200OK, ["index"] = done.Index };
        var (_, status, detail, result, _, _) = PendingWorkLists.ProblemOf(id, outcome, answer);
        return new() { ["id"] = id, ["status"] = status, ["detail"] = detail, ["outcome"] = result };
    }
}
