using Akka.Actor;

namespace Raft.Actors.Client;

/// <summary>The dependencies and settings of a gateway.</summary>
internal sealed record GatewaySetup
{
    /// <summary>The nodes that can get requests, unless it has <see cref="Own"/>. It uses one at a time.</summary>
    public IReadOnlyList<IActorRef> Nodes { get; init; } = [];

    /// <summary>The group's name.</summary>
    public string Group { get; init; } = "";

    /// <summary>Finds the nodes that replace <see cref="Nodes"/>, or null if they never change.</summary>
    public RemoteNodes? Remote { get; init; }

    /// <summary>
    /// Returns this process's latest node, for a <see cref="FailoverRoute"/>; null for a remote client.
    /// </summary>
    public Func<OwnNode?>? Own { get; init; }

    /// <summary>The monotonic clock.</summary>
    public required Func<TimeSpan> Clock { get; init; }

    /// <summary>The time after which an unanswered request is sent again.</summary>
    public required TimeSpan Overdue { get; init; }

    /// <summary>
    /// The idle time after which a session is not used any more. It must be much shorter than the time after which the
    /// cluster ends an idle session.
    /// </summary>
    public required TimeSpan SessionIdleLimit { get; init; }

    /// <summary>Completes when the gateway has stopped. The result is the reason, as a sentence.</summary>
    public TaskCompletionSource<string> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// The number of the last request. After a fault the next instance of the actor continues from it, because an
    /// answer to an earlier request can still arrive.
    /// </summary>
    public long LastCall { get; set; }
}
