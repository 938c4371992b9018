using System.Text;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The tables of a <c>RaftTableMachine</c>, and an operator's requests for their indexes.</summary>
internal static class TablesApi
{
    public static async Task List(GroupSite site, HttpContext context)
    {
        if (await Begin(site, context) is not var (_, tables))
            return;
        await Answer(context, () => context.Response.WriteAsJsonAsync(
            new TablesBody([.. tables.Summarize().Select(table => site.IsAdmin ? table : WithoutRows(table))]),
            MachineJson.Bodies.TablesBody));
    }

    public static async Task Rows(GroupSite site, HttpContext context)
    {
        if (await Begin(site, context, "key", "after", "index", "value") is not var (asked, tables))
            return;
        var (name, target) = ((string)context.Request.RouteValues["name"]!, RequestReader.Target(context));
        var rows = new RowsRequest(name, target["key"], target["after"], asked.Count)
        {
            Search = (target["index"], target["value"]) is ({ } index, { } value) ? (index, value) : null,
        };
        await Answer(context, () => asked.From > 0
            ? Problems.BadRequest(context, "Rows have no numbers. Pass the value next of a page as after.")
            : (target["index"] ?? target["value"]) is not null && rows is { Search: null } or { Key: not null }
                ? Problems.BadRequest(context, "A search needs both index and value, and no key.")
            : tables.Browse(rows) is { } page
                ? context.Response.WriteAsJsonAsync(page, MachineJson.Bodies.RowsPage)
                : Problems.NotFound(context, $"The group {site.Group.Name} has no table '{name}'."));
    }

    public static Task DropIndex(GroupSite site, HttpContext context) =>
        OrderByName(site, context, TableRequestKind.DropIndex);

    public static Task RebuildIndex(GroupSite site, HttpContext context) =>
        OrderByName(site, context, TableRequestKind.RebuildIndex);

    public static Task AcceptFill(GroupSite site, HttpContext context) =>
        OrderByName(site, context, TableRequestKind.AcceptFill);

    public static async Task CancelJob(GroupSite site, HttpContext context)
    {
        if (await Order(site, context, TableRequestKind.CancelJob) is { } done
            && JobMessages.Read(done.Result) is { } job)
            await context.Response.WriteAsJsonAsync(
                new JobEndedBody(done.Index, job.State == RaftJobState.Cancelled, job.RowsDone),
                MachineJson.Bodies.JobEndedBody);
    }

    /// <summary>Returns false after an answer with the error. It needs no replica.</summary>
    public static async Task<bool> HasTables(GroupSite site, HttpContext context) =>
        site.Group.Link.Tables is not null || await Begin(site, context) is not null;

    private static async Task OrderByName(GroupSite site, HttpContext context, TableRequestKind kind)
    {
        if (await Order(site, context, kind) is { } done)
            await context.Response.WriteAsJsonAsync(
                new TablesChangedBody(done.Index), MachineJson.Bodies.TablesChangedBody);
    }

    /// <summary>
    /// Returns null after an answer with the error. The leader carries it out, so this host needs no replica.
    /// </summary>
    private static async Task<CommandAnswer.Committed?> Order(
        GroupSite site, HttpContext context, TableRequestKind kind)
    {
        var name = Encoding.UTF8.GetBytes((string)context.Request.RouteValues["name"]!);
        return await ContentsApi.Read(context) is { } asked && await HasTables(site, context)
            ? await AdminRequestsApi.Order(site, context, TableMessages.Request(kind, name), asked)
            : null;
    }

    /// <summary>The problems of an index or a migration quote rows.</summary>
    private static TableSummary WithoutRows(TableSummary table) => table with
    {
        Indexes = [.. table.Indexes.Select(index => index with { Problems = [] })],
        Work = [.. table.Work.Select(work => work with { Problems = [] })],
    };

    private static async Task Answer(HttpContext context, Func<Task> read)
    {
        try
        {
            await read();
        }
        catch (FormatException wrong)
        {
            await Problems.BadRequest(context, wrong.Message);
        }
        catch (Exception broken) when (
            broken is IOException or InvalidDataException or CommandFailedException && !context.Response.HasStarted)
        {
            await Problems.NoAnswer(context, broken.Message);
        }
    }

    /// <summary>Returns null after an answer with the error.</summary>
    private static async Task<(ListRequest Asked, TableEngine Tables)?> Begin(
        GroupSite site, HttpContext context, params string[] parameters)
    {
        if (await ContentsApi.Begin(site, context, "machine", parameters) is not { } asked)
            return null;
        if (site.Group.Link.Tables is { } tables)
            return (asked, tables);
        await Problems.NotFound(context, $"The group {site.Group.Name} is no RaftTableMachine, so it has no tables.");
        return null;
    }
}
