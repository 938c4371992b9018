using System.Globalization;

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
    private const int MostRanges = 12;

    /// <summary>The group's name.</summary>
    public string Group => FormattableString.Invariant($"{Name}-{Index + 1}");

    /// <summary>The places of all shards of a set, in their order.</summary>
    public static IEnumerable<ShardPlace> All(string name, int count) =>
        Enumerable.Range(0, count).Select(index => new ShardPlace(name, index, count));

    /// <summary>Parses a stored or typed name such as <c>bank-5</c>; null if no shard can have it.</summary>
    /// <param name="group">The name of a group, or null.</param>
    /// <param name="count">The number of shards, or 0 if it is not known.</param>
    public static ShardPlace? Of(string? group, int count = 0) => group?.LastIndexOf('-') is > 0 and var dash
        && int.TryParse(group.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && group[dash + 1] != '0' && (count == 0 || number <= count)
            ? new ShardPlace(group[..dash], number - 1, count)
            : null;

    /// <summary>Names some shards that are known only from a response or a folder.</summary>
    public static string Names(IEnumerable<string> groups) => Names(groups.Select(one => Of(one)).OfType<ShardPlace>());

    /// <summary>Names some shards in a sentence, such as <c>bank-1 to bank-4, bank-7</c>. The text is short.</summary>
    public static string Names(IEnumerable<ShardPlace> shards)
    {
        List<List<ShardPlace>> ranges = [];
        foreach (var shard in shards.OrderBy(one => one.Index))
        {
            if (ranges is [.., var last] && last[^1].Index + 1 == shard.Index)
                last.Add(shard);
            else
                ranges.Add([shard]);
        }

        var named = ranges.Take(MostRanges).Select(range => range is [var first, _, .., var last]
            ? $"{first.Group} to {last.Group}"
            : string.Join(", ", range.Select(one => one.Group)));
        var more = ranges.Skip(MostRanges).Sum(range => range.Count);
        return string.Join(", ", named) + (more > 0 ? FormattableString.Invariant($" and {more} more") : "");
    }

    /// <summary>
    /// Whether a peer or client reports another number of shards. Older versions report 0, which is accepted.
    /// </summary>
    public bool Differs(int told) => told != 0 && told != Count;

    /// <summary>Why a client is refused that takes this group for another shard, or null.</summary>
    /// <param name="number">The place of the group in the client's list, from 1.</param>
    /// <param name="count">The length of that list, or 0 if it has none.</param>
    public string? RefusalOf(int number, int count) =>
        Differs(count)
            ? $"{Name} has {Count} shards, and the client has {count}, so it looks for keys in the wrong groups. Give "
                + $"the ShardedClient all {Count} groups"
        : count != 0 && number != Index + 1
            ? $"the client takes {Group} for number {number}, so it looks for keys in the wrong groups. If it has "
                + "already stored data in this order, sorting would hide that data: keep your list, and choose a group "
                + "from it with ShardedClient.ShardOf. Otherwise sort the groups by their numbers"
        : null;

    /// <summary>Why a request is refused whose key belongs to the shard with an index, or null.</summary>
    public string? RefusalOfKeyIn(int? owner) => owner is not { } index || index == Index ? null
        : $"the request has reached {Group}, but its key belongs to {(this with { Index = index }).Group}. Give the "
            + "client the keyOf of WithRaftShards. Data that it has stored with another keyOf stays in the wrong "
            + "shards, so move that first. For a request that any shard may get, let keyOf return \"\"";

    /// <summary>
    /// The number of shards that the existing data on a disk requires. The caller compares it with <see cref="Count"/>,
    /// which is returned if the data allows it.
    /// </summary>
    /// <param name="stored">The number that the disk has stored; null for data of 0.2.0 and older backups.</param>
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
        return stored >= least ? stored.Value : Math.Clamp(Count, least, hasOnlySome ? int.MaxValue : most);
    }

    /// <summary>Why a disk that demands another number refuses this one, and what to do.</summary>
    /// <param name="right">The result of <see cref="CountOn"/>.</param>
    /// <param name="isGuess">
    /// Whether it was counted from restored backups that do not store it. The last backups may be missing, so it is
    /// only a lower bound, and advising it would hide most keys.
    /// </param>
    public string Mismatch(int right, bool isGuess = false) =>
        !isGuess ? $"{Name} has {right} shards on this node, and with another number keys would be looked up in the "
            + $"wrong groups. Start {right} shards. To change the number, copy the data to shards with another name"
        : right > Count ? $"{Name} has at least {right} shards, because this node has restored that many. Start the "
            + "number that the backups were taken with"
        : $"this node has restored shards of {Name}, but lacks "
            + $"{Names(All(Name, Count).Skip(right))}. Restore what is missing. These backups "
            + "do not store the number of shards, so also check that it is the one that they were taken with. If this "
            + "host holds only some shards, set raft.ignore-other-data = on for one start";
}
