using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Compares <c>raft.members</c> with the members that a node has stored. Only an empty disk takes its members from the
/// setting. So an edit changes no cluster, and a node that loses its disk can start a second one from an old list.
/// </summary>
internal static class MemberListCheck
{
    /// <summary>The differences and what to do about them, or null if there is none that matters.</summary>
    public static string? Warning(NodeSettings settings, ClusterConfiguration stored)
    {
        if (settings.HasAutopilot || stored.Members.IsEmpty)
            return null;
        var differences = Differences(settings, stored).ToList();
        return differences.Count == 0
            ? null
            : $"raft.members differs from the members that {settings.Node} has stored ({Names(stored.Members.Keys)}), "
                + $"and the stored ones count. {string.Join(" ", differences)} If the stored members are right, "
                + (Bootstraps(settings) && settings.Consensus.Founders != Consensus.Founders.None
                    ? "correct raft.members, and set raft.founders = none: otherwise this node can start a second "
                        + "cluster after the loss of its data"
                    : "correct raft.members");
    }

    private static IEnumerable<string> Differences(NodeSettings settings, ClusterConfiguration stored)
    {
        var listed = settings.ListedMembers.Members;
        // A node that joins lists itself for its address, also before it has the entry that adds it.
        var unknown = listed.Values.Where(
            one => !stored.IsMember(one.Node) && (one.Node != settings.Node || Bootstraps(settings))).ToList();
        if (unknown is [var first, ..])
            yield return $"Not in the cluster: {Names(unknown.Select(one => one.Node))}. To add a node, start it with "
                + $"raft.join = on, and run raft add {first.Node} {first.Address} (in code: Members.AddVoter).";
        var moved = stored.Members.Values.Where(
            one => listed.TryGetValue(one.Node, out var other) && other.Place != one.Place).ToList();
        if (moved is [{ Node: var node }, ..])
            yield return "Stored with another address: "
                + $"{string.Join(", ", moved.Select(one => $"{one.Node} at {one.Address}"))}. To change an address, "
                + $"run raft add {node} {listed[node].Address}, or raft move if all nodes move. Do neither for a "
                + "copy of a node that still runs.";
        var missing = stored.Members.Keys.Where(one => !listed.ContainsKey(one)).ToList();
        if (missing.Count > 0 && Bootstraps(settings))
            yield return $"Not in the setting: {Names(missing)}. Only raft add and raft remove change the members.";
    }

    private static bool Bootstraps(NodeSettings settings) => !settings.InitialConfiguration.Members.IsEmpty;

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(", ", nodes);
}
