using Raft.Actors.Protocol;

namespace Raft.Actors.Offline;

/// <summary>
/// Decides who takes part when one shard is restored. The old history must end before the new one begins, so every
/// member has to answer. No single replica knows who the members are: it may be empty, removed without knowing it, or
/// left over from an earlier history. So all hosts of the set have to answer, and the latest log among them decides.
/// The operator may give up hosts that are gone, unless they could go on as a majority.
/// </summary>
/// <param name="Voters">The voters of the new history, with their former priorities.</param>
/// <param name="Learners">The members that are added again without a vote.</param>
internal sealed record ShardRestorePlan(IReadOnlyList<Member> Voters, IReadOnlyList<Member> Learners)
{
    /// <summary>All members that stop, set their data aside, and start again.</summary>
    public IEnumerable<Member> Members => Voters.Concat(Learners);

    /// <summary>The report with the latest log when the plan was made, or null if no host had a log.</summary>
    public ShardReport? Latest { get; private init; }

    /// <summary>
    /// All hosts that these reports name. A shard without a leader cannot record a new address, so an address comes
    /// from the shards that serve on this host, or else from the latest log that has it.
    /// </summary>
    /// <param name="self">The node that restores the backup.</param>
    /// <param name="reports">The reports so far.</param>
    /// <param name="backup">The members in the backup. They count if all others have answered without a log.</param>
    public static List<Member> HostsIn(
        NodeId self, IReadOnlyDictionary<NodeId, ShardReport> reports, ClusterConfiguration backup)
    {
        var logs = LatestFirst(reports.Values).Select(one => one.Members).ToList();
        var hosts = logs.Prepend(reports[self].Current).Concat(reports.Values.Select(one => one.Hosts))
            .SelectMany(one => one.Members.Values).ToList();
        var asksBackup = logs.Count == 0 && hosts.TrueForAll(host => reports.ContainsKey(host.Node));
        return [.. hosts.Concat(asksBackup ? backup.Members.Values : []).DistinctBy(member => member.Node)];
    }

    /// <summary>
    /// Whether the shard has been restored or recovered since a backup was taken, and has had a leader since. That may
    /// have been this very restore, whose command has reported no success although clients write again.
    /// </summary>
    public static bool IsRestoredSince(SnapshotHeader backup, IEnumerable<ShardReport> reports) =>
        LatestFirst(reports).FirstOrDefault() is { } latest && latest.LastTerm > backup.Term
        && ClusterConfiguration.RestartsIn(latest.Members.Epoch)
            > ClusterConfiguration.RestartsIn(backup.Configuration.Epoch);

    /// <summary>Makes the plan.</summary>
    /// <param name="self">The node that restores the backup.</param>
    /// <param name="reports">The reports of this node and of all <see cref="HostsIn"/> them.</param>
    /// <param name="without">The hosts that the operator gives up.</param>
    /// <exception cref="InvalidDataException">The restore must not begin.</exception>
    public static ShardRestorePlan Of(
        NodeId self, IReadOnlyDictionary<NodeId, ShardReport> reports, IReadOnlyCollection<NodeId> without)
    {
        if (reports[self].Problem is [_, ..] own)
            throw new InvalidDataException($"{self}: {own}");
        var known = (LatestFirst(reports.Values).FirstOrDefault() ?? reports[self]).Members;
        if (without.FirstOrDefault(node => !reports.ContainsKey(node)) is { Value: not null } unknown)
            throw new InvalidDataException($"{unknown} is not a member of any shard that the hosts know");
        if (!known.IsVoter(self) || without.Contains(self))
            throw new InvalidDataException($"{self} would be no voter of the shard. Send the backup to a host that is"
                + (known.Voters.Except(without) is { Count: > 0 } others ? $": {string.Join(", ", others)}" : ""));
        if (2 * known.Voters.Count(without.Contains) > known.Voters.Count)
            throw new InvalidDataException(
                $"{string.Join(", ", without)} are a majority, which could go on with the old data. If they are gone, "
                + "stop the hosts and use raft recover or raft restore on the whole set");
        foreach (var (node, report) in reports)
            CheckHost(node, report, known.IsMember(node), without.Contains(node));
        if (Rivals(reports, known) is [_, ..] rivals)
            throw new InvalidDataException(
                $"{string.Join(", ", rivals)} are a majority of another history of the shard, and would go on with it. "
                + "If this is a drill, leave them alone: stop this host, and restore the shard in its folder. "
                + "Otherwise decide which side to keep, and delete the replicas of the other one. Or stop their hosts, "
                + "and name them with --without");
        var addresses = HostsIn(self, reports, known).ToDictionary(host => host.Node, host => host.Address);
        var byVote = known.Members.Values.Where(member => !without.Contains(member.Node))
            .Select(member => new Member(
                member.Node, addresses.GetValueOrDefault(member.Node, member.Address), member.Priority))
            .ToLookup(member => known.IsVoter(member.Node));
        return new([.. byVote[true]], [.. byVote[false]]) { Latest = LatestWithHistory(reports.Values) };
    }

