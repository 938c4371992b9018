using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>Creates a group with one voter: a new group, or a group that lost its majority.</summary>
internal static class GroupBootstrap
{
    /// <summary>
    /// Creates the configuration entry of a new term, in which this node is the only voter. The others are learners,
    /// and become voters when they have caught up. No other node can be the leader of that term, because there is no
    /// other voter.
    /// </summary>
    /// <param name="ledger">The node's ledger.</param>
    /// <param name="self">The node.</param>
    /// <param name="members">The future voters. This node is one of them.</param>
    /// <param name="epoch">The group's epoch.</param>
    public static LogEntry Entry(Ledger ledger, NodeId self, IReadOnlyList<Member> members, long epoch)
    {
        // The other members will start with empty disks, so their recorded incarnations and levels are cleared.
        var known = members
            .Select(m => m.Node == self ? OnlyVoter(m) : m with { Incarnation = 0, Levels = default }).ToList();
        var target = known.Count == 1 ? null : known.Select(m => m.Node);
        return new LogEntry
        {
            Index = ledger.Log.LastIndex + 1,
            Term = ledger.Term + 1,
            Kind = EntryKind.Configuration,
            ClockMs = ledger.ClockMs,
            Configuration = ClusterConfiguration.Create(known, [self], target: target)
                .In(epoch).At(ledger.Configuration.Levels).WithHold(ledger.Configuration.IsOnHold)
                .OrWith(ledger.Configuration.TokenKey),
        };

        // With priority 0 it would never start an election, and no other node can.
        Member OnlyVoter(Member me) =>
            me with { Incarnation = ledger.Bootstrap!.Incarnation, Priority = Math.Max(1, me.Priority) };
    }
}
