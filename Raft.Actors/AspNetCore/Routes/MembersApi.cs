using System.Diagnostics;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// Lists and changes the members, and transfers leadership. Any node takes a request and forwards it to the leader.
/// </summary>
internal sealed class MembersApi(AdminSite site)
{
    public async Task Get(HttpContext context)
    {
        if (await site.Requests.Timeout(context, "consistency", "maxStaleness") is not { } timeout
            || await RequestReader.Freshness(context) is not { } freshness)
            return;
        if (await site.Node.CatchUp(freshness, timeout, context.RequestAborted) is { } reason)
            await Problems.NoAnswer(context, reason);
        else if (await site.Node.Status(context.RequestAborted) is { } seen)
            await Write(context, new MembersBody(Membership.Of(seen.Configuration)));
        else
            await Problems.NoAnswer(context, "the node is too busy to list the members");
    }

    public async Task Add(HttpContext context)
    {
        if (await site.Requests.Timeout(context) is not { } timeout
            || await site.Requests.Json(context, AdminJson.Bodies.MemberBody) is not { } wanted)
            return;
        if (Membership.Problem(wanted) is { } problem)
            await Problems.BadRequest(context, problem);
        else
            await Change(context, timeout, now => Membership.With(now, wanted));
    }

    public async Task Replace(HttpContext context)
    {
        if (await site.Requests.Timeout(context) is not { } timeout
            || await site.Requests.Json(context, WholeList) is not { } wanted)
            return;
        if (Membership.Problem(wanted) is { } problem)
            await Problems.BadRequest(context, problem);
        else
            await Change(context, timeout, now => Membership.Whole(now, wanted));
    }

    // The format of GET, or only the list.
    private static IReadOnlyList<MemberBody>? WholeList(JsonElement root) => root.ValueKind == JsonValueKind.Array
        ? root.Deserialize(AdminJson.Bodies.IReadOnlyListMemberBody)
        : root.Deserialize(AdminJson.Bodies.MembersBody)?.Members;

    public async Task Remove(HttpContext context)
    {
        if (await site.Requests.Timeout(context) is not { } timeout)
            return;
        var name = (string)context.Request.RouteValues["node"]!;
        await Change(
            context, timeout, now => Reconfiguration.Without(now, new NodeId(name)), $"{name} is not a member.");
    }

    private async Task Change(
        HttpContext context, TimeSpan timeout, Func<ClusterConfiguration, ChangeMembership?> wish,
        string notFound = "There is no such member.")
    {
        var (answer, members) = await site.Node.Members.Change(wish, timeout, cancel: context.RequestAborted);
        await (answer switch
        {
            CommandAnswer.Committed done => Write(
                context,
                new MembersBody(Membership.Of(members!), done.Index == 0 ? null : done.Index)
                {
                    Result = MemberEvidence.In(done),
                }),
            CommandAnswer.Refused when members is null => Problems.NotFound(context, notFound),
            _ => Problems.Of(context, answer),
        });
    }

    public async Task Transfer(HttpContext context)
    {
        if (await site.Requests.Timeout(context) is not { } timeout || await Target(context) is not { } wanted)
            return;
        if (wanted.To is not null && !NodeId.IsValid(wanted.To))
        {
            await Problems.BadRequest(context, "to must be the name of a member.");
            return;
        }

        var clock = Stopwatch.StartNew();
        var to = wanted.To is { } name ? new NodeId(name) : (NodeId?)null;
        var answer = await site.Node.Order(new TransferLeadership(to), timeout, context.RequestAborted);
        // The requested node already leads, so the request is done.
        var isDone = answer is CommandAnswer.Refused && to is not null
            && (await site.Node.Status(context.RequestAborted))?.Leader == to;
        if (answer is not CommandAnswer.Committed && !isDone)
        {
            await Problems.Of(context, answer);
            return;
        }

        var before = (answer as CommandAnswer.Committed)?.Term ?? 0;
        var left = timeout > clock.Elapsed ? timeout - clock.Elapsed : TimeSpan.Zero;
        var (leader, term) = await site.Node.NextLeader(before, left, context.RequestAborted);
        await context.Response.WriteAsJsonAsync(
            new TransferredBody(leader?.Value, term), AdminJson.Bodies.TransferredBody, contentType: null,
            context.RequestAborted);
    }

    // Without a body the leader chooses the next one.
    private async Task<TransferBody?> Target(HttpContext context) => context.Request.ContentLength is null or 0
        && context.Request.Headers.TransferEncoding.Count == 0
        ? new TransferBody()
        : await site.Requests.Json(context, AdminJson.Bodies.TransferBody);

    private static Task Write(HttpContext context, MembersBody body) =>
        context.Response.WriteAsJsonAsync(
            body, AdminJson.Bodies.MembersBody, contentType: null, context.RequestAborted);
}
