using System.Text.Json.Serialization;

namespace Raft.AspNetCore;

/// <summary>A set of shards, with their number.</summary>
internal sealed record SetBody(string Name, int Shards);

/// <summary>The sets of a process, and the names of its groups that are no shards.</summary>
internal sealed record SetsBody(IReadOnlyList<SetBody> Items, IReadOnlyList<string> Groups);

/// <summary>A member of a shard. Its applied index is absent if it does not answer.</summary>
internal sealed record ShardMemberBody(string Node, string Address, string Role, int? Priority, long? AppliedIndex);

/// <summary>The status of a shard. It has no members if the process neither has nor reaches it.</summary>
internal sealed record ShardBody(
    string Name, string? Leader, long Term, long CommitIndex, IReadOnlyList<ShardMemberBody> Members,
    IReadOnlyList<GroupProblemBody> Problems)
{
    /// <inheritdoc cref="StatusBody.Hint"/>
    public string? Hint { get; init; }

    /// <summary>The size of its state. Absent if neither its state machine nor placement has an estimate.</summary>
    public long? Bytes { get; init; }

    /// <summary>The <see cref="PlacedHostBody.MemoryRoom"/> that another replica needs. Only with placement.</summary>
    public long? MemoryNeeded { get; init; }

    /// <summary>The same for <see cref="PlacedHostBody.DiskRoom"/>.</summary>
    public long? DiskNeeded { get; init; }
}

/// <summary>What placement knows and does, according to one host.</summary>
/// <param name="Replicas">The number of hosts that hold each shard.</param>
/// <param name="State"><c>settled</c>, <c>moving</c>, <c>waiting</c>, or <c>blocked</c> until an operator acts.</param>
/// <param name="Summary">What it does or waits for.</param>
/// <param name="Hosts">All hosts, apart from those that are given up and have no shard.</param>
/// <param name="Moves">The moves in progress.</param>
internal sealed record PlacementBody(
    int Replicas, string State, string Summary, IReadOnlyList<PlacedHostBody> Hosts, IReadOnlyList<MoveBody> Moves)
{
    public const string Blocked = "blocked";

    /// <summary>The last moves that this host has seen end, the latest first.</summary>
    public IReadOnlyList<MoveBody>? RecentMoves { get; init; }
}

/// <summary>A host of a placed set.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Address">Its address for the other hosts.</param>
/// <param name="Zone">Its zone, or an empty text.</param>
/// <param name="State">
/// <c>up</c>, <c>starting</c>, <c>silent</c>, <c>dead</c>, <c>refused</c> (its release), or one of the constants.
/// </param>
/// <param name="Replicas">The shards of which it is a member.</param>
/// <param name="MemoryBytes">The memory that these need.</param>
/// <param name="MemoryRoom">The memory that further replicas may take; absent while it is silent.</param>
/// <param name="DiskRoom">The same for its disk.</param>
internal sealed record PlacedHostBody(
    string Node, string Address, string Zone, string State, int Replicas, long MemoryBytes, long? MemoryRoom,
    long? DiskRoom)
{
    public const string Draining = "draining", Drained = "drained", GivenUp = "given-up";
}

/// <summary>
/// A move of a shard. It has no source if the shard only gains a replica, and no target if it loses one.
/// </summary>
internal sealed record MoveBody(string Shard, IReadOnlyList<string> From, IReadOnlyList<string> To)
{
    /// <summary>When it has ended, in UTC; absent while it is in progress.</summary>
    public DateTime? Ended { get; init; }
}

/// <summary>A host, with the numbers of the shards in which it has each role.</summary>
/// <param name="Node">The name of its nodes.</param>
/// <param name="Address">Its address for the other hosts.</param>
/// <param name="Voter">The shards in which it votes.</param>
/// <param name="Learner">The shards of which it has a copy without a vote.</param>
/// <param name="Leader">The shards that it leads.</param>
/// <param name="Silent">The shards in which it has not answered.</param>
/// <param name="Lag">The committed entries that it has not applied, in all shards that have answered.</param>
internal sealed record HostBody(string Node, string Address, int Voter, int Learner, int Leader, int Silent, long Lag)
{
    /// <summary>The sizes of its shards, as far as they are known.</summary>
    public long Bytes { get; init; }
}

