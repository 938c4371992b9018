using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>What a <see cref="PlacementHost"/> has concluded at one moment, and what its process must do.</summary>
/// <param name="View">The set.</param>
/// <param name="Plan">The plan for all shards.</param>
/// <param name="Report">The report to send.</param>
internal sealed record PlacementRound(SetView View, PlacementPlan Plan, HostReport Report)
{
    /// <summary>The addresses that get the report.</summary>
    public required IReadOnlyList<string> Receivers { get; init; }

    /// <summary>What to store, or null if nothing has changed.</summary>
    public required PlacementStored? Unsaved { get; init; }

    /// <summary>For each shard, what its node and its clients have to know.</summary>
    public required IReadOnlyList<ShardLocation> Locations { get; init; }

    /// <summary>For each shard, what is wrong with it.</summary>
    public required IReadOnlyList<Symptom[]> Symptoms { get; init; }

    /// <summary>What placement does or waits for, as a sentence without a full stop.</summary>
    public required string Summary { get; init; }

    /// <summary>The same for the metrics.</summary>
    public required Autopilot.AutopilotState State { get; init; }

    /// <summary>The shards whose waiting nodes may take a role.</summary>
    public required IReadOnlyList<int> Admitted { get; init; }

    /// <summary>Whether a restored or recovered node waits for the other hosts, which can take an operator.</summary>
    public required bool IsHolding { get; init; }

    /// <summary>
    /// The shards whose replicas need not prove this host's release: they are held, or have failed on all their hosts.
    /// </summary>
    public required IReadOnlySet<int> Excused { get; init; }

    /// <summary>
    /// The shards whose nodes must stop and keep their data, because a later history has replaced it.
    /// </summary>
    public required IReadOnlyList<int> Outdated { get; init; }

    /// <summary>The shards whose replicas have moved away: see <see cref="Offline.ReplicaSteps.Release"/>.</summary>
    public required IReadOnlyList<int> Released { get; init; }

    /// <summary>The orders for this host's nodes.</summary>
    public required IReadOnlyList<PlacementStep> Steps { get; init; }
}
