using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>One request to a set of shards. With <c>from</c> and <c>count</c> it covers only a range of them.</summary>
/// <param name="groups">The groups of this process.</param>
/// <param name="set">The set.</param>
/// <param name="isAdmin">Whether the client may see text that quotes the state.</param>
internal sealed class SetsApi(ProcessGroups groups, SetBody set, bool isAdmin)
{
    /// <summary>So many shards are asked for their status at once.</summary>
    public const int AskedAtOnce = 32;

    /// <summary>The routes, each with its path below that of the set, and whether any user may use it.</summary>
    public static readonly (string Method, string Path, bool OnlyLooks, Func<SetsApi, HttpContext, Task> Serve)[] All =
    [
        ("GET", "/v1/status", true, (api, context) => api.Status(context)),
        ("GET", "/v1/placement", true, (api, context) => api.Placement(context)),
        ("GET", AdminRoute.Backup.Path, false, (api, context) => api.Backup(context)),
        ("POST", "/v1/members", false, (api, context) => api.Add(context)),
        ("DELETE", "/v1/members/{node}", false,
            (api, context) => api.Change(context, (string)context.Request.RouteValues["node"]!, null)),
    ];

    private IEnumerable<ShardPlace> Shards => ShardPlace.All(set.Name, set.Shards);

    private Actors.Placement.PlacedSet? Placed =>
        Shards.Select(shard => groups.Find(shard.Group)).FirstOrDefault(group => group is not null)?.Placed;

    private PlacementBody? Described => Placed is { } placed ? PlacementApi.Describe(placed) : null;

    /// <summary>Refuses a request that needs a replica of some shards in this process.</summary>
    public static Task NoReplica(HttpContext context, string shards)
    {
        context.Response.Headers.RetryAfter = "0";      // behind a load balancer, the next process may be a member
        var problem = Problems.Unavailable(
            "Unavailable", $"This process is no member of {shards}. Ask one that is.", "notCommitted");
        return Problems.Write(context, problem with { Reason = ProblemBody.NoReplica });
    }

    private static Task Refuse(HttpContext context, ProblemBody problem, SetChangeBody outcome)
    {
        var body = JsonSerializer.SerializeToNode(problem, AdminJson.Bodies.ProblemBody)!.AsObject();
        foreach (var (name, value) in JsonSerializer.SerializeToNode(outcome, SetJson.Bodies.SetChangeBody)!.AsObject())
            body[name] = value?.DeepClone();
        Problems.Begin(context, problem);
        context.Response.ContentType = Problems.ContentType;
        return context.Response.WriteAsync(body.ToJsonString(AdminJson.Bodies.Options), context.RequestAborted);
    }

    private async Task Status(HttpContext context)
    {
        if (await Range(context) is not var (shards, _))
            return;
        List<ShardBody> all = [];
        foreach (var some in shards.Chunk(AskedAtOnce))
            all.AddRange(await Task.WhenAll(some.Select(
                one => ShardStatus.Of(one.Group, groups.Find(one.Group), isAdmin, context.RequestAborted))));
        await context.Response.WriteAsJsonAsync(
            SetSummary.Of(set, all, Described) with { IsAdmin = isAdmin, NotReady = WhyNotReady() },
            SetJson.Bodies.SetStatusBody);
    }

    private string? WhyNotReady() =>
        Shards.Select(one => groups.Find(one.Group)?.Facts(asShard: true)).OfType<HealthFacts>().ToList()
            is [var any, ..] all && HostHealth.Of(HealthProbe.Ready, all) is { Status: HealthLevel.Unhealthy } verdict
            ? $"{any.Node} is not ready: {string.Join(", ", verdict.Codes)}"
            : null;

    private async Task Placement(HttpContext context)
    {
        if (await GroupSite.Reader.Timeout(context) is null)
            return;
        await (Described is { } body ? context.Response.WriteAsJsonAsync(body, SetJson.Bodies.PlacementBody)
            : Placed is null ? Problems.NotFound(context, $"The set {set.Name} has no raft.autopilot.replicas.")
            : Problems.NoAnswer(context, "This host is still starting."));
    }

