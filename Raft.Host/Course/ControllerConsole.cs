using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Host.Course.Controller;
using Raft.Host.Nodes;

namespace Raft.Host.Course;

/// <summary>Prints the lines of a node in the course with a controller.</summary>
/// <param name="log">The console.</param>
/// <param name="keyCase">How the fields of an entry are written.</param>
internal sealed class ControllerConsole(NodeLog log, EntryKeyCase keyCase) : CourseConsole(log)
{
    protected override IEnumerable<string> Recovered(TurnRecord node) =>
    [
        $"Current Term is: {node.Term}",
        $"Current Entries are: {Entries(node, after: 0)}",
        $"Current State is: {RoleOf(node).ToString().ToLowerInvariant()}",
    ];

    protected override IEnumerable<string> Turned(TurnRecord before, TurnRecord now)
    {
        if (!now.IsPreVote && (now.Term, now.Role) != (before.Term, before.Role))
        {
            foreach (var line in Recovered(now))
                yield return line;
        }
        if (Entries(now, before.LastIndex) is not "[]" and var added)
        {
            if (now.Role == NodeRole.Leader)
                yield return $"Forwarding the log to followers: {added}";
            yield return $"Log entries are: {Entries(now, after: 0)}";
        }
    }

    /// <summary>The course has no pre-vote: a node is a follower until its election begins.</summary>
    private static NodeRole RoleOf(TurnRecord node) => node.IsPreVote ? NodeRole.Follower : node.Role;

    private string Entries(TurnRecord node, long after)
    {
        var entries = node.Tail.Where(entry => entry.Index > after).Select(ControllerEntry.Of);
        return $"[{string.Join(", ", entries.OfType<ControllerEntry>().Select(entry => entry.ToJson(keyCase)))}]";
    }
}
