using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Output;

namespace Raft.Host.Client;

/// <summary>The status of all nodes at one moment.</summary>
/// <param name="Nodes">The nodes.</param>
internal sealed record ClusterView(IReadOnlyList<NodeView> Nodes)
{
    private const int RecentMs = 3000;

    /// <summary>Whether any node has a leader.</summary>
    public bool HasLeader => Nodes.Any(node => node.Status?.Leader is not null);

    /// <summary>What autopilot does on the leader, or waits for; null while it is off, and without a leader.</summary>
    public string? Autopilot => HasLeader ? Latest?.Autopilot : null;

    /// <summary>
    /// The problems of the group: those that the node with the latest information has collected, and those of nodes
    /// that it does not reach, such as a removed one.
    /// </summary>
    internal IReadOnlyList<GroupProblemBody> Problems
    {
        get
        {
            var lists = Collected.Concat(ByInformation).Where(status => status.Problems is not null).ToList();
            var first = lists.FirstOrDefault()?.Problems ?? [];
            var others = lists.Skip(1).SelectMany(status => status.Problems!.Where(problem =>
                problem.Member == status.Node && (!Is(problem, ProblemCode.NoLeader) || IsLeftOut(status))
                && first.All(one => one.Member != status.Node || Is(one, ProblemCode.MemberSilent)))).ToList();
            var removed = others.Where(one => Is(one, ProblemCode.MemberRemoved)).Select(one => one.Member).ToHashSet();
            others.RemoveAll(one => Is(one, ProblemCode.NoLeader) && removed.Contains(one.Member));
            var explained = others
                .Where(one => Is(one, ProblemCode.NodeStopped) || Is(one, ProblemCode.CertificateRefused)
                    || ProblemCodes.Find(one.Code)?.IsMismatch() == true)
                .Select(one => one.Member).ToHashSet();
            return
            [
                .. first.Where(one => !explained.Contains(one.Member)).Concat(others)
                    .DistinctBy(one => (one.Code, one.Member ?? one.Message)).OrderBy(one => one.Severity != "critical")
                    .Select(one => HasMajority ? one with { Remedy = Remedies.WithoutRecovery(one.Remedy) } : one),
            ];

            static bool Is(GroupProblemBody problem, ProblemCode code) => problem.Code == code.Name();
        }
    }

    /// <summary>Whether most voters respond with their data and may vote, even if they are cut off.</summary>
    internal bool HasMajority => Latest is { LastIndex: > 0 } latest && VotersOf(latest) is var (all, down)
        && 2 * all.Except(down).Except(Withholding).Count() > all.Count;

    /// <summary>The node to ask for the problems of all members, or null if none has a list.</summary>
    internal NodeView? Collector => ByInformation.FirstOrDefault(status => status.Problems is not null) is { } best
        ? Nodes.First(node => ReferenceEquals(node.Status, best))
        : null;

    /// <summary>The node that leads the largest side, or null.</summary>
    internal NodeView? Leader =>
        Nodes.FirstOrDefault(node => node.Status is { Role: "leader" } && node.Status == Latest);

    /// <summary>Explains the members that still answer their leader, but were too slow with their status.</summary>
    internal IEnumerable<string> Hints =>
        from node in Nodes
        where node is { IsSilent: true, Name: not null } && Leader is not null
            && Find(node.Name)?.LastHeardMs < RecentMs && Problems.All(one => one.Member != node.Name)
        select $"{node.Name} answers the leader, but its status did not arrive in time. Its disk or its server may be "
            + $"slow: look for {ProblemCode.DiskSlow.Name()} in its own health check";

    /// <summary>The answers with the problems of all members, that of <see cref="Collector"/> first.</summary>
    internal IReadOnlyList<StatusBody> Collected { get; init; } = [];

    /// <summary>Whether a node lacks a leader, and is no member of the side that has one.</summary>
    internal bool IsLeftOut(StatusBody? node) => node is { Leader: null } && HasLeader && Find(node.Node) is null;

    /// <summary>A member, from the node with the latest information; null if it is not one, or is that node.</summary>
    public PeerBody? Find(string member) => Latest?.Peers.FirstOrDefault(peer => peer.Node == member);

    /// <summary>The members that no request reached, from the node with the latest information.</summary>
    public IReadOnlyList<PeerBody> OtherMembers =>
        [.. (Latest?.Peers ?? []).Where(peer => Nodes.All(node => node.Name != peer.Node))];

    /// <summary>
    /// The voters that answer without any data although the cluster has some. If such a node has lost its disk, the
    /// others ignore it.
    /// </summary>
    public IReadOnlyList<string> VotersWithoutData => Latest is not { LastIndex: > 0 } latest
        ? []
        :
        [
            .. Nodes.Where(node => node.Status is { LastIndex: 0, Alarm: null }
                and not { Problem: not null, Leader: not null })
                .Select(node => node.Status!.Node)
                .Where(name => latest.Peers.Any(peer => peer.Node == name && peer.Role != "learner")),
        ];

