using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// The health of all shards as one result. A problem of some shards only degrades it: a command that throws or blocks
/// does so on each host, and the other shards must not be restarted or lose their traffic for that. It is unhealthy if
/// no shard works, if the shared storage has failed, and while the shards catch up after the start.
/// </summary>
internal static class ShardsHealth
{
    private const int MostNamed = 3;

    /// <summary>How long a starting host waits for a shard that gets no data, for example without a leader.</summary>
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(1);

    /// <summary>Whether the members in this process run. There are no shards before their start.</summary>
    public static HealthCheckResult Live(IReadOnlyList<RaftGroup> shards) => Combine(
        shards, shards.Select(shard => shard.Own.IsElsewhere ? HealthCheckResult.Healthy() : NodeChecks.Live(shard)));

    /// <summary>Whether this process can serve all keys, each with its own member if it has one.</summary>
    public static async Task<HealthCheckResult> Ready(IReadOnlyList<RaftGroup> shards)
    {
        var result = Combine(shards, await Task.WhenAll(shards.Select(Ready)).ConfigureAwait(false));
        // Otherwise the rollout would go on, until it has stopped that shard on every host. Only placement knows
        // whether a replica still counts: without it, this may be the leftover copy of a shard that has moved.
        if (shards is [{ Placed: not null }, ..] && shards.FirstOrDefault(NeedsOtherRelease) is { } unfit)
            return HealthCheckResult.Unhealthy(
                $"This release cannot run {unfit.Name}, because it is too old or has deleted that shard's class. "
                + $"Deploy the release that ran it last. {result.Description}");
        return shards is [{ Placed: { Latest: { NotRebuilt: [_, ..] awaited } round, Settings: var set } }, ..]
            ? HealthCheckResult.Unhealthy(
                "This host has started empty or with an earlier folder, and waits until all replicas of "
                + $"{Driver.ShardPlace.Names(awaited.Select(set.PlaceOf))} work. Placement: {round.Summary}. "
                + result.Description)
            : result;
    }

    /// <summary>Whether this process can serve all keys, in whatever way.</summary>
    public static async Task<HealthCheckResult> Serving(IReadOnlyList<RaftGroup> shards) => Combine(
        shards,
        await Task.WhenAll(shards.Select(shard => shard.Own.IsElsewhere ? Ready(shard) : ServingHealth.Of(shard)))
            .ConfigureAwait(false));

    private static async Task<HealthCheckResult> Ready(RaftGroup shard) =>
        !shard.Own.IsElsewhere ? NodeChecks.Ready(shard)
        : shard.Own.Location is { } placed
            && (placed.IsServed || placed.Entry is not null || shard.Problems().Count > 0)
            ? OfOtherHosts(shard, placed.IsServed)
        : await ServingHealth.ReachesMajority(shard).ConfigureAwait(false) ? HealthCheckResult.Healthy()
        : HealthCheckResult.Unhealthy("this host is no member, and reaches none that has a leader");

    /// <summary>The health of a placed shard, from the reports of its hosts. This sends no message.</summary>
    private static HealthCheckResult OfOtherHosts(RaftGroup shard, bool isServed) =>
        shard.Problems() is [var worst, ..]
            ? new(isServed ? HealthStatus.Degraded : HealthStatus.Unhealthy, worst.Text(withDetail: true))
            : isServed ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy("no host reports a leader");

    /// <summary>Whether a starting host waits for a node that has never been ready.</summary>
    /// <param name="serving">What keeps the node from serving.</param>
    /// <param name="age">The time since its start.</param>
    internal static bool IsCatchingUp(Serving serving, TimeSpan age) =>
        !serving.Has(Blockers.Diverged | Blockers.Repairing)
        && (age < LongestStart || (serving.Has(Blockers.Behind) && !serving.IsStalled));

    private static bool NeedsOtherRelease(RaftGroup shard) => shard.Own.IsElsewhere
        ? shard.Placed?.Latest?.View is { } set && set.LacksClass(set.Self, set.Shards[shard.Link.Shard!.Index])
        : shard.Stopped.Exception?.InnerException?.GetBaseException()
            is Machines.MissingClassException or Driver.TooOldException;

    /// <summary>Whether the failure of this shard is one of its whole host.</summary>
    private static bool FailsHost(RaftGroup shard) => shard.Stopped.IsCompleted
        ? shard.Link.Health.HasLostStorage
        : !shard.Own.IsElsewhere && !shard.Link.Health.HasCaughtUp
            && IsCatchingUp(shard.Link.Serving, shard.Link.Health.Age);

    private static HealthCheckResult Combine(IReadOnlyList<RaftGroup> shards, IEnumerable<HealthCheckResult> results)
    {
        if (shards.Count == 0)
            return NodeChecks.Live(null);
        var problems = shards.Zip(results, (shard, result) => (Shard: shard, Result: result))
            .Where(one => one.Result.Status != HealthStatus.Healthy)
            .OrderBy(one => one.Result.Status).ThenBy(one => !FailsHost(one.Shard)).ToList();
        var failed = problems.FindAll(one => one.Result.Status == HealthStatus.Unhealthy);
        var isUnhealthy = failed.Count == shards.Count || failed.Exists(one => FailsHost(one.Shard));
        var named = problems.Take(MostNamed).Select(one => $"{one.Shard.Name}: {one.Result.Description}");
        return new HealthCheckResult(
            isUnhealthy ? HealthStatus.Unhealthy : problems.Count > 0 ? HealthStatus.Degraded : HealthStatus.Healthy,
            string.Join("; ", named.Prepend($"{shards.Count - problems.Count} of {shards.Count} shards are healthy")));
    }
}
