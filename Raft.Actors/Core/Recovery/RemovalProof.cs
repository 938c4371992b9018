using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Decides whether a group no longer counts on a replica. The replica cannot know that itself: its removal may never
/// have been committed, or it may have been added again.
/// </summary>
/// <param name="Node">The replica's name.</param>
/// <param name="History">The name of its history, or null if it has none.</param>
/// <param name="Epoch">The epoch of its data, or null if it has none.</param>
internal sealed record RemovalProof(NodeId Node, string? History, long? Epoch)
{
    /// <summary>The reason to keep the replica, or null.</summary>
    /// <param name="confirmed">The position of a linearizable read that began after the replica had stopped.</param>
    /// <param name="status">The status of a node after that read.</param>
    public string? Objection(long confirmed, NodeStatus status)
    {
        var members = status.Configuration;
        if ((History ?? status.History) != status.History || (Epoch ?? members.Epoch) != members.Epoch)
            return $"{status.Node} belongs to another group or history, so this replica may have writes that it lacks";
        if (members.IsMember(Node))
            return "it is still a member. Remove it first, with Members.Remove";
        return IsCurrent(confirmed, status)
            ? null
            : $"{status.Node} does not know yet whether its members are committed. Try again";
    }

    /// <summary>Whether a node has learned all that a read has confirmed. A follower does so a moment later.</summary>
    public static bool IsCurrent(long confirmed, NodeStatus status) =>
        (status.AreMembersCommitted || status.CommitIndex == status.LastIndex)
        && status.Configuration.PositionAt(status.CommitIndex) >= confirmed;
}
