using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>What the status of a placed set leaves out, because it names the cause in another way.</summary>
internal static class ExplainedProblems
{
    /// <summary>
    /// Whether a problem is a normal step of a move, or follows from a new address or a failed replica.
    /// </summary>
    public static bool Includes(SetView set, ShardView shard, ClusterConfiguration members, Symptom symptom)
    {
        // The usual advice would be to remove that replica, or to recover the shard.
        if (symptom is { Code: ProblemCode.MemberSilent, Member: { } silent } ? shard.HasFailedOn(silent)
            : symptom is { Code: ProblemCode.NoLeader, Advice: null } && shard.FailedVoters.Count > 0)
            return true;
        if (symptom is not { Member: { } member, Code: var code })
            return false;
        if (!shard.IsServed)
            return code is ProblemCode.MemberSilent or ProblemCode.NoLeader
                && NewAddresses.Stranded(set, shard).Contains(member);
        if (members.Voters.Contains(member))
            return false;
        // An arrival is silent until its host has heard of the move. The leader reports it if that lasts.
        if (code == ProblemCode.MemberSilent)
            return set.Find(member) is { IsLive: true } && shard.Lead?.Silent.Contains(member) != true;
        return code is ProblemCode.Starting or ProblemCode.MemberLagging or ProblemCode.MemberNotAdded
            or ProblemCode.MemberRemoved or ProblemCode.NoLeader or ProblemCode.CutOff or ProblemCode.FailedOver;
    }
}
