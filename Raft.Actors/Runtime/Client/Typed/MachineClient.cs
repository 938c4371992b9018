using System.Runtime.CompilerServices;
using System.Text.Json;
using Akka.Actor;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>How a typed client reaches its group, or its shards.</summary>
/// <param name="For">Returns the client for a request.</param>
/// <param name="Any">
/// Returns any one of the clients. It is used to get the machine's JSON options from a local node, and to open the
/// change feed.
/// </param>
/// <param name="HasFeed">Whether that client's node sees all changes, which is not the case with shards.</param>
internal sealed record ClientRoute(Func<object, RaftClient> For, Func<RaftClient> Any, bool HasFeed)
{
    /// <summary>Returns a client for each group.</summary>
    public Func<IEnumerable<RaftClient>> All { get; init; } = () => [Any()];

    public static ClientRoute To(Func<RaftClient> client) => new(_ => client(), client, HasFeed: true);
}

/// <summary>The client of a <see cref="RaftMachine{TState}"/>.</summary>
/// <param name="connect">Returns the way to the group. In a host it exists only from the first request on.</param>
/// <param name="timeout">The time limit of a request, or null for the default.</param>
/// <param name="json">The options of the machine, for a process without a node.</param>
internal class MachineClient(Func<Task<ClientRoute>> connect, TimeSpan? timeout, JsonSerializerOptions? json)
{
    private static readonly TimeSpan LateFeedLife = TimeSpan.FromSeconds(1), MoveCheck = TimeSpan.FromSeconds(1);

    /// <summary>The default time limit of a request.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    private const string StillStarting = "this process's node is still starting";

    private readonly SharedConnection _shared = new();
    private TimeSpan _timeout = timeout ?? DefaultTimeout;

    /// <summary>Asks for the versions of the machine, and activates them.</summary>
    public VersionCalls VersionCalls
    {
        get => field ??= new VersionCalls(Groups, _timeout);
        private set;
    }

    /// <summary>The time limit of a request.</summary>
    public TimeSpan Timeout => _timeout;

    /// <summary>The class whose state the change feed has.</summary>
    protected virtual Type Machine => typeof(RaftMachine);

    public static InvalidOperationException NoFeed() =>
        new("Only the client of a node in this process has a change feed. Run a node here, for example a learner. In a "
            + "set, each shard has its own feed");

    /// <summary>A client of the same class with another time limit.</summary>
    public MachineClient With(TimeSpan limit)
    {
        var other = (MachineClient)MemberwiseClone();
        (other._timeout, other.VersionCalls) = (limit, null!);
        return other;
    }

    public async Task<TReply> Send<TReply>(IRaftCommand<TReply> command, CancellationToken cancel) =>
        ReplyOf(await TrySend(command, _timeout, cancel).ConfigureAwait(false));

    /// <summary>Sends to one of the <see cref="Groups"/>, whatever the command's key is.</summary>
    public async Task<TReply> SendTo<TReply>(RaftClient shard, IRaftCommand<TReply> command, CancellationToken cancel)
    {
        var (_, calls) = await Connect(cancel).ConfigureAwait(false);
        return ReplyOf(LacksName(command) is { } problem
            ? new(new CommandAnswer.Refused(problem), default)
            : await calls.Execute<TReply>(_ => shard, command, command.GetType(), _timeout, cancel)
                .ConfigureAwait(false));
    }

    public Task<TypedAnswer<TReply>> TrySend<TReply>(IRaftCommand<TReply> command, CancellationToken cancel) =>
        TrySend(command, _timeout, cancel);

    public Task<TypedAnswer<TReply>> TrySend<TReply>(
        IRaftCommand<TReply> command, TimeSpan limit, CancellationToken cancel) =>
        _shared.Value is var (route, calls) && command is not null && LacksName(command) is null
            ? calls.Execute<TReply>(route.For, command, command.GetType(), limit, cancel)
            : CheckAndSend(command!, limit, cancel);

