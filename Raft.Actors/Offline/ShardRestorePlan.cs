using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// Decides who takes part when one shard is restored. The old history must end before the new one begins, so every
/// member has to answer. The operator may give up members that are gone, unless they could go on as a majority.
/// </summary>
/// <param name="Voters">The voters of the new history, with their former priorities.</param>
/// <param name="Learners">The members that are added again without a vote.</param>
internal sealed record ShardRestorePlan(IReadOnlyList<Member> Voters, IReadOnlyList<Member> Learners)
{
    /// <summary>All members that stop, set their data aside, and start again.</summary>
    public IEnumerable<Member> Members => Voters.Concat(Learners);

    /// <summary>The members according to the replica with the longest log.</summary>
    public static ClusterConfiguration Latest(IEnumerable<ShardReport> reports) => reports
        .Where(report => !report.Members.Members.IsEmpty).MaxBy(report => report.LastIndex)?.Members
        ?? ClusterConfiguration.Empty;

    /// <summary>Makes the plan.</summary>
    /// <param name="self">The node that restores the backup.</param>
    /// <param name="reports">The reports of this node, and of all <see cref="Latest"/> members that stay.</param>
    /// <param name="without">The members that the operator gives up.</param>
    /// <exception cref="InvalidDataException">The restore must not begin.</exception>
    public static ShardRestorePlan Of(
        NodeId self, IReadOnlyDictionary<NodeId, ShardReport> reports, IReadOnlyCollection<NodeId> without)
    {
        if (reports[self].Problem is [_, ..] own)
            throw new InvalidDataException($"{self}: {own}");
        var known = Latest(reports.Values);
        if (without.FirstOrDefault(node => !known.IsMember(node)) is { Value: not null } unknown)
            throw new InvalidDataException($"{unknown} is not a member of the shard");
        if (!known.IsVoter(self) || without.Contains(self))
            throw new InvalidDataException($"{self} would be no voter of the shard. Send the backup to a host that is");
        if (2 * known.Voters.Count(without.Contains) > known.Voters.Count)
            throw new InvalidDataException(
                $"{string.Join(", ", without)} are a majority, which could go on with the old data. If they are gone, "
                + "stop the hosts and use raft recover or raft restore on the whole set");
        var staying = known.Members.Values.Where(member => !without.Contains(member.Node)).ToList();
        if (staying.Find(member => reports[member.Node].Problem.Length > 0) is { } failed)
            throw new InvalidDataException(
                $"{failed.Node} cannot take part: {reports[failed.Node].Problem}. If it is gone for good, restore the "
                + $"shard without it (--without {failed.Node})");
        var byVote = staying.Select(member => new Member(member.Node, member.Address, member.Priority))
            .ToLookup(member => known.IsVoter(member.Node));
        return new([.. byVote[true]], [.. byVote[false]]);
    }
}
