using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// A query for the group's actor, with its consistency. A query without this envelope is linearizable. The response is
/// a <see cref="TypedReadAnswer{TAnswer}"/>.
/// </summary>
/// <param name="Query">The query.</param>
/// <param name="Consistency">The consistency of the response.</param>
public sealed record TypedQuery(object Query, ReadConsistency Consistency)
{
    /// <summary>For a stale read: an entry that the response must include; null for any.</summary>
    public long? MinIndex { get; init; }
}

/// <summary>
/// Marks a message to the group's actor as a command. You need this only for a type that is both a command and a query.
/// The response is a <see cref="TypedAnswer{TAnswer}"/>.
/// </summary>
/// <param name="Command">The command.</param>
public sealed record TypedCommand(object Command);

/// <summary>
/// Subscribes to the role of this node. The subscriber gets a <c>LeadershipChanged</c> with the present role at once,
/// and one for each change. When the node stops, the last one has no leader. While the group is on hold, its leader
/// shows as a follower without a leader, so that the subscriber's work rests.
/// </summary>
/// <param name="Subscriber">An actor of the node's process. Its subscriptions end when it stops.</param>
public sealed record SubscribeToLeadership(IActorRef Subscriber);

/// <summary>
/// Subscribes to the commands that this node applies. The subscriber gets <see cref="ChangesMissed"/> at once, and then
/// a <see cref="CommandApplied"/> for each command that succeeds, in the order of the log.
/// </summary>
/// <param name="Subscriber">An actor of the node's process. Its subscriptions end when it stops.</param>
public sealed record SubscribeToChanges(IActorRef Subscriber);

/// <summary>Ends all subscriptions of an actor to a group.</summary>
/// <param name="Subscriber">The actor.</param>
public sealed record UnsubscribeFromGroup(IActorRef Subscriber);

/// <summary>This node has applied a command. The command may have been sent through any node.</summary>
/// <param name="Group">The group.</param>
/// <param name="Index">The command's position in the log.</param>
/// <param name="Command">The command; a <c>byte[]</c> if the state machine is not typed.</param>
/// <param name="Answer">The state machine's response; also a <c>byte[]</c> if it is not typed.</param>
public sealed record CommandApplied(string Group, long Index, object Command, object Answer);

/// <summary>
/// The subscriber has missed some changes, because it has just subscribed, a snapshot has replaced the state, or 64 MiB
/// of changes were waiting. Query the state again, and skip each <see cref="CommandApplied"/> up to the
/// <see cref="ReadAnswer.Value.AppliedIndex"/> of the response.
/// </summary>
/// <param name="Group">The group.</param>
public sealed record ChangesMissed(string Group);
