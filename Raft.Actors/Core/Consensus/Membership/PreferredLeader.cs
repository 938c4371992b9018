using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Spreads the leaders of a set: each shard gives one voter a higher priority. The consensus then hands over by itself,
/// also when that host is back after a restart. Hosts that have all shards take turns, and placed ones go by their
/// load.
/// </summary>
internal static class PreferredLeader
{
    private const int Preferred = Member.DefaultPriority + 1;

    /// <summary>The voter that should lead a shard, or null.</summary>
    public static NodeId? Of(ClusterConfiguration now) => now.HighestPriority > Member.DefaultPriority
        ? now.Voters.MaxBy(voter => now.Members[voter].Priority)
        : null;

    /// <summary>The voter whose turn it is in the shard with an index; null if there is only one.</summary>
    public static NodeId? ByTurn(IEnumerable<NodeId> voters, int shard) =>
        voters.Order().ToList() is { Count: > 1 } all ? all[shard % all.Count] : null;

    /// <summary>The first members of a shard. They do not change if they already have different priorities.</summary>
    public static ClusterConfiguration PreferLeader(this ClusterConfiguration listed, int shard) =>
        ByTurn(listed.Members.Keys, shard) is { } next
            && listed.Members.Values.CountBy(one => one.Priority).Count() == 1
            ? ClusterConfiguration.Of(
                listed.Members.Values.Select(one => one.Node == next ? one with { Priority = one.Priority + 1 } : one))
            : listed;

    /// <summary>The change that prefers a voter, or none; null if it is so, or if a user has chosen.</summary>
    public static ChangeMembership? Change(ClusterConfiguration now, NodeId? voter)
    {
        var next = now.Members.Values.Select(
            one => one with { Priority = one.Node == voter ? Preferred : Member.DefaultPriority });
        return AreUsual(now) && !next.SequenceEqual(now.Members.Values) ? new([.. next], [.. now.Voters]) : null;
    }

    /// <summary>
    /// Whether a shard's priorities follow from the turns, with or without a host that comes or goes.
    /// </summary>
    public static bool FollowsTurns(ClusterConfiguration now, int shard, NodeId changed) => AreUsual(now)
        && now.Members.Values.Where(one => one.Priority == Preferred).All(one =>
            one.Node == ByTurn(now.Voters.Add(changed), shard)
                || one.Node == ByTurn(now.Voters.Remove(changed), shard));

    /// <summary>The new preferences after which no shard could find a less busy leader.</summary>
    public static IEnumerable<(int Shard, NodeId Voter)> ByLoad(
        IReadOnlyList<(ClusterConfiguration Members, NodeId? Leader)> shards)
    {
        var led = shards.Select(one => Of(one.Members)).OfType<NodeId>().CountBy(host => host).ToDictionary();
        foreach (var (shard, (members, leader)) in shards.Index().OrderBy(one => Of(one.Item.Members) is not null)
            .Where(one => one.Item.Members.Voters.Count > 1 && AreUsual(one.Item.Members)))
        {
            var best = members.Voters.MinBy(voter => (led.GetValueOrDefault(voter), voter != leader));
            if (Of(members) is { } former && led[former] <= led.GetValueOrDefault(best) + 1)
                continue;
            if (Of(members) is { } busy)
                led[busy]--;
            led[best] = led.GetValueOrDefault(best) + 1;
            yield return (shard, best);
        }
    }

    /// <summary>Whether no user has chosen the priorities.</summary>
    private static bool AreUsual(ClusterConfiguration now) =>
        now.Members.Values.Where(one => one.Priority != Member.DefaultPriority).ToList()
            is [] or [{ Priority: Preferred }];
}
