using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// The client of a <see cref="RaftMachine{TState}"/>. Get it from dependency injection, or from
/// <see cref="RaftClient.For"/>. It finds the leader, retries for 30 s by default, and is thread-safe.
/// <see cref="RaftTimeouts.WithTimeout"/> gives a call another limit.
/// </summary>
/// <typeparam name="TMachine">The state machine.</typeparam>
public interface IRaftClient<out TMachine>
    where TMachine : RaftMachine
{
    /// <summary>Replicates a command, and returns its reply. Each call applies the command at most once.</summary>
    /// <param name="command">The command.</param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    /// <exception cref="CommandFailedException">The command's handler threw. Nothing has changed.</exception>
    /// <exception cref="RaftRequestException">
    /// The command was refused, or its outcome is unknown: check <see cref="RaftRequestException.MayBeApplied"/>.
    /// </exception>
    Task<TReply> Send<TReply>(IRaftCommand<TReply> command, CancellationToken cancel = default);

    /// <summary>
    /// Like <see cref="Send"/>, but returns a refusal, a failure or an unknown outcome as a value instead of throwing.
    /// </summary>
    Task<TypedAnswer<TReply>> TrySend<TReply>(IRaftCommand<TReply> command, CancellationToken cancel = default);

    /// <summary>
    /// Returns the reply to a query. The reply reflects every command that was acknowledged before the call.
    /// </summary>
    /// <exception cref="CommandFailedException">The query is invalid, or its handler threw.</exception>
    /// <exception cref="RaftRequestException">The group could not answer. You can send the query again.</exception>
    /// <exception cref="InvalidPageTokenException">The query asks for a page with a wrong token.</exception>
    Task<TReply> Read<TReply>(IRaftQuery<TReply> query, CancellationToken cancel = default);

    /// <summary>
    /// Like <see cref="Read"/>, but returns a failure as a value instead of throwing, and lets you choose the
    /// consistency.
    /// </summary>
    /// <param name="query">The query.</param>
    /// <param name="consistency">The consistency of the reply.</param>
    /// <param name="minIndex">For a stale read: an entry that the reply must include; null for any.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task<TypedReadAnswer<TReply>> TryRead<TReply>(
        IRaftQuery<TReply> query, ReadConsistency consistency = ReadConsistency.Linearizable, long? minIndex = null,
        CancellationToken cancel = default);

    /// <summary>
    /// Returns the <c>Props</c> of an actor that forwards commands and queries to the group, and replies to their
    /// senders, as <c>RaftGroup.Node</c> does. It also works in a process without a node.
    /// </summary>
    Props ProxyProps();
}

/// <summary>The change feed of a <see cref="RaftMachine{TState}"/>.</summary>
public static class RaftChanges
{
    /// <summary>
    /// Streams the state as it changes: first the current state, and then each successful command with the state after
    /// it. The first state includes every command that was acknowledged before the call, so it needs a leader.
    /// <para>
    /// If the reader falls behind by 8,192 changes or 64 MiB of commands, or if the waiting states may need too much
    /// memory, the feed skips to the current state. It ends when this process's node stops, or when the host
    /// begins to shut down.
    /// </para>
    /// </summary>
    /// <exception cref="InvalidOperationException">This process has no node of the group.</exception>
    public static IAsyncEnumerable<RaftChange<TState>> Changes<TState>(
        this IRaftClient<RaftMachine<TState>> client, CancellationToken cancel = default)
        where TState : notnull => (client as MachineClient ?? throw MachineClient.NoFeed()).Changes<TState>(cancel);
}

/// <summary>The group has refused a command or a query, or has not answered it in time.</summary>
/// <param name="outcome">A <see cref="CommandAnswer"/> or a <see cref="ReadAnswer"/>.</param>
public sealed class RaftRequestException(ClientAnswer outcome) : Exception($"The request has no reply: {outcome}")
{
    /// <summary>A <see cref="CommandAnswer"/> or a <see cref="ReadAnswer"/>.</summary>
    public ClientAnswer Outcome => outcome;

    /// <summary>Whether the command may be applied, now or later. If not, it is safe to send it again.</summary>
    public bool MayBeApplied => MayApply(outcome);

    internal static bool MayApply(ClientAnswer outcome) =>
        outcome is CommandAnswer.Unknown or CommandAnswer.NoSession or CommandAnswer.Forgotten;
}
