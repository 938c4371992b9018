using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>The health checks of groups and sets. They only collect the facts for <see cref="HostHealth"/>.</summary>
internal static class NodeChecks
{
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(2);

    public static HealthCheckResult ResultOf(HealthProbe probe, params IReadOnlyList<HealthFacts> nodes)
    {
        var (status, why, codes) = HostHealth.Of(probe, nodes);
        var data = codes is [] ? null : new Dictionary<string, object> { ["problems"] = codes };
        return new((HealthStatus)status, why, data: data);
    }

    public static HealthCheckResult Live(RaftGroup? group) =>
        ResultOf(HealthProbe.Live, group is null ? [] : [group.Facts(asShard: false)]);

    public static HealthCheckResult Ready(RaftGroup? group) =>
        ResultOf(HealthProbe.Ready, group is null ? [] : [group.Facts(asShard: false)]);

    /// <summary>The check <c>serving</c> of the group, the journal or the set with a name.</summary>
    public static Task<HealthCheckResult> Serving(RaftGroupsExtension? groups, string name) =>
        groups?.Latest(name) is { } group ? Of(HealthProbe.Serving, [group], asShards: false)
        : groups?.ClientChecks.GetValueOrDefault(name)?.Invoke()
            ?? Of(HealthProbe.Serving, groups?.SetOf(name)?.Shards);

    /// <summary>Checks some nodes, and asks other hosts where the verdict depends on them.</summary>
    public static async Task<HealthCheckResult> Of(
        HealthProbe probe, IReadOnlyList<RaftGroup>? groups, bool asShards = true)
    {
        return ResultOf(probe, await Task.WhenAll((groups ?? []).Select(Collect)).ConfigureAwait(false));

        async Task<HealthFacts> Collect(RaftGroup group)
        {
            var facts = group.Facts(asShards);
            var isReported = group.Own.Location is { } placed
                && (placed.IsServed || placed.Entry is not null || facts.Problems.Count > 0);
            if (facts.IsElsewhere ? probe == HealthProbe.Live || isReported : probe != HealthProbe.Serving)
                return facts;
            var asks = facts.IsElsewhere || (group.Own.CannotServe && Ready(group).Status == HealthStatus.Unhealthy);
            return facts with { OthersServe = asks && await ReachesMajority(group).ConfigureAwait(false) };
        }
    }

    /// <summary>Whether a majority confirms a read now, on the way that the commands of this process take.</summary>
    public static async Task<bool> ReachesMajority(RaftGroup group) =>
        await group.Client.AnyMember.Barrier(ProbeLimit).ConfigureAwait(false) is ReadAnswer.Value;
}
