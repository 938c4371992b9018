using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Server;
using Raft.Host.Store;

namespace Raft.Host.Http;

/// <summary>The key-value store over HTTP. Any node answers: a follower forwards the request to the leader.</summary>
internal sealed class KeyValueApi(StoreService service, INodeOperations operations, StoreRequests requests)
{
    private const string Prefix = "/v1/kv/";
    private const string KeyRoute = Prefix + "{key}";
    private const string Forward = "forward";
    private const string Bytes = "application/octet-stream";

    private const string BadCondition = "If-Match and If-None-Match must be * or quoted log positions, such as \"17\". "
        + "ifIndex must be a log position, or 0 for a key that must not exist, and it needs no other condition.";

    private readonly KeyDetailsApi _details = new(service, requests);

    /// <summary>Serves reads and writes of a key without parameters. They are the most frequent requests.</summary>
    public Task Serve(HttpContext context, RequestDelegate next)
    {
        if (RequestReader.Target(context) is not { Key: not null, IsPlain: true })
            return next(context);               // the routes below serve all others
        var method = context.Request.Method;
        return HttpMethods.IsPut(method) ? Put(context)
            : HttpMethods.IsGet(method) ? Get(context)
            : next(context);
    }

    /// <summary>The route that serves a request; null when none does.</summary>
    public static string? RouteOf(HttpContext context) =>
        (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText
        ?? (KeyOf(context) is null ? null : KeyRoute);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPut(KeyRoute, context => OfKey(context, Put));
        routes.MapGet(KeyRoute, context => OfKey(context, GetOrDetails));
        routes.MapDelete(KeyRoute, context => OfKey(context, Delete));
        routes.MapGet("/v1/kv", context => HereOrForwarded(context, ListOrCount));
        routes.MapPost("/v1/sessions", OpenSession);
    }

    /// <summary>
    /// Runs before routing: takes the key from the bytes as they were sent, and gives routing a path of which the key
    /// is one plain segment, so that a key may contain slashes and dots.
    /// </summary>
    public static Task TakeKey(HttpContext context, RequestDelegate next)
    {
        var target = RequestReader.Target(context);
        if (!target.RawPath.StartsWith(Prefix, StringComparison.Ordinal))
            return next(context);

        if (RequestTarget.Decode(target.RawPath.AsSpan(Prefix.Length)) is not { } key)
            return Problems.BadRequest(context, "The key is not valid percent-encoded UTF-8.");
        if (KeyValueLimits.KeyProblem(key) is { } wrong)
            return Problems.BadRequest(context, wrong);
        target.Key = key;
        context.Request.Path = Prefix + "key";
        return next(context);
    }

    // Routing also accepts other spellings of the path, in which the key cannot be found.
    private Task OfKey(HttpContext context, RequestDelegate serve) => RequestReader.Target(context).Key is not null
        ? HereOrForwarded(context, serve)
        : Problems.NotFound(context, $"Keys are below {Prefix}, written exactly like this.");

    /// <summary>
    /// With <c>forward=false</c> a node serves the request only if it is the leader.
    /// </summary>
    private Task HereOrForwarded(HttpContext context, RequestDelegate serve) =>
        RequestReader.Target(context)[Forward] is { } forward ? Here(context, serve, forward) : serve(context);

    private async Task Here(HttpContext context, RequestDelegate serve, string forward)
    {
        if (forward is not ("true" or "false"))
            await Problems.BadRequest(context, "forward must be true or false.");
        else if (forward != "false")
            await serve(context);
        else if (await operations.Status(context.RequestAborted) is not { } status)
            await Problems.NotReady(context, Readiness.NoStatus);
        else if (status.Role == NodeRole.Leader)
            await serve(context);
        else
            await Problems.NotLeader(context, (status.Leader ?? operations.LastLeader)?.Value);
    }

    private async Task Put(HttpContext context)
    {
        if (await requests.Timeout(context, Forward, "ifIndex", "ttl") is not { } timeout
            || await TimeToLiveMs(context) is not { } timeToLiveMs)
            return;
        if (WriteOf(context) is not { } write)
            await Problems.BadRequest(context, BadCondition);
        else if (context.Request.Headers.ContentRange.Count > 0)
            await Problems.BadRequest(context, "A value is written as a whole: send all of it, without Content-Range.");
        else if (await requests.Bodies.Read(context, KeyValueLimits.MaxValueBytes, "value") is { } value)
            await Write(context, write with { Value = value, TimeToLiveMs = timeToLiveMs }, timeout);
    }

    private async Task Delete(HttpContext context)
    {
        if (await requests.Timeout(context, Forward, "ifIndex") is not { } timeout)
            return;
        await (WriteOf(context) is { } write
            ? Write(context, write, timeout)
            : Problems.BadRequest(context, BadCondition));
    }

    private async Task Write(HttpContext context, KeyWrite write, TimeSpan timeout)
    {
        switch (await service.Write(Callers.Of(context), write, timeout))
        {
            case KeyValueReply.Written written:
                context.Response.Headers.ETag = Preconditions.Tag(written.Index);
                await JsonAnswer.Written(context, write.Key, written.Index, written.Term);
                break;
            case KeyValueReply.Deleted deleted:
                var body = new DeletedBody(write.Key, deleted.Index, deleted.Term, deleted.Existed);
                await JsonAnswer.Send(context, body, ApiJson.Bodies.DeletedBody);
                break;
            case KeyValueReply.Mismatch mismatch when RequestReader.Target(context)["ifIndex"] is not null:
                await Problems.IndexMismatch(context, mismatch);
                break;
            case var reply:
                await Problems.Of(context, reply);
                break;
        }
    }

