using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// Decides who takes part when one shard is restored. The old history must end before the new one begins, so every
/// member has to answer. The operator may give up members that are gone, unless they could go on as a majority. An
/// empty replica does not know who has the shard, so until a log is found, every host of the set has to answer.
/// </summary>
/// <param name="Voters">The voters of the new history, with their former priorities.</param>
/// <param name="Learners">The members that are added again without a vote.</param>
internal sealed record ShardRestorePlan(IReadOnlyList<Member> Voters, IReadOnlyList<Member> Learners)
{
    /// <summary>All members that stop, set their data aside, and start again.</summary>
    public IEnumerable<Member> Members => Voters.Concat(Learners);

    /// <summary>The nodes whose reports the plan needs, as far as these reports show.</summary>
    public static IEnumerable<Member> MustAnswer(IReadOnlyCollection<ShardReport> reports) =>
        Latest(reports)?.Members.Values ?? reports.SelectMany(one => one.Hosts.Members.Values).DistinctBy(m => m.Node);

    /// <summary>The members for a shard that no host has: the voters of another shard on this host.</summary>
    /// <param name="neighbours">The members in the host's settings, and then those of its shards.</param>
    /// <param name="self">The host.</param>
    /// <param name="index">The shard's index, which decides the preferred leader.</param>
    public static ClusterConfiguration MembersLike(IEnumerable<ClusterConfiguration> neighbours, NodeId self, int index)
    {
        var other = neighbours.LastOrDefault(one => one.IsVoter(self)) ?? ClusterConfiguration.Empty;
        return ClusterConfiguration.Of(other.Voters.Select(node => other.Members[node]).Select(one => new Member(
            one.Node, one.Address, one.Priority == Member.DefaultPriority + 1 ? Member.DefaultPriority : one.Priority)))
            .PreferLeader(index);
    }

    /// <summary>Makes the plan.</summary>
    /// <param name="self">The node that restores the backup.</param>
    /// <param name="reports">The reports of this node, and of all that <see cref="MustAnswer"/> and stay.</param>
    /// <param name="without">The members that the operator gives up.</param>
    /// <exception cref="InvalidDataException">The restore must not begin.</exception>
    public static ShardRestorePlan Of(
        NodeId self, IReadOnlyDictionary<NodeId, ShardReport> reports, IReadOnlyCollection<NodeId> without)
    {
        if (reports[self].Problem is [_, ..] own)
            throw new InvalidDataException($"{self}: {own}");
        var known = Latest(reports.Values) ?? reports[self].Members;
        var asked = MustAnswer([.. reports.Values]).Select(member => member.Node).ToList();
        if (without.FirstOrDefault(node => !asked.Contains(node)) is { Value: not null } unknown)
            throw new InvalidDataException($"{unknown} is not a member of the shard");
        if (!known.IsVoter(self) || without.Contains(self))
            throw new InvalidDataException($"{self} would be no voter of the shard. Send the backup to a host that is"
                + (known.Voters.Except(without) is { Count: > 0 } others ? $": {string.Join(", ", others)}" : ""));
        if (2 * known.Voters.Count(without.Contains) > known.Voters.Count)
            throw new InvalidDataException(
                $"{string.Join(", ", without)} are a majority, which could go on with the old data. If they are gone, "
                + "stop the hosts and use raft recover or raft restore on the whole set");
        if (asked.Except(without).FirstOrDefault(one => reports[one].Problem.Length > 0) is { Value: not null } failed)
            throw new InvalidDataException(
                $"{failed} cannot take part: {reports[failed].Problem}. Only if it is gone for good, restore the shard "
                + $"without it (--without {failed})");
        var staying = known.Members.Values.Where(member => !without.Contains(member.Node));
        var byVote = staying.Select(member => new Member(member.Node, member.Address, member.Priority))
            .ToLookup(member => known.IsVoter(member.Node));
        return new([.. byVote[true]], [.. byVote[false]]);
    }

    /// <summary>The members according to the replica with the longest log, or null if none has a log.</summary>
    private static ClusterConfiguration? Latest(IEnumerable<ShardReport> reports) => reports
        .Where(report => report is { LastIndex: > 0, Members.Members.IsEmpty: false })
        .MaxBy(report => report.LastIndex)?.Members;
}
