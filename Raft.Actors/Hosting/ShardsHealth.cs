using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Raft.Actors.Hosting;

/// <summary>
/// The health of all shards as one result. A shard without a running member here only degrades it: a command that
/// throws stops its shard on each host, and the other shards must not be restarted or lose their traffic for that.
/// </summary>
internal static class ShardsHealth
{
    private const int MostNamed = 3;

    /// <summary>Whether the members in this process run. The shards are null before their start.</summary>
    public static HealthCheckResult Live(RaftShards? shards) =>
        Combine(shards, route => route.IsElsewhere ? HealthCheckResult.Healthy() : HostedGroup.Live(route.Group));

    /// <summary>Whether this process can serve all keys. The shards are null before their start.</summary>
    public static HealthCheckResult Ready(RaftShards? shards) => Combine(shards, route => route switch
    {
        { IsElsewhere: false, Group: var own } =>
            own.Stopped.IsCompleted ? HostedGroup.Live(own) : HostedGroup.Ready(own),
        { IsReachable: true } => HealthCheckResult.Healthy(),
        _ => HealthCheckResult.Unhealthy("this host is no member, and reaches none that has a leader"),
    });

    private static HealthCheckResult Combine(RaftShards? shards, Func<ShardRoute, HealthCheckResult> check)
    {
        if (shards?.Routes is not { } routes)
            return HostedGroup.Live(null);
        var problems = routes.Select(route => (Route: route, Result: check(route)))
            .Where(one => one.Result.Status != HealthStatus.Healthy).OrderBy(one => one.Result.Status).ToList();
        var failed = problems.FindAll(one => one.Result.Status == HealthStatus.Unhealthy);
        var isUnhealthy = failed.Count == routes.Count
            || failed.Exists(one => one.Route is { IsElsewhere: false, Group.Stopped.IsCompleted: false });
        var named = problems.Take(MostNamed).Select(one => $"{one.Route.Group.Name}: {one.Result.Description}");
        return new HealthCheckResult(
            isUnhealthy ? HealthStatus.Unhealthy : problems.Count > 0 ? HealthStatus.Degraded : HealthStatus.Healthy,
            string.Join("; ", named.Prepend($"{routes.Count - problems.Count} of {routes.Count} shards are healthy")));
    }
}
