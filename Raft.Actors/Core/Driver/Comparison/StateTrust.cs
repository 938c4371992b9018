using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// How far a node's state can be trusted. The node stores this and reports it to the others, so the conclusion survives
/// even if the members that reached it restart or leave.
/// </summary>
/// <param name="OutvotedAt">The index at which a majority outvoted the node and stopped it, or 0.</param>
/// <param name="IsCopy">Whether the state is from another node, and no comparison has confirmed it yet.</param>
internal readonly record struct StateTrust(long OutvotedAt, bool IsCopy)
{
    /// <summary>
    /// The standing of a node whose state was just replaced by another node's. It is no longer outvoted, because the
    /// state that differed is gone.
    /// </summary>
    public static StateTrust Copy => new(0, IsCopy: true);

    /// <summary>
    /// Whether the node's hashes count as independent evidence for or against another node. A copy's do not, because it
    /// would repeat any fault of its source.
    /// </summary>
    public bool IsWitness => OutvotedAt == 0 && !IsCopy;

    /// <summary>What a member has reported.</summary>
    public static StateTrust Of(HashReport report) => new(report.DivergedAt, report.IsCopy);

    /// <summary>What this node has stored.</summary>
    public static StateTrust Of(HighWaterMark? mark) => mark is null ? default : new(mark.DivergedAt, mark.IsCopy);
}
