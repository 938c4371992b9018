using Akka.Actor;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>Published on the event stream when the role, the term or the leader of a node has changed.</summary>
/// <param name="Group">The group.</param>
/// <param name="Node">The node.</param>
/// <param name="Role">The node's role.</param>
/// <param name="Term">The node's term.</param>
/// <param name="Leader">The leader of the term, or null.</param>
public sealed record LeadershipChanged(string Group, NodeId Node, NodeRole Role, long Term, NodeId? Leader)
{
    /// <summary>Whether a candidate is in a pre-vote (§9.6 of the thesis).</summary>
    public bool IsPreVote { get; init; }

    /// <summary>
    /// Whether the node has no leader because an election was requested: the leader transfers its leadership, or an
    /// operator requested it.
    /// </summary>
    public bool IsPlanned { get; init; }

    /// <summary>Whether the node is a member. False before it is added and after it is removed.</summary>
    public bool IsMember { get; init; } = true;
}

/// <summary>Published on the event stream when a node starts, and when its log has other members.</summary>
/// <param name="Group">The group.</param>
/// <param name="Node">The node.</param>
/// <param name="Members">The members in its log.</param>
internal sealed record ConfigurationChanged(string Group, NodeId Node, ClusterConfiguration Members);

/// <summary>Published on the event stream and logged at each start, so that a wrong folder or name shows.</summary>
/// <param name="Group">The group.</param>
/// <param name="Node">The node.</param>
/// <param name="Place">The full path of its folder, or the plug-in that has its data.</param>
/// <param name="LastIndex">The end of its log, or null if it has no data.</param>
internal sealed record DataOpened(string Group, NodeId Node, string Place, long? LastIndex)
{
    public static DataOpened Of(string group, NodeId node, string place, Ledger ledger) =>
        new(group, node, place, ledger.IsEmpty ? null : ledger.Log.LastIndex);

    public override string ToString() => LastIndex is { } last
        ? FormattableString.Invariant($"{Node} of group {Group} has found its data in {Place}, up to entry {last}")
        : $"{Node} of group {Group} has found no data under its name in {Place}, and starts empty";
}

/// <summary>
/// An order to a guardian: suspend the node, as if its process had crashed, until <see cref="Resume"/>.
/// </summary>
internal sealed record Suspend : INoSerializationVerificationNeeded
{
    public static readonly Suspend Instance = new();
}

/// <summary>An order to a guardian: the node stores what its next replay must reproduce, and stops.</summary>
internal sealed record StopNode : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression
{
    public static readonly StopNode Instance = new();
}

/// <summary>Tells a guardian that its node has done that, or has taken too long.</summary>
internal sealed record ReadyToStop : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression
{
    public static readonly ReadyToStop Instance = new();
}

/// <summary>An order to a guardian: the node gives up its state, and gets it again from a leader.</summary>
/// <param name="Reason">The reason, as a clause for the log.</param>
internal sealed record DiscardState(string Reason) : INoSerializationVerificationNeeded;

/// <summary>A node's message to itself: its driver has ended, and it starts again from its disk.</summary>
internal sealed record RestartNow : INoSerializationVerificationNeeded
{
    public static readonly RestartNow Instance = new();
}

/// <summary>An order to a guardian: start the suspended node again from its disk.</summary>
internal sealed record Resume : INoSerializationVerificationNeeded
{
    public static readonly Resume Instance = new();
}

/// <summary>Published on the event stream when a node has been suspended.</summary>
/// <param name="Group">The group.</param>
/// <param name="Node">The node.</param>
internal sealed record NodeSuspended(string Group, NodeId Node);

/// <summary>Reports to the guardian why the node stops.</summary>
/// <param name="Reason">The reason, as a sentence.</param>
/// <param name="Cause">The exception, or null.</param>
internal sealed record NodeFailed(string Reason, Exception? Cause);

/// <summary>A node stopped by itself, because it cannot continue safely, for example after a disk failure.</summary>
public sealed class RaftNodeFailedException(string reason, Exception? cause) : Exception(reason, cause);

/// <summary>The driver's timer fires.</summary>
internal sealed record Due : Akka.Event.IDeadLetterSuppression
{
    public static readonly Due Instance = new();
}

/// <summary>Work on another thread has ended.</summary>
internal sealed record Finished(Action<Exception?> Done, Exception? Failure)
    : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression
{
    /// <summary>Does the work, and returns its result for the node.</summary>
    public static Finished After(Action work, Action<Exception?> done)
    {
        try
        {
            work();
            return new Finished(done, null);
        }
        catch (Exception failure)
        {
            return new Finished(done, failure);
        }
    }
}

/// <summary>A large answer may have expired.</summary>
internal sealed record AnswersDue : INoSerializationVerificationNeeded
{
    public static readonly AnswersDue Instance = new();
}

/// <summary>An actor tells itself to send its <see cref="SharedMessages{TReceiver, T}"/>.</summary>
internal sealed record SendShared : INoSerializationVerificationNeeded
{
    public static readonly SendShared Instance = new();
}

/// <summary>The argument of a log line about a repair. A logger knows such a line by this type.</summary>
internal sealed record RepairNote(string Text)
{
    public override string ToString() => Text;
}
