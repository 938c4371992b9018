using System.ComponentModel;

namespace Raft.Actors.Machines;

/// <summary>A command of a <see cref="RaftMachine{TState}"/>: a record with a <c>[RaftType]</c>.</summary>
/// <typeparam name="TReply">The type of its reply.</typeparam>
public interface IRaftCommand<TReply> : IAnyRaftCommand
{
    T IRaftRequest.Accept<T>(IRequestVisitor<T> visitor) => visitor.Visit(this);
}

/// <summary>A command whose reply has no value.</summary>
public interface IRaftCommand : IRaftCommand<RaftDone>;

/// <summary>A command with any reply. Your records implement <see cref="IRaftCommand{TReply}"/>.</summary>
public interface IAnyRaftCommand : IRaftRequest;

/// <summary>A query of a <see cref="RaftMachine{TState}"/>: a record with a <c>[RaftType]</c>.</summary>
/// <typeparam name="TReply">The type of its reply.</typeparam>
public interface IRaftQuery<TReply> : IRaftRequest
{
    T IRaftRequest.Accept<T>(IRequestVisitor<T> visitor) => visitor.Visit(this);
}

/// <summary>A command or a query. The compiler refuses a type that is both, or that has two replies.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IRaftRequest
{
    internal T Accept<T>(IRequestVisitor<T> visitor);
}

/// <summary>Work outside the state machine, such as a payment: a record with a <c>[RaftType]</c>.</summary>
public interface IRaftEffect;

/// <summary>The reply to an <see cref="IRaftCommand"/>.</summary>
public readonly record struct RaftDone;

/// <summary>One attempt to carry out an effect.</summary>
/// <param name="Id">
/// The id of the effect. It is unique in the cluster, and the same for all attempts on all nodes. Use it as an
/// idempotency key.
/// </param>
/// <param name="Attempt">The number of this attempt, from 1. Each new leader counts from 1 again.</param>
/// <param name="Cancel">Cancelled after the effect's timeout, and when the node loses its leadership.</param>
public sealed record RaftEffectRun(string Id, int Attempt, CancellationToken Cancel);

/// <summary>
/// Describes a timer or an effect that did not end normally: its command failed, or an operator gave it up.
/// </summary>
/// <param name="Name">The name of the timer, or the <see cref="RaftEffectRun.Id"/> of the effect.</param>
/// <param name="Reason">Why the command has failed, or who has given the effect up. It is text for people.</param>
public sealed record RaftFailure(string Name, string Reason);

/// <summary>A state of a <see cref="RaftMachine{TState}"/>, and the command that has led to it.</summary>
/// <param name="Index">The position in the log. It never decreases within one feed.</param>
/// <param name="State">The whole state. It is immutable, so you can keep it.</param>
/// <param name="Command">
/// The command that led from the previous change to this one. It is null if commands may have been skipped: in the
/// first change, after a snapshot has replaced the state, and if the reader was too slow. In that case, rebuild your
/// view from <paramref name="State"/>.
/// </param>
/// <param name="Reply">The reply to the command.</param>
public sealed record RaftChange<TState>(long Index, TState State, IAnyRaftCommand? Command, object? Reply);

/// <summary>Gets the type of a reply without reflection.</summary>
internal interface IRequestVisitor<out T>
{
    T Visit<TReply>(IRaftCommand<TReply> command);

    T Visit<TReply>(IRaftQuery<TReply> query);
}
