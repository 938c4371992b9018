using Raft.Actors.Protocol;

namespace Raft.Actors.Autopilot;

/// <summary>A member of Akka.Cluster with the group's role.</summary>
/// <param name="Address">The address of its Akka.Remote, as <c>host:port</c>.</param>
/// <param name="Zone">The node's zone, or an empty text.</param>
/// <param name="IsUp">Whether it is a full member: it is not joining or leaving.</param>
internal sealed record ClusterNode(string Address, string Zone, bool IsUp)
{
    /// <summary>A node does not answer if it has this number of unanswered requests.</summary>
    private const int MostUnanswered = 3;

    /// <summary>The last status of its Raft node, or null before the first answer.</summary>
    public NodeStatus? Answer { get; init; }

    /// <summary>The number of requests since the last answer.</summary>
    public int Unanswered { get; init; }

    /// <summary>The name of its Raft node if the node answers; otherwise null.</summary>
    public NodeId? Name => Unanswered < MostUnanswered ? Answer?.Node : null;

    /// <summary>Whether its Raft node is or was in a group.</summary>
    public bool HasGroup => Answer is { Configuration.Members.IsEmpty: false };

    /// <summary>Whether its Raft node would ignore the node with this status.</summary>
    public bool IsOfOtherHistory(NodeStatus own) => HasGroup && (Answer!.Configuration.Epoch != own.Configuration.Epoch
        || (Answer.History is not null && own.History is not null && Answer.History != own.History));
}