    public Task<TReply> Read<TReply>(IRaftQuery<TReply> query, CancellationToken cancel) =>
        ReadFrom(null, query, cancel);

    /// <summary>Asks one of the <see cref="Groups"/>, or with null the one that has the query's key.</summary>
    public async Task<TReply> ReadFrom<TReply>(RaftClient? shard, IRaftQuery<TReply> query, CancellationToken cancel)
    {
        var answer = await TryRead(shard, query, new(default, ReadConsistency.Linearizable), _timeout, cancel)
            .ConfigureAwait(false);
        if (answer.HasInvalidPageToken)
            throw new InvalidPageTokenException();
        if (answer.Outcome is ReadAnswer.Unavailable { FailureDetails: { } kind } failed)
            throw new CommandFailedException(failed.Reason) { Kind = kind };
        return answer.IsAnswered ? answer.Value! : throw new RaftRequestException(
            shard is not null && answer.Outcome is ReadAnswer.Unavailable silent
                ? silent with { Reason = $"{shard.Group}: {silent.Reason}" }
                : answer.Outcome);
    }

    public Task<TypedReadAnswer<TReply>> TryRead<TReply>(
        IRaftQuery<TReply> query, ReadConsistency consistency, long? minIndex, CancellationToken cancel) =>
        TryRead(query, new ClientRead(default, consistency) { MinIndex = minIndex }, _timeout, cancel);

    public Task<TypedReadAnswer<TReply>> TryRead<TReply>(
        IRaftQuery<TReply> query, ClientRead options, TimeSpan limit, CancellationToken cancel) =>
        TryRead(null, query, options, limit, cancel);

    private async Task<TypedReadAnswer<TReply>> TryRead<TReply>(
        RaftClient? shard, IRaftQuery<TReply> query, ClientRead options, TimeSpan limit, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(query);
        if (await AwaitStart(limit, cancel).ConfigureAwait(false) is not { } left)
            return new(new ReadAnswer.Unavailable(StillStarting), default);
        var (route, calls) = await Connect(cancel).ConfigureAwait(false);
        var client = shard ?? route.For(query);
        return LacksName(query) is { } problem
            ? new(new ReadAnswer.Unavailable(problem) { FailureDetails = FailureDetails.Bug }, default)
            : await calls.Read<TReply>(client, query, query.GetType(), options, left, cancel).ConfigureAwait(false);
    }

    /// <summary>The client of the group, or those of all shards.</summary>
    public async Task<IEnumerable<RaftClient>> Groups(CancellationToken cancel) =>
        (await Connect(cancel).ConfigureAwait(false)).Route.All();

    public Task<ClientRoute> Route(CancellationToken cancel) => connect().WaitAsync(cancel);

    public Props ProxyProps() => GroupActor.Props(new MachineRequests(this), _timeout);

    public async IAsyncEnumerable<RaftChange<TState>> Changes<TState>([EnumeratorCancellation] CancellationToken cancel)
    {
        var (route, _) = await Connect(cancel).ConfigureAwait(false);
        var client = route.Any();
        var feed = (route.HasFeed ? client.Link?.States : null) ?? throw NoFeed();
        var link = client.Link!;
        if (HasMoved())
            throw Moved(client.Group);
        // While the application stops, a reader that opens the feed again gets the present state and a short life.
        // So its loop does not spin, and its view follows the writes of the last requests.
        using var late = feed.IsClosed ? new CancellationTokenSource(LateFeedLife, client.Time) : null;
        if (!await CatchUp(client, late?.Token ?? feed.Ending, cancel).ConfigureAwait(false))
            yield break;
        using var reader = feed.Open(Machine);
        // A replica that has moved gets no more entries, and may run for long before it is erased.
        using var watch = link.Location is not null
            ? client.Time.CreateTimer(_ => reader.EndIf(HasMoved()), null, MoveCheck, MoveCheck)
            : null;
        while (await reader.Next<TState>(cancel).ConfigureAwait(false) is { } change)
            yield return change;
        if (link.IsReleased || reader.WasEnded)
            throw Moved(client.Group);
        if (late is not null)
            await Task.Delay(LateFeedLife, client.Time, cancel).ConfigureAwait(false);

        // A host learns only in its next round that its new leader is the shard's.
        bool HasMoved() => link.Location?.Invoke().IsElsewhere == true && !link.Role.IsLeader;
    }

