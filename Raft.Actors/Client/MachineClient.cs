using System.Runtime.CompilerServices;
using System.Text.Json;
using Akka.Actor;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>Sends the requests of a <see cref="RaftMachine{TState}"/> as bytes.</summary>
/// <param name="connect">Returns the client of the group. In a host it exists only after the start.</param>
/// <param name="timeout">The time limit of a request, or null for the default.</param>
/// <param name="json">The options of the machine, for a process without a node.</param>
internal class MachineClient(Func<Task<RaftClient>> connect, TimeSpan? timeout, JsonSerializerOptions? json)
{
    /// <summary>The default time limit of a request.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    private readonly TimeSpan _timeout = timeout ?? DefaultTimeout;
    private volatile Connection? _connection;

    public static InvalidOperationException NoFeed() =>
        new("Only the client of a node in this process has a change feed. Run a node here, for example a learner");

    public async Task<TReply> Send<TReply>(IRaftCommand<TReply> command, CancellationToken cancel) =>
        await TrySend(command, _timeout, cancel).ConfigureAwait(false) switch
        {
            { IsCommitted: true } answer => answer.Value!,
            { Outcome: CommandAnswer.Failed failed } => throw new CommandFailedException(failed.Reason),
            var other => throw new RaftRequestException(other.Outcome),
        };

    public Task<TypedAnswer<TReply>> TrySend<TReply>(IRaftCommand<TReply> command, CancellationToken cancel) =>
        TrySend(command, _timeout, cancel);

    public async Task<TypedAnswer<TReply>> TrySend<TReply>(
        IRaftCommand<TReply> command, TimeSpan limit, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(command);
        var (client, bytes) = await Connect(cancel).ConfigureAwait(false);
        var outcome = Write(bytes, command, out var problem) is { } written
            ? await client.Submit(new ClientCommand(written), limit, cancel).ConfigureAwait(false)
            : new CommandAnswer.Refused(problem);
        return TypedAnswer<TReply>.Of(outcome, bytes);
    }

    public async Task<TReply> Read<TReply>(IRaftQuery<TReply> query, CancellationToken cancel)
    {
        var answer = await TryRead(query, ReadConsistency.Linearizable, null, cancel).ConfigureAwait(false);
        return answer.IsAnswered ? answer.Value! : throw new RaftRequestException(answer.Outcome);
    }

    public Task<TypedReadAnswer<TReply>> TryRead<TReply>(
        IRaftQuery<TReply> query, ReadConsistency consistency, long? minIndex, CancellationToken cancel) =>
        TryRead(query, new ClientRead(default, consistency) { MinIndex = minIndex }, _timeout, cancel);

    public async Task<TypedReadAnswer<TReply>> TryRead<TReply>(
        IRaftQuery<TReply> query, ClientRead options, TimeSpan limit, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(query);
        var (client, bytes) = await Connect(cancel).ConfigureAwait(false);
        var outcome = Write(bytes, query, out var problem) is { } written
            ? await client.Read(options with { Query = written }, limit, cancel).ConfigureAwait(false)
            : new ReadAnswer.Unavailable(problem);
        return TypedReadAnswer<TReply>.Of(outcome, bytes);
    }

    public Props ProxyProps() => GroupActor.Props(new MachineRequests(this), _timeout);

    public async IAsyncEnumerable<RaftChange<TState>> Changes<TState>([EnumeratorCancellation] CancellationToken cancel)
    {
        var (client, _) = await Connect(cancel).ConfigureAwait(false);
        var feed = client.Link?.States ?? throw NoFeed();
        while (await client.Barrier(_timeout, cancel).ConfigureAwait(false) is not ReadAnswer.Value)
        {
            if (client.EndedBecause is not null)
                yield break;
            await Task.Delay(TimeSpan.FromSeconds(1), client.Time, cancel).ConfigureAwait(false);
        }

        using var reader = feed.Open();
        while (await reader.Next<TState>(cancel).ConfigureAwait(false) is { } change)
            yield return change;
    }

    private static ReadOnlyMemory<byte>? Write(TypedBytes bytes, IRaftRequest request, out string problem)
    {
        if (TypeNames.Of(request.GetType()) is not null)
            return bytes.TryWriteCommand(request, request.GetType(), asJson: true, out problem);
        problem = $"{request.GetType().Name} has no name. Give it a [RaftType(\"its-name\")] and a handler";
        return null;
    }

    private async ValueTask<Connection> Connect(CancellationToken cancel)
    {
        if (_connection is { Client.EndedBecause: null } known)
            return known;
        var client = await connect().WaitAsync(cancel).ConfigureAwait(false);
        var own = json;
        if (client.Link?.Machine is { } created)
        {
            var isCreated = created.IsCompleted;
            await created.WaitAsync(cancel).ConfigureAwait(false);
            own ??= client.Link.Json;
            if (!isCreated)
                await client.Time.Resume();
        }

        return _connection = new Connection(client, TypedBytes.ForStorable(own));
    }

    private sealed record Connection(RaftClient Client, TypedBytes Bytes);
}

/// <summary>A client with the type by which dependency injection finds it.</summary>
internal sealed class MachineClient<TMachine>(
    Func<Task<RaftClient>> connect, TimeSpan? timeout, JsonSerializerOptions? json)
    : MachineClient(connect, timeout, json), IRaftClient<TMachine>
    where TMachine : RaftMachine;
