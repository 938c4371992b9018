using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The unhandled failures and the stored time of a <c>RaftMachine</c>, and the orders for them.</summary>
internal static class AdminRequestsApi
{
    public static async Task Failures(GroupSite site, HttpContext context)
    {
        if (await Begin(site, context) is not var (asked, work))
            return;
        var (count, kept) = (work.Failures.Count, work.Failures.Latest);
        var items = kept.Reverse().Skip((int)Math.Min(asked.From, kept.Count)).Take(asked.Count).Select(one =>
            new FailureBody(
                one.Index, JsonNamingPolicy.CamelCase.ConvertName($"{one.Kind}"), one.Name, one.Type, one.Reason,
                $"{one}"));
        var note = count > kept.Count ? $"Only the latest {kept.Count} are kept." : null;
        await context.Response.WriteAsJsonAsync(
            new FailuresBody([.. items], ListPart.NextOf(kept.Count, asked.From, asked.Count), count, note),
            MachineJson.Bodies.FailuresBody);
    }

    public static async Task Dismiss(GroupSite site, HttpContext context)
    {
        var user = OperatorAccess.UserOf(context);
        if (await ContentsApi.Begin(site, context, "machine", "upTo") is { } asked
            && await RequestReader.Number(context, "upTo", long.MaxValue, 0, long.MaxValue) is { } upTo
            && await Order(site, context, AdminRequests.Dismiss(user, upTo), asked) is { } done)
            await context.Response.WriteAsJsonAsync(
                new DismissedBody(done.Index, AdminRequests.AmountIn(done)), MachineJson.Bodies.DismissedBody);
    }

    public static async Task Clock(GroupSite site, HttpContext context)
    {
        if (await Begin(site, context) is not var (_, work))
            return;
        DateTimeOffset? stored = work.HasTime ? DateTimeOffset.FromUnixTimeMilliseconds(work.UtcMs) : null;
        await context.Response.WriteAsJsonAsync(
            new ClockBody(site.Self.Value, site.Group.Client.Time.GetUtcNow(), stored), MachineJson.Bodies.ClockBody);
    }

    public static async Task ResetClock(GroupSite site, HttpContext context)
    {
        if (await ContentsApi.Begin(site, context, "machine") is { } asked
            && await Order(site, context, AdminRequests.ResetTime(OperatorAccess.UserOf(context)), asked) is { } done)
            await context.Response.WriteAsJsonAsync(
                new ClockResetBody(done.Index, AdminRequests.AmountIn(done)), MachineJson.Bodies.ClockResetBody);
    }

    /// <summary>Returns null after an answer with the error.</summary>
    private static async Task<(ListRequest Asked, PendingWork PendingWork)?> Begin(GroupSite site, HttpContext context)
    {
        if (await ContentsApi.Begin(site, context, "machine") is not { } asked)
            return null;
        if (site.Machine is { } machine)
            return (asked, machine.Applied.PendingWork);
        await Problems.NoAnswer(context, "This node has no state now.");
        return null;
    }

    /// <summary>Returns null after an answer with the error.</summary>
    public static async Task<CommandAnswer.Committed?> Order(
        GroupSite site, HttpContext context, ReadOnlyMemory<byte> order, ListRequest asked)
    {
        var answer = await site.Group.Client.Execute(order, asked.Timeout, context.RequestAborted);
        if (answer is CommandAnswer.Committed done)
            return done;
        await Problems.Of(context, answer is CommandAnswer.Failed no ? new CommandAnswer.Refused(no.Reason) : answer);
        return null;
    }
}
