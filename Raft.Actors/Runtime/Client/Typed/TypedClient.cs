using System.Globalization;
using System.Text;
using System.Text.Json;
using Akka.Actor;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>A <see cref="TypedAnswer{TAnswer}"/> of any type.</summary>
internal interface ICommandResponse
{
    (object? Request, CommandAnswer Outcome) Content { get; }
}

/// <summary>The outcome of a typed command.</summary>
/// <typeparam name="TAnswer">The type of the state machine's answers.</typeparam>
/// <param name="Outcome">The outcome. It is Refused if the state machine could not read the command.</param>
/// <param name="Value">The state machine's answer, if the outcome is <see cref="CommandAnswer.Committed"/>.</param>
public sealed record TypedAnswer<TAnswer>(CommandAnswer Outcome, TAnswer? Value) : ICommandResponse
{
    /// <summary>
    /// Whether the command is committed and has succeeded. Then there is a value. It is false for
    /// <see cref="CommandAnswer.Failed"/>.
    /// </summary>
    public bool IsCommitted => Outcome is CommandAnswer.Committed;

    /// <summary>The command that this answers, if the answer came from the group's actor. Otherwise null.</summary>
    public object? Request { get; init; }

    (object? Request, CommandAnswer Outcome) ICommandResponse.Content => (Request, Outcome);

    /// <summary>Reads the answer in an outcome.</summary>
    internal static TypedAnswer<TAnswer> Of(CommandAnswer outcome, TypedBytes bytes)
    {
        if (outcome is not CommandAnswer.Committed committed)
            return new(outcome, default);
        var read = bytes.ReadAnswer(committed.Result, typeof(TAnswer));
        if (read.Value is TAnswer || read.IsNull)
            return new(outcome, (TAnswer?)read.Value);
        return new(
            TypedBytes.IsRefusal(committed.Result)
                ? new CommandAnswer.Refused(read.Problem)
                : new CommandAnswer.Unknown($"the command is applied, but its response cannot be read: {read.Problem}"),
            default);
    }

    // The bytes of the answer in the outcome say nothing to a reader.
    private bool PrintMembers(StringBuilder text)
    {
        text.Append(Outcome is CommandAnswer.Committed done
            ? string.Create(
                CultureInfo.InvariantCulture, $"Value = {Value}, Index = {done.Index}, Term = {done.Term}")
            : $"Outcome = {Outcome}");
        return true;
    }
}

/// <summary>The answer to a typed query.</summary>
/// <typeparam name="TAnswer">The type of the state machine's answers.</typeparam>
/// <param name="Outcome">The outcome of the read.</param>
/// <param name="Value">The state machine's answer, if the outcome is <see cref="ReadAnswer.Value"/>.</param>
public sealed record TypedReadAnswer<TAnswer>(ReadAnswer Outcome, TAnswer? Value)
{
    /// <summary>Whether there is a value.</summary>
    public bool IsAnswered => Outcome is ReadAnswer.Value;

    /// <summary>Whether the query failed with an <see cref="InvalidPageTokenException"/>. Do not repeat it.</summary>
    public bool HasInvalidPageToken => Outcome is ReadAnswer.Unavailable { Reason: var reason }
        && reason.Contains(InvalidPageTokenException.Reason, StringComparison.Ordinal);

    /// <summary>The query that this answers, if the answer came from the group's actor. Otherwise null.</summary>
    public object? Request { get; init; }

    /// <summary>Reads the answer in an outcome.</summary>
    internal static TypedReadAnswer<TAnswer> Of(ReadAnswer outcome, TypedBytes bytes)
    {
        if (outcome is not ReadAnswer.Value value)
            return new(outcome, default);
        var read = bytes.ReadAnswer(value.Result, typeof(TAnswer));
        return read.Value is TAnswer || read.IsNull
            ? new(outcome, (TAnswer?)read.Value)
            : new(new ReadAnswer.Unavailable(read.Problem), default);
    }

    private bool PrintMembers(StringBuilder text)
    {
        text.Append(IsAnswered ? $"Value = {Value}" : $"Outcome = {Outcome}");
        return true;
    }
}

