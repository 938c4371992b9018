namespace Raft.Actors.Driver;

/// <summary>What a disk has of a replica.</summary>
internal enum ReplicaData
{
    None,

    /// <summary>The node has started, and has never voted or got an entry.</summary>
    Unused,
    Used,
    Deleted,
}

/// <summary>
/// Which shard a group is, and how many there are. The count determines which shard holds a key, so all nodes and
/// clients must agree on it.
/// </summary>
/// <param name="Name">The name of the shards.</param>
/// <param name="Index">The group's position, from 0.</param>
/// <param name="Count">The number of shards.</param>
internal sealed record ShardPlace(string Name, int Index, int Count)
{
    /// <summary>The group's name.</summary>
    public string Group => FormattableString.Invariant($"{Name}-{Index + 1}");

    /// <summary>
    /// Whether a peer or client reports another number of shards. Older versions report 0, which is accepted.
    /// </summary>
    public bool Differs(int told) => told != 0 && told != Count;

    /// <summary>Why a client with another number of shards is refused, or null.</summary>
    public string? RefusalOf(int count) => Differs(count)
        ? $"{Name} has {Count} shards, and the client has {count}, so it looks for keys in the wrong groups. Give the "
            + $"ShardedClient all {Count} groups"
        : null;

    /// <summary>
    /// The warning about a client that lists the shards out of order, or null. It is served, because a program that
    /// always uses that order finds its keys.
    /// </summary>
    public string? DoubtOf(int number, int count) => count != 0 && (number, count) != (Index + 1, Count)
        ? $"it takes {Group} for number {number}. Clients with another order do not find its keys"
        : null;

    /// <summary>
    /// The number of shards that the existing data on a disk requires. The caller compares it with <see cref="Count"/>,
    /// which is returned if the data allows it.
    /// </summary>
    /// <param name="stored">The number that the disk has stored; null for data of 0.2.0, or from backups.</param>
    /// <param name="replicas">What the disk has of the first shards.</param>
    public int CountOn(int? stored, List<ReplicaData> replicas)
    {
        // A disk without data accepts any count. A new host that was started with the wrong one is ignored by its
        // peers, and the operator must be able to correct that.
        if (replicas.TrueForAll(data => data is ReplicaData.None or ReplicaData.Unused))
            return Count;
        var least = replicas.FindLastIndex(data => data is ReplicaData.Unused or ReplicaData.Used) + 1;
        var most = replicas.FindLastIndex(data => data is not ReplicaData.None) + 1;
        var hasOnlySome = replicas.Take(most).Contains(ReplicaData.None);
        return stored ?? Math.Clamp(Count, least, hasOnlySome ? int.MaxValue : most);
    }
}
