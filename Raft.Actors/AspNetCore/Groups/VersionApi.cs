using System.Globalization;
using Microsoft.AspNetCore.Http;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>
/// The versions of a <c>RaftMachine</c>, and their activation. With <c>shards=all</c>, a request to one shard covers
/// all shards with its name, and is refused by a process that lacks some of them.
/// </summary>
internal sealed class VersionApi(ProcessGroups groups)
{
    public const string Path = "/v1/version", ActivationPath = Path + "/{version}/activate";

    /// <summary>A large state takes minutes, and shards follow one another.</summary>
    private static readonly RequestReader Slow = new(TimeSpan.FromMinutes(10), GroupSite.LongestTask);

    public async Task Get(GroupSite site, HttpContext context)
    {
        if (await GroupSite.Reader.Timeout(context, "shards") is { } timeout)
            await Serve(site, context, timeout, (_, _) => Task.CompletedTask);
    }

    public async Task Activate(GroupSite site, HttpContext context)
    {
        if (await Slow.Timeout(context, "shards", "dryRun") is not { } timeout)
            return;
        var (text, dryRun) = ((string)context.Request.RouteValues["version"]!, RequestReader.Target(context)["dryRun"]);
        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            || version is < 1 or > ActivationRequest.MaxVersion)
            await Problems.BadRequest(
                context, $"The version must be a number from 1 to {ActivationRequest.MaxVersion}.");
        else if (dryRun is not (null or "true" or "false"))
            await Problems.BadRequest(context, "The parameter dryRun must be true or false.");
        else
            await Serve(site, context, timeout, (calls, cancel) => calls.Activate(version, dryRun == "true", cancel));
    }

    private static string[] NamesOf(IEnumerable<NodeId> nodes) => [.. nodes.Select(node => node.Value)];

    private static bool HasChangedPast(RaftGroup group) =>
        group.Problems().Any(one => one.Code is ProblemCode.ReplayDiffers or ProblemCode.ReleaseDiffers);

    /// <summary>Carries out a request, and answers with the versions after it.</summary>
    private async Task Serve(
        GroupSite site, HttpContext context, TimeSpan timeout,
        Func<VersionCalls, CancellationToken, Task> first)
    {
        var (shards, shard) = (RequestReader.Target(context)["shards"], site.Group.Link.Shard);
        if (shards is not (null or "all"))
        {
            await Problems.BadRequest(context, "The parameter shards must be all.");
            return;
        }

        if (GroupSite.KindOf(site.Group) != "machine")
        {
            await Problems.NotFound(context, $"The group {site.Group.Name} is no RaftMachine, so it has no versions.");
            return;
        }

        var set = shards is null ? null : shard;
        List<ShardPlace> all = set is null ? [] : [.. ShardPlace.All(set.Name, set.Count)];
        if (all.FindAll(one => groups.Find(one.Group) is null) is [_, ..] missing)
        {
            await Problems.Conflict(
                context,
                $"This process lacks {ShardPlace.Names(missing)}, so it cannot answer for the whole set. Ask a process "
                + "that has all shards, or take them one by one.");
            return;
        }

        var asked = set is null ? [site.Group] : all.Select(one => groups.Find(one.Group)!);
        var clients = asked.Select(group => group.Client);
        var ofQuery = timeout < MachineClient.DefaultTimeout ? timeout : MachineClient.DefaultTimeout;
        var calls = new VersionCalls(_ => Task.FromResult(clients), ofQuery);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        limit.CancelAfter(timeout + TimeSpan.FromMilliseconds(200));
        try
        {
            await first(calls, limit.Token);
            var versions = await calls.Versions(context.RequestAborted);
            var summary = set is null && shard is { Count: > 1 }
                ? $"{shard.Group}, one of {shard.Count} shards: {versions.Describe(coversAll: false)}"
                : versions.ToString();
            if (versions.Active < versions.Newest && asked.FirstOrDefault(HasChangedPast) is { } changed)
                summary += $" But this release has changed the past of {changed.Name}, and an activation would make "
                    + "that final. First resolve the problem that raft status shows.";
            var body = new VersionBody(
                versions.Active, versions.Newest, versions.Oldest, NamesOf(versions.NotUpgraded),
                NamesOf(versions.WithOlderData), summary, set?.Count, versions.Copy.Progress);
            await context.Response.WriteAsJsonAsync(body, AdminJson.Bodies.VersionBody);
        }
        catch (CommandFailedException failed)
        {
            await Problems.Of(context, new CommandAnswer.Refused(failed.Message));
        }
        catch (RaftRequestException refused)
        {
            await (refused.Outcome switch
            {
                CommandAnswer.NeedsUpgrade old => Problems.Of(context, new CommandAnswer.Refused(old.Reason)),
                CommandAnswer.StateFull full => Problems.Of(context, new CommandAnswer.Refused(full.Reason)),
                CommandAnswer other => Problems.Of(context, other),
                var other => Problems.NoAnswer(context, (other as ReadAnswer.Unavailable)?.Reason ?? $"{other}"),
            });
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            await Problems.Of(context, new CommandAnswer.Unknown("the conversion has not ended yet. Ask again"));
        }
    }
}