    private static InvalidOperationException Moved(string shard) =>
        new($"This host has no replica of {shard} now. {Leadership.FollowTheLeader}");

    private static string? LacksName(IRaftRequest request) => TypeNames.Of(request.GetType()) is null
        ? $"{request.GetType().Name} has no name. Give it a [RaftType(\"its-name\")] and a handler"
        : null;

    private static TReply ReplyOf<TReply>(TypedAnswer<TReply> answer) => answer switch
    {
        { IsCommitted: true } => answer.Value!,
        { Outcome: CommandAnswer.Failed failed } =>
            throw new CommandFailedException(failed.Reason) { Kind = failed.FailureDetails },
        _ => throw new RaftRequestException(answer.Outcome),
    };

    private async Task<TypedAnswer<TReply>> CheckAndSend<TReply>(
        IRaftCommand<TReply> command, TimeSpan limit, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (await AwaitStart(limit, cancel).ConfigureAwait(false) is not { } left)
            return new(new CommandAnswer.NotCommitted(StillStarting), default);
        await Connect(cancel).ConfigureAwait(false);
        return LacksName(command) is { } problem
            ? new(new CommandAnswer.Refused(problem), default)
            : await TrySend(command, left, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits until the node of this process has created its state machine, whose JSON options a request needs. Returns
    /// what is left of a time limit, or null if nothing is.
    /// </summary>
    private async ValueTask<TimeSpan?> AwaitStart(TimeSpan limit, CancellationToken cancel)
    {
        if (_shared.Value is not null || limit.TotalDays is <= 0 or > 1)
            return limit;
        var client = (await Route(cancel).ConfigureAwait(false)).Any();
        if (client.Link?.Machine is not Task { IsCompleted: false } created)
            return limit;
        var begun = client.Time.GetTimestamp();
        await created.WaitAsync(limit, client.Time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
        await client.Time.Resume();
        return created.IsCompleted ? TypedCalls.Left(client, limit, begun) : null;
    }

    /// <summary>Waits until the node has all acknowledged commands. Returns false if its feed ends first.</summary>
    private async Task<bool> CatchUp(RaftClient client, CancellationToken ending, CancellationToken cancel)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ending, cancel);
        try
        {
            while (await client.Barrier(_timeout, either.Token).ConfigureAwait(false) is not ReadAnswer.Value)
                await Task.Delay(TimeSpan.FromSeconds(1), client.Time, either.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            await client.Time.Resume();
            return false;
        }
    }

    private async ValueTask<Connection> Connect(CancellationToken cancel)
    {
        if (_shared.Value is { } known)
            return known;
        var route = await Route(cancel).ConfigureAwait(false);
        var own = await TypedCalls.JsonOf(route.Any(), cancel).ConfigureAwait(false);
        var hasTables =
            route.Any().Link?.Declared is not null || Machine.IsAssignableTo(typeof(IDurableStateMachine));
        var calls = new TypedCalls(TypedBytes.ForStorable(json ?? own, hasTables)) { HasTables = hasTables };
        return _shared.Value = new Connection(route, calls);
    }

    private sealed record Connection(ClientRoute Route, TypedCalls Calls);

    /// <summary>A client and those of its <see cref="With"/> connect only once.</summary>
    private sealed class SharedConnection
    {
        public Connection? Value { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
    }
}

/// <summary>A client with the type by which dependency injection finds it.</summary>
internal sealed class MachineClient<TMachine>(
    Func<Task<ClientRoute>> connect, TimeSpan? timeout, JsonSerializerOptions? json)
    : MachineClient(connect, timeout, json), IRaftClient<TMachine>
    where TMachine : RaftMachine
{
    protected override Type Machine => typeof(TMachine);
}
