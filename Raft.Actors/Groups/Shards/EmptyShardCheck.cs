using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Decides whether an empty shard is new or missing. A set that was restored or recovered is not new, so an empty shard
/// beside it has had keys. Founding it again would report these keys as absent. Like an <see cref="EmptyNodeCheck"/>,
/// this doubt makes the node object to a founding by any host, and lets it join a history that exists.
/// </summary>
internal static class EmptyShardCheck
{
    /// <summary>The doubt of every empty shard in a folder, as sentences without the last full stop; or null.</summary>
    /// <param name="name">The name of the set.</param>
    /// <param name="count">The number of its shards.</param>
    /// <param name="node">The name of the folder's node.</param>
    /// <param name="found">What the folder has of the set's shards.</param>
    public static string? Of(string name, int count, NodeId node, IReadOnlyList<StoredNode> found) =>
        found.Any(one => one.Kind == StoredKind.UnfinishedRestore || ClusterConfiguration.RestartsIn(one.Epoch) > 0)
        && Missing(name, count, node, found) is [_, ..] missing
            ? $"its data folder has restored shards of {name}, but lacks {ShardPlace.Names(missing)}. Restore what is "
                + "missing (raft restore), or start the hosts that have it. If you do want new, empty shards, set "
                + "raft.ignore-other-data = on"
            : null;

    /// <summary>The doubt of an empty shard on a host that an operator has added to its set.</summary>
    public static string OfAddedHost(string name) =>
        $"this host was added to the set {name}, so the set is not new, and other hosts may have this shard. List them "
        + "in raft.members, or restore the shard (raft restore). If you do want new, empty shards, set "
        + "raft.ignore-other-data = on";

    /// <summary>The doubt of empty shards beside the data of one group with their name, or the reverse.</summary>
    public static string OfOtherShape(string name, bool wasSet) =>
        $"its data folder has the data of the {(wasSet ? "shards of" : "single group")} {name}, which this program "
        + $"does not run. {(wasSet ? "A group does" : "Shards do")} not take over that data: go back to the earlier "
        + "release, or run both and copy the keys. If you do want to begin empty, set raft.ignore-other-data = on";

    /// <summary>The shards of which a folder has no data under a node's name.</summary>
    /// <inheritdoc cref="Of"/>
    public static List<string> Missing(string name, int count, NodeId node, IReadOnlyList<StoredNode> found)
    {
        var present = found.Where(one => one.Kind == StoredKind.Data).Select(one => one.Id).ToHashSet();
        return
        [
            .. ShardPlace.All(name, count).Select(shard => shard.Group)
                .Where(group => !present.Contains(StoredNode.IdOf(group, node))),
        ];
    }
}
