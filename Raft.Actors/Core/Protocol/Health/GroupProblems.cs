using System.Collections.Immutable;
using System.Globalization;

namespace Raft.Actors.Protocol;

/// <summary>Derives the problems of a group from the status of its nodes.</summary>
/// <param name="Group">The name of an embedded group; null for the store.</param>
/// <param name="MaxApplyLag">
/// The store's limit for the entries that a node has not applied. With null, a node lags if it lacks what was committed
/// an election timeout ago.
/// </param>
internal sealed record GroupProblems(string? Group, long? MaxApplyLag = null)
{
    /// <summary>The symptom of a stopped node that needs only space, and no recovery.</summary>
    public const string DiskIsFull = "The node has failed, because its disk is full.";

    // Longer than the pause of an idle leader's heartbeats.
    private const long SilentMs = 5000;

    /// <summary>The name of its set if the group is a placed shard; otherwise null.</summary>
    public string? PlacedSet { get; init; }

    /// <summary>The problems that one node knows of, the most severe first.</summary>
    public IReadOnlyList<GroupProblem> Of(NodeStatus status)
    {
        var remedies = RemediesFor(status.Configuration) with
        {
            Own = status.ListedAddress is { } address ? new Member(status.Node, address) : null,
        };
        return Sorted(SymptomsOf(status).Select(remedies.For));
    }

    /// <summary>The problems that a host without a node of the group has heard of.</summary>
    public IReadOnlyList<GroupProblem> Of(IEnumerable<Symptom> symptoms, ClusterConfiguration members) =>
        Sorted(symptoms.Select(RemediesFor(members).For));

    /// <summary>The problems of the whole group, the most severe first.</summary>
    /// <param name="answers">The status of each node that has answered. There is at least one.</param>
    public IReadOnlyList<GroupProblem> Of(IReadOnlyList<NodeStatus> answers)
    {
        var voters = JudgesAmong(answers).MaxBy(one => one.LastIndex)!.Configuration.Voters;
        var able = answers.Where(one => one.Symptoms.Any(symptom => symptom.Sentence == DiskIsFull)
            || (one.LastIndex > 0 && one.Symptoms.All(symptom => !symptom.Code.LacksEntries())));
        var hasMajority = 2 * voters.Intersect(able.Select(one => one.Node)).Count > voters.Count;
        return Collect(answers).ConvertAll(
            problem => hasMajority ? problem with { Remedy = Remedies.WithoutRecovery(problem.Remedy) } : problem);
    }

    private List<GroupProblem> Collect(IReadOnlyList<NodeStatus> answers)
    {
        var judges = JudgesAmong(answers);
        var all = answers.OrderBy(one => one.Role != NodeRole.Leader).SelectMany(one => Of(one).Where(
            problem => judges.Contains(one) || problem.Member == one.Node)).ToList();
        var leader = judges.Find(one => one.Role == NodeRole.Leader);
        var best = leader ?? judges.MaxBy(one => one.LastIndex)!;
        var members = best.Configuration;
        var remedies = RemediesFor(members);
        // Nodes with different secrets cannot ask each other, although both run.
        var mismatched = all.Where(problem => problem.Code.IsMismatch()).Select(problem => problem.Member).ToHashSet();
        var canAsk = answers.Any(one => !mismatched.Contains(one.Node));
        var unanswered = members.Members.Values
            .Where(member => canAsk && !mismatched.Contains(member.Node) && answers.All(one => one.Node != member.Node))
            .Select(member => new Symptom(
                ProblemCode.MemberSilent, member.Node, $"The node does not respond at {member.Address}."));
        if (judges[0].Leader is null)
        {
            // Without a leader nobody watches the members, and nobody can remove one.
            const string advice = $"Start it, or check its log, its machine and the network. {Remedies.NoMajority}";
            return Sorted(all.Select(problem => problem.Symptom is { Code: ProblemCode.NoLeader, Advice: null }
                    ? problem with
                    {
                        Symptom = problem.Symptom with { Member = null },
                        Remedy = $"{problem.Remedy} {Remedies.NoMajority}",
                    }
                    : problem)
                .Concat(unanswered.Select(symptom => remedies.For(symptom with { Advice = advice }))));
        }

        all.AddRange(answers.Where(one => HasMissedItsRemoval(one, best)).Select(
            one => RemediesFor(one.Configuration).For(new Symptom(
                ProblemCode.MemberRemoved, one.Node, "The node was removed while it was down or cut off."))));
        // The leader reports a silent member only after some seconds, but says when it has last heard each.
        all.AddRange(unanswered.Where(symptom => !all.Exists(one => one.Member == symptom.Member)
                && leader?.Peers.Any(peer => peer.Node == symptom.Member && !(peer.LastHeardMs < SilentMs)) == true)
            .Select(remedies.For).ToList());
        if (leader is not null
            && WithoutSpareVoter(members.Voters, leader.Node, all.ConvertAll(one => one.Symptom)) is { } bare)
            all.Add(remedies.For(bare));
        return Sorted(all.Where(problem => !IsExplained(problem, all)));
    }

    /// <summary>
    /// The nodes that may judge other members: those of the largest history, and of these the ones with a leader if any
    /// has one. A stray that leads itself would blame the others.
    /// </summary>
    private static List<NodeStatus> JudgesAmong(IReadOnlyList<NodeStatus> answers)
    {
        var side = answers.Where(one => one.History is not null || one.Leader is not null).GroupBy(one => one.History)
            .MaxBy(nodes => (nodes.Count(), nodes.Max(one => one.Configuration.Voters.Count),
                nodes.Any(one => one.Leader is not null)))?.ToList() ?? [.. answers];
        return side.FindAll(one => one.Leader is not null) is [_, ..] led ? led : side;
    }

