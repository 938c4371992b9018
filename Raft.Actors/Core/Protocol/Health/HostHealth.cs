using static Raft.Actors.Protocol.HealthLevel;

namespace Raft.Actors.Protocol;

/// <summary>The questions that a host answers about its health. They are the tags of its health checks.</summary>
internal enum HealthProbe { Live, Ready, Serving }

/// <summary>The answers, with the names and numbers that .NET's health checks give them.</summary>
internal enum HealthLevel { Unhealthy, Degraded, Healthy }

/// <summary>An answer, and its reasons as text and as problem codes.</summary>
internal readonly record struct HealthVerdict(HealthLevel Status, string? Description, string[] Codes);

/// <summary>
/// Decides a host's health. Probes, <c>raft status</c>, metrics and the simulation only collect the facts for it.
/// </summary>
internal static class HostHealth
{
    private const int MostDescribed = 3;

    /// <summary>How long a starting host waits for a shard that gets no data, for example without a leader.</summary>
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The verdict on one group, or on all shards of a set. A problem of some shards only degrades a host: a command
    /// that throws or blocks does so on each host, and the other shards must not lose their traffic for that.
    /// </summary>
    public static HealthVerdict Of(HealthProbe probe, params IReadOnlyList<HealthFacts> nodes)
    {
        if (nodes.Count == 0)
            return new(Unhealthy, "the node has not started", [ProblemCode.Starting.Name()]);
        var unwell = (from node in nodes
                      let verdict = OfNode(probe, node)
                      where verdict.Status != Healthy
                      let failsHost = (verdict.Status == Unhealthy && FailsHost(probe, node))
                          || (probe == HealthProbe.Ready
                              && node.Problems.Any(one => one.Member == node.Node && one.Code.HaltsRollout()))
                      orderby !failsHost, verdict.Status
                      select (Node: node, verdict.Status, verdict.Why, FailsHost: failsHost)).ToList();
        var status = unwell.Count == 0 ? Healthy
            : unwell[0].FailsHost || unwell.Count(one => one.Status == Unhealthy) == nodes.Count ? Unhealthy
            : Degraded;
        var why = nodes is [{ Shard: null } only] ? OfNode(probe, only).Why : string.Join("; ", unwell
            .Take(MostDescribed).Select(one => $"{one.Node.Shard}: {one.Why}")
            .Prepend($"{nodes.Count - unwell.Count} of {nodes.Count} shards are healthy"));
        var codes = unwell.SelectMany(
            one => one.Node.Problems.Select(problem => problem.Code).DefaultIfEmpty(ProblemCode.NoLeader));
        return new(status, why, [.. codes.Distinct().Select(code => code.Name())]);
    }

    /// <summary>Why a node is not ready and what to do, without text that quotes the state; or null.</summary>
    public static string? WhyNotReady(NodeId node, IReadOnlyList<GroupProblem> problems) =>
        Of(HealthProbe.Ready, new HealthFacts(node, problems)) is { Status: Unhealthy } no ? no.Description : null;

    private static (HealthLevel Status, string? Why) OfNode(HealthProbe probe, HealthFacts node)
    {
        var problems = node.Problems.Where(one => probe == HealthProbe.Ready || !one.Code.HaltsRollout()).ToList();
        var all = problems.Count == 0 ? null : string.Join("; ", problems.Take(MostDescribed).Select(one =>
            (one.Member is { } other && other != node.Node ? $"{other}: " : "") + one.Text(node.ShowsDetails)));
        return (probe, node, WhyBlocked(node)) switch
        {
            (HealthProbe.Live, { Stop: null } or { IsElsewhere: true }, _) => (Healthy, null),
            (_, { IsElsewhere: true }, var why) when IsIncompatible(node) => (Unhealthy, why),
            (_, { IsElsewhere: true, OthersServe: true }, _) => (all is null ? Healthy : Degraded, all),
            (_, { IsElsewhere: true }, _) => (Unhealthy, all ?? "this host is no member, and finds no leader"),
            (_, _, null) when all is null => (Healthy, $"{node.Leader?.Value ?? "Another node"} is the leader"),
            (_, _, null) => (probe == HealthProbe.Serving ? Healthy : Degraded, all),
            (_, { IsNewBesideHistory: true }, var why) => (Degraded, why),
            (HealthProbe.Serving, { OthersServe: true }, var why) =>
                (Degraded, $"Another member serves in place of this process's node: {why}"),
            (_, { Stop: null, Autopilot: { } autopilot }, var why) when node.Serving.Has(Blockers.NoLeader) =>
                (Unhealthy, $"{why} Autopilot: {autopilot}"),
            (_, _, var why) => (Unhealthy, why),
        };
    }

    /// <summary>Describes the first problem that keeps a node from serving. Those of other members never do.</summary>
    private static string? WhyBlocked(HealthFacts node)
    {
        var own = node.Problems.Where(one => one.Member == node.Node).ToList();
        List<NodeId> foreign =
            [.. node.Problems.Where(one => one.Code == ProblemCode.OtherHistory).Select(one => one.Member!.Value)];
        return own.Where(one => one.Code.StopsServing()).MinBy(one => one.Code) switch
        {
            // A slow disk alone leaves a node ready, because all members may have one. But it explains these.
            { Code: ProblemCode.CutOff or ProblemCode.MemberLagging or ProblemCode.MemberSilent } first
                when own.Find(one => one.Code == ProblemCode.DiskSlow) is { } disk =>
                $"{first.Message(node.ShowsDetails)} {disk.Text(node.ShowsDetails)}",
            { Code: ProblemCode.NoLeader } first when own.Find(one => one.Code == ProblemCode.Quarantined) is { } why =>
                $"{first.Message(node.ShowsDetails)} {why.Text(node.ShowsDetails)}",
            // Another history is the usual reason for these.
            { Code: ProblemCode.NoLeader or ProblemCode.Outnumbered or ProblemCode.MemberNotAdded } first
                when foreign.Count > 0 => $"{first.Message(node.ShowsDetails)} {NodeStatus.HistoryAlarm(foreign)}",
            var first => first?.Text(node.ShowsDetails),
        };
    }

    /// <summary>
    /// Whether a shard that does not serve takes its whole host out of service. A rollout takes <c>ready</c> as the
    /// permission to replace the next host, so a starting host has to show that its release can run its replicas.
    /// </summary>
    private static bool FailsHost(HealthProbe probe, HealthFacts node)
    {
        var (serving, needsEvidence) = (node.Serving, node.NeedsEvidence && probe == HealthProbe.Ready);
        return node switch
        {
            { Stop: StopCause.Storage } => true,
            { Stop: null } when IsIncompatible(node) => true,
            { IsElsewhere: true } or { StartingFor: null } => false,
            { Stop: not null } => needsEvidence && node.Stop.BlamesRelease(),
            _ when serving.Has(Blockers.Diverged | Blockers.Repairing) => false,
            _ when node.StartingFor < LongestStart || (serving.Has(Blockers.Behind) && !serving.IsStalled) => true,
            _ => needsEvidence && serving.Has(Blockers.NotReplayed)
                && (node.IsHanging ? node.OthersServe : !serving.IsStalled),
        };
    }

    private static bool IsIncompatible(HealthFacts node) =>
        node.Problems.Any(one => one.Code == ProblemCode.TablesIncompatible && one.Member == node.Node);
}
