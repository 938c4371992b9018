using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// Diagnoses a member from what its leader has seen of it. Membership changes use this to refuse an unfit voter, and
/// the node's status to report problems.
/// </summary>
internal static class MemberDiagnosis
{
    /// <summary>
    /// How long a member may be silent or behind before it is reported. A restart or a GC pause takes less.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>Whether a member has answered this leader with a version that cannot apply the log.</summary>
    public static bool IsTooOld(Replica replica, NodeId node, Progress progress) =>
        progress.AnsweredAt is not null && !replica.Levels.Of(node).Covers(replica.Levels.OfLog);

    /// <summary>Why a member cannot become a voter although it runs, and what to do; or null.</summary>
    public static string? WhyUnfit(Replica replica, NodeId node, Progress progress) =>
        progress.HasOtherHistory
            ? $"{node} has the data of another history, so {replica.Self} ignores it. Stop it, move its data folder "
                + "aside, start it empty, and add it again"
        : replica.Levels.IsBelowFloor(node)
            ? $"{node} runs a version of RaftAkka before 0.8.0. Upgrade it, and add it again"
        : IsTooOld(replica, node, progress)
            ? $"{node} is too old for the log: {Levels(replica, node)}. Upgrade it, and add it again"
        : progress.Failure is { } failure
            ? $"{node} has stopped: {failure.TrimEnd('.')}. Add it again when it runs with a release that works"
        : null;

    /// <summary>What is wrong with a member, or null.</summary>
    /// <param name="replica">The state that all roles of the node use.</param>
    /// <param name="member">The member.</param>
    /// <param name="progress">Its progress.</param>
    /// <param name="now">The time.</param>
    /// <param name="clockMs">The cluster's clock.</param>
    public static Symptom? SymptomOf(Replica replica, Member member, Progress progress, TimeSpan now, long clockMs)
    {
        var (node, log) = (member.Node, replica.Ledger.Log);
        var patience = Patience > Contact.CutOffAfter(replica.Settings)
            ? Patience
            : Contact.CutOffAfter(replica.Settings);
        if (progress.HasOtherDisk)
            return new(ProblemCode.DiskLost, node, ServingSymptoms.DiskLost);
        if (replica.Levels.IsBelowFloor(node))
            return null;                        // each node that refuses it reports that
        if (IsTooOld(replica, node, progress))
            return new(ProblemCode.MemberTooOld, node, $"Its version cannot apply the log: {Levels(replica, node)}.");
        if (progress.Contact.IsSilentFor(patience, now))
            return new(ProblemCode.MemberSilent, node, $"The node does not answer {replica.Self} at {member.Address}.")
            {
                Detail = progress.Failure,
            };
        // Until the first match, the leader does not know what the member has.
        var isBehind = progress.State == ProgressState.Snapshot
            || (progress.Match > 0 && progress.Match < replica.CommitIndex && progress.Responds(now, replica.Settings)
                == true && (progress.Match < log.BaseIndex
                    || clockMs - log[progress.Match + 1].ClockMs > patience.TotalMilliseconds));
        return isBehind
            ? new(ProblemCode.MemberLagging, node, $"The node is catching up with its leader, {replica.Self}.")
            : null;
    }

    private static string Levels(Replica replica, NodeId node) =>
        $"it knows the feature level {replica.Levels.Of(node)}, and the log has {replica.Levels.OfLog}";
}