    private async Task Add(HttpContext context)
    {
        if (await GroupSite.Reader.Json(context, SetJson.Bodies.SetMemberBody) is not { } wanted)
            return;
        var member = new MemberBody(wanted.Node, wanted.Address, wanted.Role, wanted.Priority);
        if (Membership.Problem(member) is { } problem)
            await Problems.BadRequest(context, problem);
        else if (wanted.Replaces is not null && !NodeId.IsValid(wanted.Replaces))
            await Problems.BadRequest(context, "replaces must be the name of a member.");
        else
            await Change(context, wanted.Node, wanted);
    }

    private async Task Change(HttpContext context, string node, SetMemberBody? wanted)
    {
        if (await Range(context) is not var (shards, timeout))
            return;
        if (Placed is { } placed)
        {
            await PlacementApi.Change(context, placed, node, wanted, shards, timeout);
            return;
        }

        var id = new NodeId(node);
        var spreads = wanted is null or { Priority: null, Replaces: null }
            && ShardPlace.All(set.Name, set.Shards).All(shard =>
                groups.Find(shard.Group)?.Link.Members is not { } now
                || PreferredLeader.FollowsTurns(now, shard.Index, id));
        // Each shard may overrun its limit by a try, and the answer must still reach the client.
        var all = await SetChanges.InSteps(
            shards, some => Task.WhenAll(some.Select(async one => groups.Find(one.Group) is { } shard
                ? await new ShardChange(id, wanted, spreads).Run(shard, timeout * 0.9, context.RequestAborted)
                : new ShardChangeBody(one.Group, ShardChangeBody.Failed, "This process does not have the shard."))),
            mayGiveUp: some => some.Any(one => groups.Find(one.Group) is not null));
        var outcome = SetSummary.Of(set.Name, node, wanted, all);
        if (all.Exists(shard => shard.Outcome == ShardChangeBody.Failed))
            await Refuse(context, Problems.Unavailable("Not complete", $"{outcome.Summary}.", "unknown"), outcome);
        else if (all.Count == set.Shards && all.TrueForAll(shard => shard.Outcome == ShardChangeBody.Skipped))
            await Refuse(context, new("Not found", StatusCodes.Status404NotFound, $"{outcome.Summary}."), outcome);
        else
            await context.Response.WriteAsJsonAsync(outcome, SetJson.Bodies.SetChangeBody);
    }

    private async Task Backup(HttpContext context)
    {
        if (await GroupSite.Reader.Timeout(context, "consistency", "maxStaleness") is not { } timeout
            || await RequestReader.Freshness(context) is not { } freshness)
            return;
        if (Shards.Where(one =>
            groups.Find(one.Group) is not ({ Own.State: not ReplicaState.Elsewhere } or { Placed: not null }))
            .ToList() is [_, ..] others)
        {
            await NoReplica(context, ShardPlace.Names(others));
            return;
        }

        var writer = new SetBackup.Writer(context.Response.Body, set.Name, set.Shards);
        var cancel = context.RequestAborted;
        context.Response.ContentType = "application/octet-stream";
        foreach (var shard in Shards.Select(one => groups.Find(one.Group)!))
        {
            try
            {
                using var backup = await new InspectionApi(SiteOf(shard)).FreshBackup(freshness, timeout, cancel);
                await writer.Add(backup, cancel);
            }
            catch (TimeoutException late) when (!context.Response.HasStarted)
            {
                await Problems.NoAnswer(context, $"{shard.Name}: {late.Message}");
                return;
            }
            catch (TimeoutException)
            {
                context.Abort();                // the client must not take a part of the file for all of it
                return;
            }
        }
    }

    private GroupSite SiteOf(RaftGroup shard) => new(shard, shard.Client, isAdmin, groups.Stopping);

    private async Task<(List<ShardPlace> Shards, TimeSpan Timeout)?> Range(HttpContext context) =>
        await GroupSite.Reader.Timeout(context, "from", "count") is { } timeout
        && await RequestReader.Number(context, "from", 0, 0, set.Shards - 1) is { } from
        && await RequestReader.Number(context, "count", set.Shards, 1, int.MaxValue) is { } count
            ? ([.. Shards.Skip((int)from).Take((int)count)], timeout)
            : null;
}
