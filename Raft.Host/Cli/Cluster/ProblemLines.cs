using Raft.AspNetCore;
using Raft.Host.Client;
using Raft.Host.Output;

namespace Raft.Host.Cli;

/// <summary>The lines in which <c>raft status</c> lists the problems of a group.</summary>
internal static class ProblemLines
{
    /// <param name="view">The status of the nodes.</param>
    /// <param name="nodes">The value of <c>--nodes</c>, which the commands need too; or null.</param>
    /// <param name="access">The options that follow it: see <see cref="AccessOptions.Given"/>.</param>
    public static IEnumerable<string> Of(ClusterView view, string? nodes, string access = "")
    {
        foreach (var text in view.Problems.SelectMany(problem => Of(problem, nodes, access)))
            yield return text;

        foreach (var node in view.Nodes)
        {
            if (OutsideOfList(node.Status) is { } text)
                yield return $"{node.Name}: {text}";
        }

        foreach (var node in view.VotersWithoutData)
        {
            if (view.OtherAddress(node) is { } other)
                yield return $"{node} has no data: {other}";
            else if (view.Nodes.All(one => one.Status?.Problems is null))
                yield return $"{node} has no data. If its disk was lost, the others ignore it until you add it again"
                    + (view.HasMajority ? "" : ". If most disks were lost, see raft recover");
        }
    }

    /// <summary>The lines of one problem.</summary>
    public static IEnumerable<string> Of(GroupProblemBody problem, string? nodes, string access)
    {
        var member = problem.Member is { } name ? $"{name}: " : "";
        yield return $"{problem.Severity} [{problem.Code}] {member}{problem.Message}";
        yield return $"  {problem.Remedy}";
        if (problem.Command is ['r', 'a', 'f', 't', .. var rest])
            yield return $"    {ProgramName.Typed}{rest}{(nodes is null ? "" : $" --nodes {nodes}")}{access}";
    }

    /// <summary>What a version without the list reports, and the demo's note about its speed.</summary>
    private static string? OutsideOfList(StatusBody? status) => status switch
    {
        { Problems: null or [], Alarm: { } alarm } => alarm,
        { Problems: null, Problem: { } problem, Leader: not null } => problem,
        _ => null,
    };
}
