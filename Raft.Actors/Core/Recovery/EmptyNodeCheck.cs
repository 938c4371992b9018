using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Decides whether a node that finds no data under its own name really is new. Data is filed under the names of the
/// group and the node, so it is overlooked after a rename, or after a restore under another name. Without this check,
/// the members would found an empty cluster beside their real data, and report ready.
/// </summary>
internal static class EmptyNodeCheck
{
    private const int MostNamed = 3;

    /// <summary>
    /// Describes the other data and what the operator should do, without a final full stop; or null if the node really
    /// is new. Health probes show this text, so it contains no full path.
    /// </summary>
    /// <param name="group">The group of the empty node.</param>
    /// <param name="node">Its name.</param>
    /// <param name="found">What its folder has, and for the store also the folders of stopped nodes beside it.</param>
    public static string? Of(string group, NodeId node, IEnumerable<StoredNode> found)
    {
        // Data under this node's own name in a neighbouring folder raises no doubt: the operator has moved it aside on
        // purpose.
        var own = StoredNode.IdOf(group, node);
        var doubts = found
            .Where(one => one.IsOf(group)
                && (one.Id != own || one is { Kind: StoredKind.UnfinishedRestore, Sibling: null }
                    || one.Misplaced is not null))
            .OrderBy(one => one.Sibling is not null).Take(MostNamed).ToList();
        if (doubts is not [var first, ..])
            return null;
        return $"{string.Join(", and ", doubts.Select(one => Finding(one, group)))}. {Remedy(first, group)}. If you "
            + "do want a new, empty cluster, use another folder or set raft.ignore-other-data = on";
    }

    private static string Finding(StoredNode one, string group)
    {
        var place = one.Sibling is { } name ? $"the folder {name} beside its own"
            : one.Misplaced ?? "its data folder";
        var owner = one.Group is null ? one.Id
            : one.Group == group ? $"the node {one.Node}"
            : $"the node {one.Node} of the group {one.Group}, whose name differs from {group} only in case";
        return one.Kind switch
        {
            StoredKind.UnfinishedRestore => $"{place} has an unfinished restore of {owner}",
            StoredKind.Unreadable => $"{place} has a database that cannot be read ({one.Id})",
            _ => $"{place} has the data of {owner}",
        };
    }

    private static string Remedy(StoredNode one, string group) => one switch
    {
        { Misplaced: not null } => "Correct the node's data folder, or repeat the restore with the right --data",
        { Kind: StoredKind.UnfinishedRestore } =>
            "Unless it is still running, repeat the restore. For an offline restore, stop that node first",
        { Kind: StoredKind.Unreadable } => "Check that file, and start the node again",
        { Group: { } stored } when stored != group => $"Call the group {stored} again",
        { Sibling: not null } => "If the nodes were renamed, give them their former names again (raft.node and "
            + "raft.members). If a backup was restored under the wrong name, repeat the restore under the right one. "
            + "If that node belongs on this machine, start it",
        _ => "If this node was renamed, give it that name again (raft.node and raft.members). If a backup was "
            + "restored under the wrong name, move the folder aside and repeat the restore",
    };
}
