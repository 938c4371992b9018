using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>A group, as the process that takes the order to found it knows it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Set">The name of its set if it is a shard, or null.</param>
/// <param name="ClusterId">The id of its cluster.</param>
/// <param name="Nodes">The nodes to ask.</param>
internal sealed record KnownGroup(string Name, string? Set, string ClusterId, IReadOnlyList<KnownNode> Nodes)
{
    /// <summary>The members that each empty disk must have stored. Under autopilot there are none.</summary>
    public ClusterConfiguration Listed { get; init; } = ClusterConfiguration.Empty;

    /// <summary>Whether it is a shard of a placed set, so that only some of the nodes become members.</summary>
    public bool IsPlaced { get; init; }

    /// <summary>Whether the hosts remember a history of it, even if none has its data.</summary>
    public bool HasExisted { get; init; }

    /// <summary>Why this process cannot found it now and what to do, as sentences; or null.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Whether the obstacle stays when all members have started.</summary>
    public bool IsObstacleLasting { get; init; }

    /// <summary>
    /// A placed shard. Any host may have it, also one that Akka.Cluster has removed or does not know.
    /// </summary>
    public static KnownGroup Of(SetView set, ShardView shard)
    {
        var name = set.NameOf(shard);
        var nodes = set.Hosts.Where(host => host.IsLive)
            .Select(host => new KnownNode(name, host.Node, host.Entry.Address));
        return new(name, set.Settings.Set, set.Settings.ClusterId, [.. nodes])
        {
            IsPlaced = true,
            HasExisted = shard.Entry is not null,
            Obstacle = HistoryRules.WhyNotNew(set, shard) is { } why
                ? $"The shard {name} may not be new: {why}."
                : null,
        };
    }
}

/// <summary>A node of a <see cref="KnownGroup"/>.</summary>
/// <param name="Group">The name of its group.</param>
/// <param name="Name">Its own name; null if only Akka.Cluster knows it, by its address.</param>
/// <param name="Address">The address of its process.</param>
internal sealed record KnownNode(string Group, NodeId? Name, string Address)
{
    /// <summary>Its address in the form in which addresses are compared.</summary>
    public string Place => HostNames.PlaceOf(Address);

    /// <summary>The members of a configuration.</summary>
    public static List<KnownNode> AllOf(string group, ClusterConfiguration members) =>
        [.. members.Members.Values.Select(member => new KnownNode(group, member.Node, member.Address))];

    public override string ToString() => Name is { } name ? $"{name} at {Address}" : Address;
}