    /// <summary>No leader tells such a node anything, so by itself it only knows that it has no leader.</summary>
    private static bool HasMissedItsRemoval(NodeStatus node, NodeStatus judge) =>
        node is { Leader: null, LastIndex: > 0 } && node.Configuration.IsMember(node.Node)
        && judge.Serving.IsReady && judge.History == node.History && !judge.Configuration.IsMember(node.Node);

    /// <summary>Whether another entry of the list says the same about a member, or names the cause.</summary>
    private static bool IsExplained(GroupProblem problem, List<GroupProblem> all) => all.Exists(other =>
        other.Member == problem.Member && (problem.Code, other.Code) is
            (ProblemCode.Diverged, ProblemCode.Outvoted) or (ProblemCode.NoLeader, ProblemCode.MemberRemoved)
            or (ProblemCode.MemberSilent, ProblemCode.NodeStopped) or (ProblemCode.OtherHistory, ProblemCode.DiskLost)
            or (ProblemCode.MemberSilent or ProblemCode.NotFounded or ProblemCode.MemberNotAdded,
                ProblemCode.WrongSecret or ProblemCode.WrongCluster or ProblemCode.MemberTooOld)
            or (ProblemCode.MemberLagging, ProblemCode.Starting or ProblemCode.Repairing)
            or (ProblemCode.NoLeader or ProblemCode.NotFounded,
                ProblemCode.DiskLost or ProblemCode.OtherHistory or ProblemCode.MemberTooOld));

    private static List<GroupProblem> Sorted(IEnumerable<GroupProblem> problems) =>
    [
        .. problems.DistinctBy(problem => (problem.Code, problem.Member, SubjectOf(problem)))
            .OrderBy(problem => !problem.Code.IsCritical()).ThenBy(problem => problem.Code),
    ];

    /// <summary>Each index and each fill is a problem of its own, which only its sentence names.</summary>
    private static string? SubjectOf(GroupProblem problem) =>
        problem.Code is ProblemCode.IndexFailed or ProblemCode.FillFailing or ProblemCode.JobFailing
            ? problem.Symptom.Sentence
            : null;

    private Remedies RemediesFor(ClusterConfiguration members) => new(Group, members) { PlacedSet = PlacedSet };

    private List<Symptom> SymptomsOf(NodeStatus status)
    {
        var (self, serving) = (status.Node, status.Serving);
        if (status.Symptoms.Any(one => one.Code == ProblemCode.NodeStopped))
            return [.. status.Symptoms];
        List<Symptom> all = [.. status.Symptoms, .. ServingSymptoms.Of(serving, self, status.Divergence)];
        if (LagOf(status) is { } lag && !all.Exists(one => one.Member == self && one.Code.StopsServing()))
            all.Add(new(ProblemCode.MemberLagging, self, lag));
        // The alarm outlasts a stranger that has been emptied since.
        all.AddRange((status.OtherHistories ?? [])
            .Where(other => !all.Exists(one => one.Code == ProblemCode.DiskLost && one.Member == other))
            .Select(other => Stranger(status, other)).ToList());
        // The leader hears nothing from a member that it ignores.
        all.RemoveAll(one => one is { Code: ProblemCode.MemberSilent, Member: { } member } && member != self
            && (status.OtherHistories?.Contains(member) == true
                || status.Symptoms.Any(cause => cause.Member == member && cause.Code.IsMismatch())));
        if (status.Divergence is { } found)
            all.AddRange(found.Nodes.Where(node => node != self || !found.StopsServing).Select(
                node => new Symptom(ProblemCode.Diverged, node, $"{found with { StopsServing = false }}")));
        if (status.SizeAlarm() is { } full)
            all.Add(new(ProblemCode.StateFull, status.IsOverSize ? null : self, full));
        if (status.AreLeasesFull)
            all.Add(new(ProblemCode.LeasesFull, self, NodeStatus.LeasesAlarm));
        if (status.Role == NodeRole.Leader && WithoutSpareVoter(status.Configuration.Voters, self, all) is { } bare)
            all.Add(bare);
        return all;
    }

    /// <summary>Only a side that serves may advise emptying one of its own members.</summary>
    private static Symptom Stranger(NodeStatus status, NodeId other) => new(
        ProblemCode.OtherHistory, other, $"{status.Node} ignores {other}, {NodeStatus.OfOtherHistory}")
    {
        Advice = status.Serving.Has(Blockers.NoLeader | Blockers.Outnumbered) || other == status.Node
            || !status.Configuration.IsMember(other) ? Remedies.ChooseHistory : null,
    };

    private string? LagOf(NodeStatus status) => MaxApplyLag switch
    {
        null => status.Serving.Has(Blockers.Behind) ? "The node is catching up with its leader." : null,
        { } most when status.ApplyLag() > most => string.Create(
            CultureInfo.InvariantCulture,
            $"{status.ApplyLag()} committed entries are not applied yet, and raft.host.max-apply-lag is {most}."),
        _ => null,
    };

    /// <summary>A group of one or two has no spare voter by design, so this needs a voter that has failed.</summary>
    private static Symptom? WithoutSpareVoter(ImmutableSortedSet<NodeId> voters, NodeId leader, List<Symptom> all)
    {
        var failed = voters.Where(
            voter => voter != leader && all.Exists(one => one.Member == voter && one.Code.TakesVote())).ToList();
        return failed.Count == 0 || voters.Count - failed.Count > (voters.Count / 2) + 1 ? null : new Symptom(
            ProblemCode.NoSpareVoter, null,
            string.Create(
                CultureInfo.InvariantCulture,
                $"Without {string.Join(", ", failed)}, only {voters.Count - failed.Count} of {voters.Count} voters "
                + $"work, so one more failure stops the group."));
    }
}
