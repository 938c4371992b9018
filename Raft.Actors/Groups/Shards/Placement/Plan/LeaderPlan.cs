using Raft.Actors.Autopilot;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Spreads the leaders of a placed set: each shard gives one voter a higher priority. The consensus then hands over by
/// itself, also when that host is back after a restart.
/// </summary>
internal static class LeaderPlan
{
    private const int Preferred = Member.DefaultPriority + 1;

    /// <summary>The voter that should lead a shard, or null.</summary>
    public static NodeId? PreferredOf(ShardView shard) => shard.Members.HighestPriority > Member.DefaultPriority
        ? shard.Members.Voters.MaxBy(voter => shard.Members.Members[voter].Priority)
        : null;

    /// <summary>The changes of priorities after which no shard could find a less busy leader.</summary>
    /// <param name="set">The set.</param>
    /// <param name="free">The shards that may change now.</param>
    public static IEnumerable<PlacementStep> Steps(SetView set, IEnumerable<ShardView> free)
    {
        // A shard that is not free keeps its turn. It may be handing over for this very reason, and if another one
        // took its place, the two would overshoot, and could do so back and forth for ever.
        var mayChange = free.Select(shard => shard.Index).ToHashSet();
        var led = set.Hosts.ToDictionary(host => host.Node, _ => 0);
        foreach (var host in set.Shards.Select(PreferredOf).OfType<NodeId>())
            led[host]++;
        foreach (var shard in set.Shards.Where(one => one.Members.Voters.Count > 1 && HasUsualPriorities(one))
            .OrderBy(shard => PreferredOf(shard) is not null))
        {
            var (members, now) = (shard.Members, PreferredOf(shard));
            var best = members.Voters.MinBy(voter => (led[voter], voter != shard.Leader));
            if (now is { } former && led[former] <= led[best] + 1)
                continue;
            if (now is { } busy)
                led[busy]--;
            led[best]++;
            if (!mayChange.Contains(shard.Index))
                continue;
            var changed = members.Members.Values.Select(
                one => one with { Priority = one.Node == best ? Preferred : Member.DefaultPriority });
            yield return PlacementStep.Of(
                shard, AutopilotAction.Prefer, new ChangeMembership([.. changed], [.. members.Voters]),
                $"Prefers {best} as the leader of {set.NameOf(shard)}, to spread the leaders");
        }
    }

    /// <summary>Whether no user has chosen the priorities of a shard.</summary>
    private static bool HasUsualPriorities(ShardView shard) =>
        shard.Members.Members.Values.Where(one => one.Priority != Member.DefaultPriority).ToList()
            is [] or [{ Priority: Preferred }];
}
