using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>One host of a placed set, and the times with which it judges the others.</summary>
/// <param name="Set">The name of the set.</param>
/// <param name="Shards">The number of its shards.</param>
/// <param name="ClusterId">The id of the cluster.</param>
/// <param name="Self">The host, with its address, its zone and its number of replicas.</param>
internal sealed record PlacementSettings(string Set, int Shards, string ClusterId, HostEntry Self)
{
    /// <summary>The most shards. A host's report must have room for all of them.</summary>
    public const int MostShards = 1024;

    /// <summary>The most hosts that are remembered. Silent ones without a replica make room for new ones.</summary>
    public const int MostHosts = 100;

    /// <summary>Whether this is the one host that founds shards: <c>raft.autopilot.founder</c>.</summary>
    public bool IsFounder { get; init; }

    /// <summary>The time between two reports.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A report counts for so long. After that its host is silent.</summary>
    public TimeSpan ReportLife { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>How long a host runs before it gets replicas, and keeps one that has moved away.</summary>
    public TimeSpan Stabilisation { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The silence after which a host's replicas are rebuilt elsewhere.</summary>
    public TimeSpan DeadServer { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long a starting host waits for silent ones, which may know that its data is outdated.</summary>
    public TimeSpan StartLimit => ReportLife * 2.5;

    public NodeId Node => Self.Node;

    public int Replicas => Self.Replicas;

    public ShardPlace PlaceOf(int shard) => new(Set, shard, Shards);
}
