using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>Spreads the leaders of shards: the voters take turns to have a higher priority.</summary>
internal static class LeaderSpread
{
    private const int Preferred = Member.DefaultPriority + 1;

    /// <summary>The order for a shard; null if its priorities are right, or if an operator has chosen others.</summary>
    /// <param name="leader">The status of its leader.</param>
    /// <param name="shard">The shard's position, from 0.</param>
    public static AutopilotDecision? Next(NodeStatus leader, int shard)
    {
        var (members, voters) = (leader.Configuration.Members.Values, leader.Configuration.Voters);
        var wanted = voters[shard % voters.Count];
        var special = members.Where(member => member.Priority != Member.DefaultPriority).ToList();
        if (voters.Count == 1 || special is not ([] or [{ Priority: Preferred }])
            || special.Exists(member => member.Node == wanted))
            return null;
        var changed = members.Select(m => m with { Priority = m.Node == wanted ? Preferred : Member.DefaultPriority });
        return AutopilotDriver.Order(
            AutopilotAction.Prefer, leader, new ChangeMembership([.. changed], [.. voters]),
            $"Prefers {wanted} as the leader, to spread the leaders of the shards");
    }
}
