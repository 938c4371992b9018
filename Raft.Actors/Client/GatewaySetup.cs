using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>The dependencies and settings of a gateway.</summary>
internal sealed record GatewaySetup
{
    /// <summary>
    /// The nodes that can get requests: the local node, or several remote ones. The gateway uses one at a time.
    /// </summary>
    public required IReadOnlyList<IActorRef> Nodes { get; init; }

    /// <summary>Finds the nodes that replace <see cref="Nodes"/>, or null if they never change.</summary>
    public RemoteNodes? Remote { get; init; }

    /// <summary>Returns the local node if requests may take a <see cref="Detour"/> around it; otherwise null.</summary>
    public Func<OwnNode>? Own { get; init; }

    /// <summary>The monotonic clock.</summary>
    public required Func<TimeSpan> Clock { get; init; }

    /// <summary>The time after which an unanswered request is sent again.</summary>
    public required TimeSpan Overdue { get; init; }

    /// <summary>
    /// The idle time after which a session is not used any more. It must be much shorter than the time after which the
    /// cluster ends an idle session.
    /// </summary>
    public required TimeSpan SessionIdleLimit { get; init; }

    /// <summary>
    /// The local node and its group, or null for a remote client. The gateway sends requests again after a leader
    /// change of this node.
    /// </summary>
    public (string Group, NodeId Node)? Local { get; init; }

    /// <summary>
    /// Completes when the local node has stopped, and has the reason; null for a remote client. The gateway stops after
    /// its local node.
    /// </summary>
    public Task? NodeStopped { get; init; }

    /// <summary>Completes when the gateway has stopped. The result is the reason, as a sentence.</summary>
    public TaskCompletionSource<string> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// The number of the last request. After a fault the next instance of the actor continues from it, because an
    /// answer to an earlier request can still arrive.
    /// </summary>
    public long LastCall { get; set; }

    /// <summary>Whether an event is from the local node.</summary>
    public bool IsLocal(LeadershipChanged changed) => Local == (changed.Group, changed.Node);
}
