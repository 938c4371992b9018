using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Raft.Actors.Hosting;

/// <summary>
/// The health of all shards as one result. A shard without a running member here only degrades it: a command that
/// throws stops its shard on each host, and the other shards must not be restarted or lose their traffic for that.
/// </summary>
internal static class ShardsHealth
{
    private const int MostNamed = 3;

    /// <summary>Whether the members in this process run. There are no shards before their start.</summary>
    public static HealthCheckResult Live(IReadOnlyList<RaftGroup> shards) => Combine(
        shards, shards.Select(shard => shard.Own.IsElsewhere ? HealthCheckResult.Healthy() : NodeChecks.Live(shard)));

    /// <summary>Whether this process can serve all keys, each with its own member if it has one.</summary>
    public static async Task<HealthCheckResult> Ready(IReadOnlyList<RaftGroup> shards) =>
        Combine(shards, await Task.WhenAll(shards.Select(Ready)).ConfigureAwait(false));

    /// <summary>Whether this process can serve all keys, in whatever way.</summary>
    public static async Task<HealthCheckResult> Serving(IReadOnlyList<RaftGroup> shards) => Combine(
        shards,
        await Task.WhenAll(shards.Select(shard => shard.Own.IsElsewhere ? Ready(shard) : ServingHealth.Of(shard)))
            .ConfigureAwait(false));

    private static async Task<HealthCheckResult> Ready(RaftGroup shard) =>
        !shard.Own.IsElsewhere ? NodeChecks.Ready(shard)
        : await ServingHealth.ReachesMajority(shard).ConfigureAwait(false) ? HealthCheckResult.Healthy()
        : HealthCheckResult.Unhealthy("this host is no member, and reaches none that has a leader");

    private static HealthCheckResult Combine(IReadOnlyList<RaftGroup> shards, IEnumerable<HealthCheckResult> results)
    {
        if (shards.Count == 0)
            return NodeChecks.Live(null);
        var problems = shards.Zip(results, (shard, result) => (Shard: shard, Result: result))
            .Where(one => one.Result.Status != HealthStatus.Healthy).OrderBy(one => one.Result.Status).ToList();
        var failed = problems.FindAll(one => one.Result.Status == HealthStatus.Unhealthy);
        var isUnhealthy = failed.Count == shards.Count
            || failed.Exists(one => one.Shard.Own is { IsElsewhere: false, Stopped.IsCompleted: false });
        var named = problems.Take(MostNamed).Select(one => $"{one.Shard.Name}: {one.Result.Description}");
        return new HealthCheckResult(
            isUnhealthy ? HealthStatus.Unhealthy : problems.Count > 0 ? HealthStatus.Degraded : HealthStatus.Healthy,
            string.Join("; ", named.Prepend($"{shards.Count - problems.Count} of {shards.Count} shards are healthy")));
    }
}
