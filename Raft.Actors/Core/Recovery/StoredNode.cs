using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>What a folder has of one node.</summary>
internal enum StoredKind
{
    /// <summary>A committed history, or a restored backup.</summary>
    Data,

    /// <summary>A restore that has begun and not ended.</summary>
    UnfinishedRestore,

    /// <summary>A database that cannot be read, so that it may have any node's data.</summary>
    Unreadable,
}

/// <summary>A node that has data in a folder.</summary>
/// <param name="Id">Its persistence id. For <see cref="StoredKind.Unreadable"/>, the file and its problem.</param>
/// <param name="Node">
/// The name in its records, or null if they are damaged. The id alone does not say where the group's name ends.
/// </param>
/// <param name="Kind">What the folder has.</param>
internal sealed record StoredNode(string Id, string? Node, StoredKind Kind = StoredKind.Data)
{
    /// <summary>The beginning of every node's persistence id.</summary>
    public const string Prefix = "raft-";

    /// <summary>The end of the persistence id under which a set stores its number of shards.</summary>
    public const string CountEnding = "/shards";

    /// <summary>
    /// The name of its folder if that lies beside the one of the node that has looked; otherwise null.
    /// </summary>
    public string? Sibling { get; init; }

    /// <summary>
    /// Where its folder lies, in words, if that is one level above or below the folder that this node uses.
    /// </summary>
    public string? Misplaced { get; init; }

    /// <summary>The epoch of its latest snapshot or recovery, or 0.</summary>
    public long Epoch { get; init; }

    /// <summary>The name of its group, or null if that is not known.</summary>
    public string? Group => Node is not null && Id.Length > Prefix.Length + Node.Length + 1
        ? Id[Prefix.Length..^(Node.Length + 1)]
        : null;

    /// <summary>The persistence id of a node: the name of its journal and its snapshots.</summary>
    public static string IdOf(string group, NodeId node) => $"{Prefix}{group}-{node}";

    /// <summary>
    /// Reads a node's records until one shows real data. Returns null if the node has only started, voted or proposed a
    /// first entry, since nothing of that is lost by founding a cluster.
    /// </summary>
    /// <param name="id">The persistence id.</param>
    /// <param name="records">The latest snapshot, and then the events.</param>
    public static StoredNode? Of(string id, IEnumerable<RaftEvent> records)
    {
        string? node = null;
        foreach (var record in records)
        {
            node ??= (record as NodeBootstrapped ?? (record as LedgerSnapshot)?.Bootstrap)?.Node.Value;
            if (ShowsHistory(record))
                return new StoredNode(id, node) { Epoch = EpochOf(record) };
        }

        return null;
    }

    /// <summary>The epoch that a snapshot or a recovery has stored; 0 for any other record.</summary>
    public static long EpochOf(RaftEvent record) =>
        ((record as LedgerSnapshot)?.Snapshot.Configuration ?? (record as RecoveryForced)?.Configuration)?.Epoch ?? 0;

    /// <summary>Whether it is, or may be, a shard of a set.</summary>
    public bool IsShardOf(string name) => Group is null ? IsOf(name) : ShardPlace.Of(Group)?.Name == name;

    /// <summary>Whether it belongs, or may belong, to a group of this name in any letter case.</summary>
    public bool IsOf(string group) => Kind == StoredKind.Unreadable
        || (Group?.Equals(group, StringComparison.OrdinalIgnoreCase)
            ?? Id.StartsWith($"{Prefix}{group}-", StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Whether a record shows a committed history or a restore. The first versions stored neither an identity nor a
    /// commit index, so a command counts too.
    /// </summary>
    public static bool ShowsHistory(RaftEvent record) =>
        record is LedgerSnapshot and ({ Snapshot.Index: > 0 } or { History: not null } or { Lost: not null })
        || (record is EntriesAppended appended && (appended.History is not null || appended.Committed > 0
            || appended.Entries.Any(entry => entry.Kind == EntryKind.Command)));
}