/// <summary>A problem that one member has in several shards. Its texts are those of the first of them.</summary>
internal sealed record SetProblemBody(
    string Code, string Severity, string? Member, string Shards, string Message, string Remedy, string? Command);

/// <summary>The status of a set, or of a range of its shards.</summary>
internal sealed record SetStatusBody(
    string Name, int Shards, string Summary, IReadOnlyList<HostBody> Hosts, IReadOnlyList<SetProblemBody> Problems,
    IReadOnlyList<ShardBody> Items)
{
    /// <summary>For the page: whether its user may give orders.</summary>
    public bool? IsAdmin { get; init; }

    /// <summary>Absent unless the set is placed.</summary>
    public PlacementBody? Placement { get; init; }

    /// <summary>Names the answering host and the codes of its problems, if its check <c>ready</c> fails.</summary>
    public string? NotReady { get; init; }
}

/// <summary>A member for the shards of a set.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Address">Where its peers reach it, host:port.</param>
/// <param name="Role"><c>voter</c> or <c>learner</c>. Absent: a voter, or the role of the replaced member.</param>
/// <param name="Priority">Absent: the priority that it, or the replaced member, has in each shard.</param>
/// <param name="Replaces">The member whose shards it takes over; its own name after a lost disk. Absent: all.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record SetMemberBody(
    string Node, string Address, string? Role = null, int? Priority = null, string? Replaces = null);

/// <summary>The outcome of a membership change in one shard: one of the constants, and why it has failed.</summary>
internal sealed record ShardChangeBody(string Name, string Outcome, string? Detail = null)
{
    /// <summary>The change is committed, and a new voter has acknowledged entries.</summary>
    public const string Done = "done";

    /// <summary>Only the new address or priority of a voter is committed.</summary>
    public const string Changed = "changed";

    /// <summary>The member to remove or to replace is not in this shard.</summary>
    public const string Skipped = "skipped";

    /// <summary>The change has failed, or is still in progress.</summary>
    public const string Failed = "failed";

    /// <summary>The number of voters after a change that is done.</summary>
    public int? Voters { get; init; }
}

/// <summary>The outcome of a membership change in a set. A failure has these fields too.</summary>
internal sealed record SetChangeBody(string Summary, IReadOnlyList<ShardChangeBody> Items);

/// <summary>The restore of one shard.</summary>
/// <param name="Name">The shard.</param>
/// <param name="Index">The last index of the backup.</param>
/// <param name="Node">The host that has restored it.</param>
/// <param name="Members">The members of the new history.</param>
/// <param name="SetAside">The folder with the former data on each member; absent after a dry run.</param>
/// <param name="Note">What the operator must do next, if anything.</param>
internal sealed record RestoredShardBody(
    string Name, long Index, string Node, IReadOnlyList<string> Members, IReadOnlyDictionary<string, string>? SetAside,
    string? Note)
{
    /// <summary>Why this may be the wrong backup; absent if the shard's log continues it.</summary>
    [JsonPropertyOrder(-1)]
    public string? Warning { get; init; }

    /// <summary>The name of the backup's history, if it has stored one.</summary>
    public string? History { get; init; }

    /// <summary>When the backup was taken, if it has stored that.</summary>
    public DateTime? Taken { get; init; }

    /// <summary>How many entries the shard loses, as counted before it stops. An older host does not say.</summary>
    public long? DiscardedEntries { get; init; }
}

/// <summary>Reads and writes these bodies without reflection.</summary>
[JsonSerializable(typeof(SetBody))]
[JsonSerializable(typeof(SetsBody))]
[JsonSerializable(typeof(SetStatusBody))]
[JsonSerializable(typeof(PlacementBody))]
[JsonSerializable(typeof(SetMemberBody))]
[JsonSerializable(typeof(SetChangeBody))]
[JsonSerializable(typeof(RestoredShardBody))]
internal sealed partial class SetJson : JsonSerializerContext
{
    /// <summary>The context to use.</summary>
    public static SetJson Bodies { get; } = new(AdminJson.NewOptions());
}