    /// <summary>
    /// Why a voter has no data, if its configuration has other addresses than the cluster; otherwise null. Then it gets
    /// no messages, also if both addresses are of the same machine.
    /// </summary>
    public string? OtherAddress(string voter)
    {
        var here = Nodes.FirstOrDefault(node => node.Status?.Node == voter)?.Status?.Peers ?? [];
        return here.Select(peer => (Here: peer, There: Find(peer.Node)))
            .Where(pair => pair.There is { } there
                && HostNames.PlaceOf(there.Address) != HostNames.PlaceOf(pair.Here.Address))
            .Select(pair => $"its raft.members has {pair.Here.Node} at {pair.Here.Address}, and the cluster has it at "
                + $"{pair.There!.Address}: write the same addresses in the files of all nodes")
            .FirstOrDefault();
    }

    /// <summary>
    /// The role of one of <see cref="OtherMembers"/>. If the leader answers, also the time since the member's answer.
    /// </summary>
    public string RoleOf(PeerBody peer) => peer switch
    {
        _ when peer.Node == Latest?.Leader => "leader",
        _ when Latest?.Role != "leader" => peer.Role,
        { LastHeardMs: { } ms } => $"{peer.Role}, answered {ms} ms ago",
        _ => $"{peer.Role}, no answer",
    };

    /// <summary>Why there is no leader, in a sentence; null when there is one, or when no node answers.</summary>
    public string? WhyNoLeader()
    {
        if (HasLeader || Latest is not { } latest)
            return null;
        if (latest is { Peers.Count: 0, Autopilot: { } waits })
            return $"No leader yet: {waits}.";
        // The only member of a cluster has no peers either, while it waits to be founded.
        var isUnfounded = latest.Problems?.Any(one => ProblemCodes.Find(one.Code) == ProblemCode.NotFounded) == true;
        if (latest is { Peers.Count: 0, LastIndex: 0 } && !isUnfounded)
            return $"{latest.Node} is not a member of a cluster yet. "
                + $"Send {ProgramName.Typed} add to a member of the cluster.";
        if (latest is { LastIndex: 0, Problem: { } empty } && HasReasonToWait(latest))
            return empty;
        var (voters, down) = VotersOf(latest);
        var (up, needed) = (voters.Count - down.Count, (voters.Count / 2) + 1);
        if (up >= needed && Problems.Any(one => ProblemCodes.Find(one.Code) == ProblemCode.CertificateRefused))
            return $"No leader: {up} of {voters.Count} voters respond, but a certificate is refused. Correct that.";
        if (up >= needed && Problems.Any(one => ProblemCodes.Find(one.Code) == ProblemCode.Quarantined))
            return $"No leader: {up} of {voters.Count} voters respond, but some are quarantined. Restart those.";
        var mute = voters.Except(down).Intersect(Withholding).Order(StringComparer.Ordinal).ToList();
        if (up >= needed && up - mute.Count < needed)
            return $"No leader: {up} of {voters.Count} voters respond, but {string.Join(", ", mute)} may not vote yet, "
                + $"and {needed} votes are needed.{(down is [] ? "" : $" Down: {string.Join(", ", down)}.")}";
        return up < needed
            ? $"No leader: {up} of {voters.Count} voters {(up == 1 ? "responds" : "respond")}, {needed} are needed. "
                + $"Down: {string.Join(", ", down)}."
            : $"No leader yet: {up} of {voters.Count} voters respond, so an election can succeed. "
                + $"They reach each other at {string.Join(", ", Addresses(voters))}; if they have moved, see "
                + $"{ProgramName.Typed} help move.";
    }

    private (HashSet<string> All, List<string> Down) VotersOf(StatusBody latest)
    {
        var voters = latest.Peers.Where(peer => peer.Role != "learner").Select(peer => peer.Node).ToHashSet();
        var others = Nodes.SelectMany(node => node.Status?.Peers ?? []);
        if (!others.Any(peer => peer.Node == latest.Node && peer.Role == "learner"))
            voters.Add(latest.Node);
        var down = voters.Except(Nodes.Where(node => node.Status is not null).Select(node => node.Name!))
            .Union(VotersWithoutData)
            .Order(StringComparer.Ordinal).ToList();
        return (voters, down);
    }

    // A node's own address is in the lists of the others.
    private IEnumerable<string> Addresses(IEnumerable<string> voters) => Nodes
        .SelectMany(node => node.Status?.Peers ?? []).Where(peer => voters.Contains(peer.Node))
        .Select(peer => peer.Address).Distinct().Order(StringComparer.Ordinal);

    private static bool HasReasonToWait(StatusBody empty) => empty.Problems?.Any(one => one.Member == empty.Node
        && ProblemCodes.Find(one.Code) is ProblemCode.NotFounded or ProblemCode.MemberNotAdded or ProblemCode.DiskLost)
        == true;

    private IEnumerable<string> Withholding => Collected.Concat(ByInformation).SelectMany(one => one.Problems ?? [])
        .Where(one => ProblemCodes.Find(one.Code)?.LacksEntries() == true).Select(one => one.Member!);

    private StatusBody? Latest => ByInformation.FirstOrDefault();

    // The leader has the latest information; without one, the node with the latest term. A restored node that nobody
    // follows has a later term than any leader, so the terms alone would mislead.
    private IEnumerable<StatusBody> ByInformation => Nodes.Select(node => node.Status).OfType<StatusBody>()
        .OrderByDescending(status => status.Leader is not null)
        .ThenByDescending(status => Nodes.Count(node => node.Status is { } other && other.History == status.History))
        .ThenByDescending(status => status.Term)
        .ThenByDescending(status => status.Role == "leader").ThenByDescending(status => status.LastIndex);
}
