using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// The client of a <see cref="RaftMachine{TState}"/>. Get it from dependency injection, or from
/// <see cref="RaftClient.For"/>. It finds the leader, retries for 30 s by default, and is thread-safe.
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

    /// <summary>As <see cref="Send"/>, but each outcome is a value and not an exception.</summary>
    Task<TypedAnswer<TReply>> TrySend<TReply>(IRaftCommand<TReply> command, CancellationToken cancel = default);

    /// <summary>
    /// Returns the reply to a query. The reply reflects every command that was acknowledged before the call.
    /// </summary>
    /// <exception cref="RaftRequestException">The group could not answer. You can send the query again.</exception>
    Task<TReply> Read<TReply>(IRaftQuery<TReply> query, CancellationToken cancel = default);

    /// <summary>As <see cref="Read"/>, but each outcome is a value, and you can choose the consistency.</summary>
    /// <param name="query">The query.</param>
    /// <param name="consistency">The consistency of the reply.</param>
    /// <param name="minIndex">For a stale read: an entry that the reply must include; null for any.</param>
    /// <param name="cancel">Cancels the wait.</param>
    Task<TypedReadAnswer<TReply>> TryRead<TReply>(
        IRaftQuery<TReply> query, ReadConsistency consistency = ReadConsistency.Linearizable, long? minIndex = null,
        CancellationToken cancel = default);

    /// <summary>An actor that accepts commands and queries as <c>RaftGroup.Node</c> does, in any process.</summary>
    Props ProxyProps();
}

/// <summary>The change feed of a <see cref="RaftMachine{TState}"/>.</summary>
public static class RaftChanges
{
    /// <summary>
    /// Returns the present state, and then each successful command with the state after it. The first state includes
    /// all commands that were acknowledged before, so it waits for a leader. If 8,192 changes or 64 MiB of commands
    /// wait for the reader, the feed skips them and continues with the present state. The feed ends when this process's
    /// node stops, or when its host begins to stop.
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
    public bool MayBeApplied => outcome is CommandAnswer.Unknown or CommandAnswer.NoSession or CommandAnswer.Forgotten;
}
