using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Raft.Actors.Hosting;

/// <summary>
/// The health of all shards as one result. A stopped shard only degrades it: a command that throws stops its shard on
/// each host, and the other shards must not be restarted or lose their traffic for that.
/// </summary>
internal static class ShardsHealth
{
    private const int MostNamed = 3;

    /// <summary>Combines the results of the shards.</summary>
    /// <param name="shards">The shards, or null before their start.</param>
    /// <param name="check">Checks a running shard.</param>
    public static HealthCheckResult Of(RaftShards? shards, Func<RaftGroup, HealthCheckResult> check)
    {
        if (shards?.Groups is not { } groups)
            return HostedGroup.Live(null);
        var stopped = groups.All(group => group.Stopped.IsCompleted) ? HealthStatus.Unhealthy : HealthStatus.Degraded;
        var problems = groups
            .Select(group => (group.Name, Result: group.Stopped.IsCompleted
                ? new HealthCheckResult(stopped, HostedGroup.Live(group).Description)
                : check(group)))
            .Where(one => one.Result.Status != HealthStatus.Healthy).OrderBy(one => one.Result.Status).ToList();
        var named = problems.Take(MostNamed).Select(one => $"{one.Name}: {one.Result.Description}");
        return new HealthCheckResult(
            problems is [var worst, ..] ? worst.Result.Status : HealthStatus.Healthy,
            string.Join("; ", named.Prepend($"{groups.Count - problems.Count} of {groups.Count} shards are healthy")));
    }
}