    /// <summary>
    /// Makes the plan for a placed set. The shard begins on this host alone, and placement adds the others. Every host
    /// with a replica of any history sets that aside, and stands among the <see cref="Learners"/> for this.
    /// </summary>
    /// <param name="set">The set.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="reports">The reports of all live hosts.</param>
    /// <param name="without">The hosts that the operator gives up.</param>
    /// <exception cref="InvalidDataException">The restore must not begin.</exception>
    public static ShardRestorePlan OfPlaced(
        Placement.SetView set, Placement.ShardView shard, IReadOnlyDictionary<NodeId, ShardReport> reports,
        IReadOnlyCollection<NodeId> without)
    {
        var self = set.Settings.Node;
        if (without.FirstOrDefault(node => set.Find(node) is not { IsLive: false }) is { Value: not null } wrong)
            throw new InvalidDataException($"{wrong} is no silent host of {set.Settings.Set}");
        foreach (var host in set.Hosts.Where(one => !one.IsGivenUp && !without.Contains(one.Node)))
            CheckHost(
                host.Node, reports.GetValueOrDefault(host.Node) ?? ShardReport.Unreached("it does not respond"),
                isMember: shard.Replicas.ContainsKey(host.Node), isGivenUp: false);
        if (set.Hosts.Count(host => host is { IsLive: true, IsRemoved: false }) <= set.Settings.Replicas / 2)
            throw new InvalidDataException($"too few hosts run for a majority of {set.Settings.Replicas} replicas");
        var others = shard.Replicas.Keys.Where(node => node != self).Order();
        return new([MemberOf(self)], [.. others.Select(MemberOf)]) { Latest = LatestWithHistory(reports.Values) };

        Member MemberOf(NodeId node) => new(node, set[node].Entry.Address);
    }

    /// <summary>
    /// Refuses a host that only has the name of a member, such as the machine of a drill. Its restore would empty the
    /// real members, so each of them must know this node at the address of this process.
    /// </summary>
    /// <param name="self">The node that restores the backup.</param>
    /// <param name="reports">The reports of this plan.</param>
    /// <param name="isHere">Whether an address is that of this process.</param>
    /// <exception cref="InvalidDataException">A member knows this node at another address.</exception>
    public void CheckAddress(NodeId self, IReadOnlyDictionary<NodeId, ShardReport> reports, Func<string, bool> isHere)
    {
        foreach (var node in Members.Select(member => member.Node).Where(node => node != self))
        {
            // An empty host has only its settings, which may be outdated, and it has nothing to lose.
            var report = reports[node];
            var known = report.Current.IsMember(self) || report.LastIndex == 0 ? report.Current : report.Members;
            if (known.Members.GetValueOrDefault(self)?.Address is { } address && !isHere(address))
                throw new InvalidDataException(
                    $"{node} knows {self} at {address}, which is not this process. If this is a drill, stop this host "
                    + "and restore the shard in its folder. If this host has moved, give the set its new address "
                    + "with raft add, or with raft move if no shard has a leader");
        }
    }

    /// <summary>Whether the members are still those of this plan. They can change until they have stopped.</summary>
    /// <param name="stopped">The reports of the stopped members.</param>
    /// <param name="without">The hosts that the operator gives up.</param>
    public bool StillFits(IEnumerable<ShardReport> stopped, IReadOnlyCollection<NodeId> without) =>
        LatestFirst(stopped).FirstOrDefault()?.Members is not { } now
        || (now.Members.Keys.Except(without).ToHashSet().SetEquals(Members.Select(member => member.Node))
            && now.Voters.Except(without).SetEquals(Voters.Select(member => member.Node)));

    /// <summary>Hosts outside the latest members that are a majority of the voters in their own logs.</summary>
    private static List<NodeId> Rivals(IReadOnlyDictionary<NodeId, ShardReport> reports, ClusterConfiguration latest)
    {
        var outside = reports.Where(one => one.Value.LastIndex > 0 && one.Value.Members.IsVoter(one.Key)
            && !latest.IsMember(one.Key)).Select(one => one.Key).ToList();
        return outside.FindAll(node => reports[node].Members.Voters is var voters
            && 2 * voters.Count(outside.Contains) > voters.Count);
    }

    private static void CheckHost(NodeId node, ShardReport report, bool isMember, bool isGivenUp)
    {
        var mayBeGone = report.Refusal is ShardRefusal.Unreached or ShardRefusal.NoNode;
        // If it leads, it would claim the emptied members for the old history.
        if (isGivenUp && isMember && !mayBeGone)
            throw new InvalidDataException($"{node} is not gone: it responds. Stop its host, or let it take part");
        if (!isGivenUp && report.Problem.Length > 0 && (isMember || report.Refusal != ShardRefusal.NoNode))
            throw new InvalidDataException(
                $"{node} {(isMember ? "cannot take part" : "may have the shard")}: {report.Problem}"
                + (mayBeGone ? $". Only if it is gone for good, restore the shard without it (--without {node})" : ""));
    }

    /// <summary>In the middle of an upgrade, the host with the latest log may not report its history.</summary>
    private static ShardReport? LatestWithHistory(IEnumerable<ShardReport> reports)
    {
        if (LatestFirst(reports).ToList() is not ([var latest, ..] and var logs))
            return null;
        var named = logs.Find(one => one.History != 0 && one.Members.Epoch == latest.Members.Epoch);
        return latest with { History = named?.History ?? 0 };
    }

    /// <summary>The reports with a log. A restored log is shorter, but begins at a later position.</summary>
    private static IEnumerable<ShardReport> LatestFirst(IEnumerable<ShardReport> reports) => reports
        .Where(report => report is { LastIndex: > 0, Members.Members.IsEmpty: false })
        .OrderByDescending(report => (
            Math.Max(report.Members.Base.Position, report.Members.Base.Jump),
            ClusterConfiguration.RestartsIn(report.Members.Epoch), report.LastTerm, report.LastIndex));
}
