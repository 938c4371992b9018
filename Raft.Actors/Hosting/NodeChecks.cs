using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>The health checks <c>live</c> and <c>ready</c> of a node. Each selects from its list of problems.</summary>
internal static class NodeChecks
{
    private const int MostDescribed = 3;

    /// <summary>Whether a node runs. One that is suspended does.</summary>
    public static HealthCheckResult Live(RaftGroup? group) =>
        group is null ? HealthCheckResult.Unhealthy("the node has not started")
        : group.Stopped.IsCompleted ? Ready(group)
        : HealthCheckResult.Healthy();

    /// <summary>Unhealthy if a node cannot serve, and degraded while it knows of any other problem.</summary>
    public static HealthCheckResult Ready(RaftGroup? group)
    {
        if (group is null)
            return Live(null);
        var (node, problems) = (group.Settings.Node, group.Problems());
        if (problems.Count == 0)
            return HealthCheckResult.Healthy($"{group.Link.Role.Now?.Leader} is the leader");
        var codes = new Dictionary<string, object>
        {
            ["problems"] = problems.Select(problem => problem.Code.Name()).Distinct().ToArray(),
        };
        if (GroupProblems.WhyNotReady(node, problems, withDetail: true) is not { } why)
            return HealthCheckResult.Degraded(
                string.Join("; ", problems.Take(MostDescribed).Select(Describe)), data: codes);
        if (group.IsNewBesideHistory())
            return HealthCheckResult.Degraded(why, data: codes);
        var waits = group is { Stopped.IsCompleted: false, Autopilot: not null }
            && group.Link.Serving.Has(Blockers.NoLeader);
        return HealthCheckResult.Unhealthy(waits ? $"{why} Autopilot: {group.Autopilot}" : why, data: codes);

        string Describe(GroupProblem problem) =>
            (problem.Member is { } member && member != node ? $"{member}: " : "") + problem.Text(withDetail: true);
    }
}
