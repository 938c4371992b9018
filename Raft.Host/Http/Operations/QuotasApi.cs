using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Server;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Host.Http;

/// <summary>The quotas: limits for the bytes of the keys below a prefix.</summary>
/// <param name="users">Changes the users and quotas, which are replicated like the keys.</param>
/// <param name="node">Waits until this node has applied a change.</param>
/// <param name="requests">Reads the requests.</param>
internal sealed class QuotasApi(UserAdministration users, INodeOperations node, RequestReader requests)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/quotas", List);
        routes.MapPut("/v1/quotas", Set);
        routes.MapDelete("/v1/quotas", Remove);
    }

    private async Task List(HttpContext context)
    {
        if (await requests.Timeout(context) is { } timeout)
            await Answer(context, timeout);
    }

    private async Task Set(HttpContext context)
    {
        if (await requests.Timeout(context) is not { } timeout
            || await requests.Json(context, ApiJson.Bodies.QuotaBody) is not { } wanted)
            return;
        var quotas = users.View.Quotas;
        if (wanted is not { Prefix: not null, Bytes: >= 0 })
            await Problems.BadRequest(context, "prefix must be a string, and bytes a number from 0.");
        else if (wanted.Prefix.Length > 0 && KeyValueLimits.KeyProblem(wanted.Prefix) is { } problem)
            await Problems.BadRequest(context, problem.Replace("key", "prefix", StringComparison.Ordinal));
        else if (quotas.Count >= QuotaEnforcer.MaxQuotas && quotas.All(use => use.Quota.Prefix != wanted.Prefix))
            await Problems.Conflict(context, $"There are {quotas.Count} quotas, which is the limit: remove one first.");
        else
            await Change(context, new UserCommand.SetQuota(wanted.Prefix, wanted.Bytes), timeout);
    }

    private async Task Remove(HttpContext context)
    {
        if (await requests.Timeout(context, "prefix") is not { } timeout)
            return;
        var prefix = RequestReader.Target(context)["prefix"] ?? "";
        if (users.View.Quotas.All(use => use.Quota.Prefix != prefix))
            await Problems.NotFound(context, $"There is no quota for '{prefix}'.");
        else
            await Change(context, new UserCommand.SetQuota(prefix, null), timeout);
    }

    private async Task Change(HttpContext context, UserCommand command, TimeSpan timeout)
    {
        Callers.NoteOf(context)?.Change = command.Text();
        var (outcome, answer) = await users.Execute(command, timeout, context.RequestAborted);
        await (outcome switch
        {
            null => Problems.Of(context, answer),
            UserOutcome.Done => Answer(context, timeout, isChanged: true),
            _ => Problems.Conflict(context, "A node of an earlier version leads: upgrade all nodes first."),
        });
    }

    private async Task Answer(HttpContext context, TimeSpan timeout, bool isChanged = false)
    {
        if (await node.CatchUp(timeout, context.RequestAborted) is { } behind)
        {
            // The change is committed: "not committed" would be wrong.
            await (isChanged
                ? Problems.Of(context, new CommandAnswer.Unknown($"the quota is changed, but {behind}"))
                : Problems.NoAnswer(context, behind));
            return;
        }
        var body = new QuotasBody([.. users.View.Quotas.Select(
            use => new QuotaBody(use.Quota.Prefix, use.Quota.Bytes, use.Used))]);
        await context.Response.WriteAsJsonAsync(
            body, ApiJson.Bodies.QuotasBody, contentType: null, context.RequestAborted);
    }
}