/// <summary>
/// The client of a group whose state machine is a <see cref="TypedMachine{TCommand, TQuery, TAnswer, TState}"/>. It is
/// thread-safe, and creating it costs little.
/// </summary>
/// <param name="client">The client of the group.</param>
/// <param name="system">An actor system with the same serialization settings as the group's nodes.</param>
public sealed class TypedClient<TCommand, TQuery, TAnswer>(RaftClient client, ActorSystem system)
    where TCommand : notnull
    where TQuery : notnull
    where TAnswer : notnull
{
    private TypedCalls? _calls;

    /// <summary>Creates the client of a group that has a node in this process.</summary>
    /// <param name="group">A <c>RaftGroup</c>.</param>
    public TypedClient(IClientSource group)
        : this(group.Client, group.System)
    {
    }

    /// <summary>
    /// The JSON options that the state machine uses, if any. Set them only in a process without a node; otherwise the
    /// client takes them from that node.
    /// </summary>
    public JsonSerializerOptions? Json { get; init; }

    /// <summary>
    /// Replicates a command, which the state machine applies once. The command is refused if serializing and
    /// deserializing it would change it. See <see cref="RaftClient.Execute(ReadOnlyMemory{byte}, TimeSpan,
    /// CancellationToken)"/>.
    /// </summary>
    public async Task<TypedAnswer<TAnswer>> Execute(
        TCommand command, TimeSpan timeout, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        return await (_calls ?? await Prepare(cancel).ConfigureAwait(false))
            .Execute<TAnswer>(_ => client, command, typeof(TCommand), timeout, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Queries the state machine. See
    /// <see cref="RaftClient.Read(ReadOnlyMemory{byte}, ReadConsistency, TimeSpan, CancellationToken)"/>.
    /// </summary>
    public Task<TypedReadAnswer<TAnswer>> Read(
        TQuery query, ReadConsistency consistency, TimeSpan timeout, CancellationToken cancel = default) =>
        Read(query, new ClientRead(default, consistency), timeout, cancel);

    /// <summary>
    /// Reads your own write on any node, without a round trip to the leader. The node waits until it has applied the
    /// given index, and then answers from its local state.
    /// </summary>
    /// <param name="query">The query.</param>
    /// <param name="index">The <see cref="CommandAnswer.Committed.Index"/> of a command.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<TypedReadAnswer<TAnswer>> ReadAfter(
        TQuery query, long index, TimeSpan timeout, CancellationToken cancel = default) =>
        Read(query, new ClientRead(default, ReadConsistency.Stale) { MinIndex = index }, timeout, cancel);

    /// <summary>
    /// An actor that accepts commands and queries as <c>RaftGroup.Node</c> does. Use it in an actor system without a
    /// node, with the client of <see cref="RaftClient.Connect"/>: it finds the leader and survives the loss of a node.
    /// </summary>
    /// <param name="timeout">The time limit of each request.</param>
    public Props ProxyProps(TimeSpan timeout) =>
        GroupActor.Props(new TypedRequests<TCommand, TQuery, TAnswer>(this), timeout);

    /// <summary>Queries the state machine with the options of a read.</summary>
    internal async Task<TypedReadAnswer<TAnswer>> Read(
        TQuery query, ClientRead options, TimeSpan timeout, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(query);
        return await (_calls ?? await Prepare(cancel).ConfigureAwait(false))
            .Read<TAnswer>(client, query, typeof(TQuery), options, timeout, cancel).ConfigureAwait(false);
    }

    private async Task<TypedCalls> Prepare(CancellationToken cancel)
    {
        var json = Json ?? (TypeNames.Below(typeof(TCommand)).Count > 0
            ? await TypedCalls.JsonOf(client, cancel).ConfigureAwait(false)
            : null);
        return _calls = new TypedCalls(TypedBytes.For(typeof(TCommand), system, json))
        {
            AllowsNullInQueries = true,
            MovesFromAkka = TypeNames.MovesFromAkka(typeof(TCommand)),
        };
    }
}