    private Task GetOrDetails(HttpContext context) =>
        RequestReader.Target(context)[KeyDetailsApi.DetailsParameter] is null
            ? Get(context)
            : _details.Details(context, Key(context));

    private Task ListOrCount(HttpContext context) =>
        RequestReader.Target(context)[KeyDetailsApi.CountParameter] is null ? List(context) : _details.Count(context);

    private async Task Get(HttpContext context)
    {
        if (await requests.Timeout(
            context, Forward, "consistency", "maxStaleness", "raw", "revision") is not { } timeout
            || await RequestReader.Freshness(context) is not { } freshness
            || await RevisionOf(context) is not (true, var revision))
            return;
        await (await service.Get(Callers.Of(context), Key(context), revision, freshness, timeout) is { } item
            ? Found(context, item)
            : Problems.NoSuchKey(context, Key(context)));
    }

    private static Task Found(HttpContext context, KeyValueItem item)
    {
        context.Response.Headers.ETag = Preconditions.Tag(item.Index);
        if (Preconditions.Has(context.Request.Headers)
            && Preconditions.Read(context.Request.Headers) is { } conditions)
        {
            if (!conditions.IsMatch(item.Index))
                return Problems.Of(context, new KeyValueReply.Mismatch(item.Index));
            if (!conditions.IsNoneMatch(item.Index))
            {
                context.Response.StatusCode = StatusCodes.Status304NotModified;
                return Task.CompletedTask;
            }
        }
        return WantsBytes(context) ? Raw(context, item) : ItemAnswers.Item(context, item);
    }

    private async Task List(HttpContext context)
    {
        if (await requests.Timeout(
            context, Forward, "consistency", "maxStaleness", "prefix", "after", "limit", "revision") is not { } timeout
            || await RequestReader.Freshness(context) is not { } freshness
            || await RevisionOf(context) is not (true, var revision))
            return;
        const int most = KeyValueLimits.MaxPageItems;
        if (await RequestReader.Number(context, "limit", most, 1, most) is not { } limit)
            return;
        var target = RequestReader.Target(context);
        var page = new KeyValueQuery.List(target["prefix"] ?? "", (int)limit, target["after"] ?? "");
        await ItemAnswers.List(context, await service.List(Callers.Of(context), page, revision, freshness, timeout));
    }

    private async Task OpenSession(HttpContext context)
    {
        if (await requests.Timeout(context) is not { } timeout)
            return;
        var session = await service.OpenSession(Callers.Of(context), timeout);
        await JsonAnswer.Send(context, new SessionBody(session), ApiJson.Bodies.SessionBody);
    }

    /// <summary>The time to live of a write, or 0. If it is not valid, the client has an answer.</summary>
    private static async ValueTask<long?> TimeToLiveMs(HttpContext context)
    {
        var reader = new TransactionReader();
        var timeMs = reader.TimeToLiveMs(RequestReader.Target(context)["ttl"]);
        if (reader.Problem is not { } problem)
            return timeMs;
        await Problems.BadRequest(context, problem);
        return null;
    }

    /// <summary>The revision to read, or null without one. If it is not valid, the client has an answer.</summary>
    private static async ValueTask<(bool IsValid, long? Revision)> RevisionOf(HttpContext context)
    {
        if (RequestReader.Target(context)["revision"] is null)
            return (true, null);
        var revision = await RequestReader.Number(context, "revision", 0, 0, long.MaxValue);
        return (revision is not null, revision);
    }

    /// <summary>A write without a value; null if its condition is not valid.</summary>
    // A condition is a header, or a parameter without quotes. If only one position is possible, the write has it, and
    // needs no read before it.
    private static KeyWrite? WriteOf(HttpContext context)
    {
        var write = new KeyWrite(Key(context), null) { Place = StoreRequests.Place(context) };
        var hasHeader = Preconditions.Has(context.Request.Headers);
        if (RequestReader.Target(context)["ifIndex"] is { } text)
            return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var position) && !hasHeader
                ? write with { IfIndex = position }
                : null;
        return !hasHeader ? write : Preconditions.Read(context.Request.Headers) switch
        {
            null => null,
            { OnlyIndex: { } only } => write with { IfIndex = only },
            var any => write with { MayFollow = index => any.IsMatch(index) && any.IsNoneMatch(index) },
        };
    }

    private static bool WantsBytes(HttpContext context) =>
        RequestReader.Target(context)["raw"] is not null || Accepted.Prefers(context, Bytes);

    private static Task Raw(HttpContext context, KeyValueItem item)
    {
        context.Response.ContentType = Bytes;
        context.Response.ContentLength = item.Value.Length;
        return context.Response.Body.WriteAsync(item.Value, context.RequestAborted).AsTask();
    }

    /// <summary>The key of a request; null if it has none.</summary>
    public static string? KeyOf(HttpContext context) => context.Features.Get<RequestTarget>()?.Key;

    private static string Key(HttpContext context) => KeyOf(context)!;
}
