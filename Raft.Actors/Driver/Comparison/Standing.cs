using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// How far the state of a node can be trusted. The node stores this and tells it to the others, so it outlasts the
/// hashes and the members from which it was concluded.
/// </summary>
/// <param name="OutvotedAt">The index at which a majority outvoted the node and stopped it, or 0.</param>
/// <param name="IsCopy">Whether the state is from another node, and no comparison has confirmed it yet.</param>
internal readonly record struct Standing(long OutvotedAt, bool IsCopy)
{
    /// <summary>That of a node whose state was just replaced. A verdict ends with the state that it is about.</summary>
    public static Standing Copy => new(0, IsCopy: true);

    /// <summary>Whether the node's hashes count for or against another node. A copy only repeats its source.</summary>
    public bool IsWitness => OutvotedAt == 0 && !IsCopy;

    /// <summary>What a member has reported.</summary>
    public static Standing Of(HashReport report) => new(report.DivergedAt, report.IsCopy);

    /// <summary>What this node has stored.</summary>
    public static Standing Of(HighWaterMark? mark) => mark is null ? default : new(mark.DivergedAt, mark.IsCopy);
}
