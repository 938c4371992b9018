using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Client;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>The parameters of a request for a part of a list.</summary>
internal readonly record struct ListRequest(long From, int Count, TimeSpan Timeout, Freshness Freshness);

/// <summary>
/// What a group holds: the state, timers and effects of a <c>RaftMachine</c>, and the ids, events and snapshots of a
/// journal; and its commands. Each list comes in parts. Those of the state come from an immutable view, so the node's
/// thread has no work with them.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle")]
internal sealed class ContentsApi
{
    private const int DefaultCount = 100, MaxCount = 1000;

    /// <summary>A part near the end of a million items takes a while, and the application needs its cores.</summary>
    private readonly SemaphoreSlim _reading = new(2);

    public IEnumerable<(string Method, string Path, Func<GroupSite, HttpContext, Task> Serve)> Routes =>
    [
        ("GET", "/v1/state", (site, context) => OfMachine(site, context, "path", (machine, asked) =>
            machine is MachineCore core
                ? new StatePages(core).At(RequestReader.Target(context)["path"] ?? "", asked.From, asked.Count)
                : new([], null, 0) { Note = "The rows are in tables, which raft tables lists." })),
        ("GET", "/v1/timers", (site, context) => OfMachine(site, context, "", (machine, asked) =>
            PendingWorkLists.Timers(machine, site.Group.Link.ClockMs, asked))),
        ("GET", "/v1/commands", Commands),
        ("GET", "/v1/commands/{index}", CommandList.SendOne),
        ("GET", "/v1/effects", Effects),
        ("POST", "/v1/effects/retry", (site, context) => EffectRequests.Serve(site, context, EntryCause.Tick)),
        ("POST", "/v1/effects/give-up", (site, context) => EffectRequests.Serve(site, context, EntryCause.Effect)),
        ("POST", "/v1/effects/{id}/retry", (site, context) => PendingWorkLists.Order(site, context, EntryCause.Tick)),
        ("DELETE", "/v1/effects/{id}", (site, context) => PendingWorkLists.Order(site, context, EntryCause.Effect)),
        ("GET", "/v1/failures", AdminRequestsApi.Failures),
        ("DELETE", "/v1/failures", AdminRequestsApi.Dismiss),
        ("GET", "/v1/clock", AdminRequestsApi.Clock),
        ("POST", "/v1/clock/reset", AdminRequestsApi.ResetClock),
        ("GET", "/v1/tables/{name}/rows", TablesApi.Rows),
        ("GET", "/v1/journal/ids", Ids),
        ("GET", "/v1/journal/events", (site, context) => OfId(site, context, journal => journal.Events)),
        ("GET", "/v1/journal/snapshots", (site, context) => OfId(site, context, journal => journal.Snapshots)),
    ];

    /// <summary>Reads the parameters of a list. Returns null after an answer with the error.</summary>
    public static async Task<ListRequest?> Read(HttpContext context, params string[] others) =>
        await GroupSite.Reader.Timeout(context, ["from", "count", "consistency", "maxStaleness", .. others])
            is { } timeout
        && await RequestReader.Number(context, "from", 0, 0, long.MaxValue) is { } from
        && await RequestReader.Number(context, "count", DefaultCount, 1, MaxCount) is { } count
        && await RequestReader.Freshness(context) is { } freshness
            ? new ListRequest(from, (int)count, timeout, freshness)
            : null;

    public static Task Send(HttpContext context, ListPart part) => Send(context, new JsonObject
    {
        ["items"] = new JsonArray([.. part.Items]),
        ["next"] = part.Next,
        ["total"] = part.Total,
        ["note"] = part.Note,
        ["isPartial"] = part.IsPartial,
    });

    public static async Task Send(HttpContext context, JsonObject body)
    {
        context.Response.ContentType = "application/json; charset=utf-8";
        var options = new JsonWriterOptions { Encoder = AdminJson.Bodies.Options.Encoder };
        using (var json = new Utf8JsonWriter(context.Response.BodyWriter, options))
            body.WriteTo(json);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    /// <summary>Waits until this node is as fresh as the request asks. Returns null after an error.</summary>
    public static async Task<ListRequest?> Begin(
        GroupSite site, HttpContext context, string kind, params string[] others)
    {
        if (await Read(context, others) is not { } asked)
            return null;
        if (await site.Node.CatchUp(asked.Freshness, asked.Timeout, context.RequestAborted) is { } behind)
            await Problems.NoAnswer(
                context, $"{behind.TrimEnd('.')}. With consistency=stale, this node shows what it has.");
        else if (GroupSite.KindOf(site.Group) != kind)
            await Problems.NotFound(
                context, $"The group {site.Group.Name} is no {(kind == "machine" ? "RaftMachine" : kind)}.");
        else
            return asked;
        return null;
    }

    private static async Task Effects(GroupSite site, HttpContext context)
    {
        if (await Begin(site, context, "machine", "failing") is not { } asked)
            return;
        var failing = RequestReader.Target(context)["failing"];
        await (failing is null or "true" or "false"
            ? Answer(context, async () => await EffectList.Part(site, asked, failing == "true", context.RequestAborted))
            : Problems.BadRequest(context, "failing must be true or false."));
    }

    private static async Task Commands(GroupSite site, HttpContext context)
    {
        if (await Read(context) is { } asked)
            await Answer(context, async () => await CommandList.Part(site, asked, context.RequestAborted));
    }

    private static async Task Ids(GroupSite site, HttpContext context)
    {
        if (await Begin(site, context, "journal") is { } asked)
            await Answer(context, async () =>
                await site.Group.Journal!.Ids(asked.From, asked.Count, asked.Timeout, context.RequestAborted));
    }

    private static async Task Answer(HttpContext context, Func<Task<ListPart?>> read)
    {
        ListPart? part;
        try
        {
            part = await read();
        }
        catch (Exception broken)
            when (broken is IOException or InvalidDataException or ObjectDisposedException or TimeoutException)
        {
            await Problems.NoAnswer(context, broken.Message);
            return;
        }

        await (part is null ? Problems.NotFound(context, "The state has nothing at this path.") : Send(context, part));
    }

    private async Task OfMachine(
        GroupSite site, HttpContext context, string other, Func<HandlerHost, ListRequest, ListPart?> read)
    {
        if (await Begin(site, context, "machine", other) is { } asked)
            await InBackground(context, asked, () => read(PendingWorkLists.MachineOf(site), asked));
    }

    private async Task OfId(
        GroupSite site, HttpContext context, Func<IJournalContents, Func<string, long, int, ListPart>> list)
    {
        if (await Begin(site, context, "journal", "id") is not { } asked)
            return;
        await (RequestReader.Target(context)["id"] is { Length: > 0 } id
            ? InBackground(context, asked, () => list(site.Group.Journal!)(id, asked.From, asked.Count))
            : Problems.BadRequest(context, "The parameter id must have a persistence id."));
    }

    private async Task InBackground(HttpContext context, ListRequest asked, Func<ListPart?> read)
    {
        if (!await _reading.WaitAsync(asked.Timeout, context.RequestAborted))
        {
            await Problems.NoAnswer(context, "Too many lists are being read. Try again.");
            return;
        }

        await Answer(context, async () =>
        {
            try
            {
                return await Task.Run(read);
            }
            finally
            {
                _reading.Release();
            }
        });
    }
}
