using System.Globalization;

namespace Raft.Actors.Protocol;

/// <summary>Nodes have applied the same entries, but have different states or returned different results.</summary>
/// <param name="Index">The first index at which this node saw the difference. It began there or earlier.</param>
/// <param name="Nodes">
/// The nodes that differ from a majority of the voters, in order. Without such a majority, all nodes that differ from
/// another one.
/// </param>
/// <param name="HasMajority">Whether a majority of the voters agrees. This does not prove that it is right.</param>
/// <param name="StopsServing">Whether this node refuses reads and commands, and does not lead.</param>
public sealed record Divergence(long Index, IReadOnlyList<NodeId> Nodes, bool HasMajority, bool StopsServing)
{
    /// <inheritdoc/>
    public bool Equals(Divergence? other) => other is not null && Nodes.SequenceEqual(other.Nodes)
        && (Index, HasMajority, StopsServing) == (other.Index, other.HasMajority, other.StopsServing);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Index, Nodes.Count, HasMajority, StopsServing);

    /// <summary>The difference, in sentences for an operator.</summary>
    public override string ToString()
    {
        var (nodes, index) = (string.Join(", ", Nodes), Index.ToString(CultureInfo.InvariantCulture));
        return (HasMajority
            ? $"The nodes have diverged: the state of {nodes} differs from the majority at index {index}."
            : $"The nodes have diverged: the states of {nodes} differ at index {index}, and no majority agrees.")
            + (StopsServing ? " This node refuses requests and does not lead." : "");
    }
}

/// <summary>The hashes of a node after an entry.</summary>
/// <param name="Index">The entry.</param>
/// <param name="Results">
/// The hash of the results in this entry's second of the cluster's clock; null if the node has not applied all these
/// commands itself.
/// </param>
/// <param name="State">The hash of the state; null if the state machine has none.</param>
internal readonly record struct Checkpoint(long Index, ulong? Results, ulong? State);

/// <summary>The latest hashes of a member.</summary>
/// <param name="Node">The member.</param>
/// <param name="Life">A number that changes when the member starts, and when a snapshot replaces its state.</param>
/// <param name="Level">The feature level of its state machine.</param>
/// <param name="StopsServing">Whether it stops serving and leading if it differs from the majority.</param>
/// <param name="Checkpoints">The hashes, the oldest first.</param>
internal sealed record HashReport(
    NodeId Node, long Life, int Level, bool StopsServing, IReadOnlyList<Checkpoint> Checkpoints)
{
    /// <summary>The most checkpoints of a report, and the most reports in a message.</summary>
    public const int MaxCheckpoints = 5, MaxInMessage = 32;

    /// <summary>The member's <see cref="HighWaterMark.DivergedAt"/>.</summary>
    public long DivergedAt { get; init; }

    /// <summary>The member's <see cref="HighWaterMark.IsCopy"/>.</summary>
    public bool IsCopy { get; init; }

    /// <summary>The member's <c>raft.replay.generation</c>.</summary>
    public int ReplayGeneration { get; init; }

    /// <summary>The <see cref="StateSample.Kind"/> of its state's hashes, or 0 if that is unknown.</summary>
    public int HashKind { get; init; }

    /// <summary>Whether the member's release has changed the past, or has not finished its replay.</summary>
    public bool IsSuspect { get; init; }
}
