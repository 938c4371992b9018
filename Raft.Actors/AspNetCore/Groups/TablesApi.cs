using System.Text;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>The tables of a <c>RaftTableMachine</c>, and an operator's requests for their indexes.</summary>
internal static class TablesApi
{
    public static async Task List(GroupSite site, HttpContext context)
    {
        if (await Begin(site, context) is not var (_, tables))
            return;
        try
        {
            await context.Response.WriteAsJsonAsync(new TablesBody(tables.Summarize()), MachineJson.Bodies.TablesBody);
        }
        catch (Exception broken) when (broken is IOException or InvalidDataException && !context.Response.HasStarted)
        {
            await Problems.NoAnswer(context, broken.Message);
        }
    }

    public static async Task ChangeIndex(GroupSite site, HttpContext context, TableRequestKind kind)
    {
        var request = TableMessages.Request(kind, Encoding.UTF8.GetBytes((string)context.Request.RouteValues["name"]!));
        if (await Begin(site, context) is var (asked, _)
            && await AdminRequestsApi.Order(site, context, request, asked) is { } done)
            await context.Response.WriteAsJsonAsync(
                new IndexChangedBody(done.Index), MachineJson.Bodies.IndexChangedBody);
    }

    /// <summary>Returns null after an answer with the error.</summary>
    private static async Task<(ListRequest Asked, ITables Tables)?> Begin(GroupSite site, HttpContext context)
    {
        if (await ContentsApi.Begin(site, context, "machine") is not { } asked)
            return null;
        if (site.Group.Link.Tables is { } tables)
            return (asked, tables);
        await Problems.NotFound(context, $"The group {site.Group.Name} is no RaftTableMachine, so it has no tables.");
        return null;
    }
}
