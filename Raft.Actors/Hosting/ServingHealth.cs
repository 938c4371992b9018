using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>Whether the requests of a process get answers, from its own node or from other members.</summary>
internal static class ServingHealth
{
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(2);

    private static readonly
        ConditionalWeakTable<RaftGroupsExtension, ConcurrentDictionary<string, Func<Task<HealthCheckResult>>>>
        OfClients = [];

    /// <summary>Adds the check for a group of which a process is only a client, such as a journal.</summary>
    public static void AddClient(RaftGroupsExtension groups, string name, Func<Task<HealthCheckResult>> check) =>
        OfClients.GetOrCreateValue(groups)[name] = check;

    /// <summary>The health of the group or the shards with a name.</summary>
    public static Task<HealthCheckResult> Of(RaftGroupsExtension? groups, string name) =>
        groups?.Latest(name) is { } group ? Of(group)
        : groups is not null && OfClients.GetOrCreateValue(groups).TryGetValue(name, out var check) ? check()
        : ShardsHealth.Serving(groups?.ShardsOf(name) ?? []);

    /// <summary>Healthy while the own node is ready, and degraded while other members serve in its place.</summary>
    public static async Task<HealthCheckResult> Of(RaftGroup group)
    {
        var own = NodeChecks.Ready(group);
        if (group.IsNewBesideHistory())
            return own;
        if (own.Status != HealthStatus.Unhealthy)
            return HealthCheckResult.Healthy(own.Description);
        return group.Own.CannotServe && await ReachesMajority(group).ConfigureAwait(false)
            ? HealthCheckResult.Degraded($"Another member serves in place of this process's node: {own.Description}")
            : own;
    }

    /// <summary>Whether a majority confirms a read now, on the way that the commands of this process take.</summary>
    public static async Task<bool> ReachesMajority(RaftGroup group) =>
        await group.Client.AnyMember.Barrier(ProbeLimit).ConfigureAwait(false) is ReadAnswer.Value;
}
