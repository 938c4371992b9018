using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>
/// The voters of a set take turns in leading its shards: each shard gives one of them a higher priority. These rules
/// keep it so when a host is added or removed.
/// </summary>
internal static class LeaderTurns
{
    /// <summary>Whether a shard's priorities follow from the turns, so that no user has chosen them.</summary>
    /// <param name="now">The shard's members.</param>
    /// <param name="shard">Its position, from 0.</param>
    /// <param name="changed">The host that comes or goes. The priorities may be from before that.</param>
    public static bool Explain(ClusterConfiguration now, int shard, NodeId changed) =>
        now.Members.Values.Where(one => one.Priority != Member.DefaultPriority).ToList() switch
        {
            [] => true,
            [{ Priority: Member.DefaultPriority + 1, Node: var preferred }] =>
                preferred == Preferred(now.Voters.Union([changed]), shard)
                || preferred == Preferred(now.Voters.Except([changed]), shard),
            _ => false,
        };

    /// <summary>The order that gives the next member its priority by the turns, or null if all have theirs.</summary>
    public static ChangeMembership? Next(ClusterConfiguration now, int shard)
    {
        var preferred = Preferred(now.Voters, shard);
        return now.Members.Values
            .Select(one => one with { Priority = Member.DefaultPriority + (one.Node == preferred ? 1 : 0) })
            .Where(one => one.Priority != now.Members[one.Node].Priority).OrderBy(one => one.Priority)
            .Select(one => Reconfiguration.With(now, one, now.IsVoter(one.Node))).FirstOrDefault();
    }

    private static NodeId? Preferred(IEnumerable<NodeId> voters, int shard) =>
        voters.Order().ToList() is { Count: > 1 } all ? all[shard % all.Count] : null;
}
