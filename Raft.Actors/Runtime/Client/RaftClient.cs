using System.Text.Json;
using Akka.Actor;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;
using Raft.Actors.Tracing;

namespace Raft.Actors.Client;

/// <summary>
/// The client of a group. It sends each request to the leader, and tries again until the timeout. A command is never
/// applied twice, because it has a number in a session. The client is thread-safe. Commands that are in progress at the
/// same time can be applied in any order: wait for the response to one before you send a command that depends on it.
/// </summary>
/// <remarks>
/// While the node of this process cannot serve, commands and queries go to another member. Barriers, stale reads and
/// admin requests always go to the node of this process.
/// </remarks>
public sealed class RaftClient : IDisposable
{
    private readonly Task<string> _ended;
    private readonly CancellationToken _ending;     // cancelled with _ended, and cheaper to wait for

    /// <param name="gateway">A <see cref="ClientGateway"/>.</param>
    /// <param name="ended">Completes when the gateway has stopped. The result is the reason, as a sentence.</param>
    internal RaftClient(IActorRef gateway, Task<string> ended)
    {
        var source = new CancellationTokenSource();
        (Gateway, _ended, _ending) = (gateway, ended, source.Token);
        ended.ContinueWith(_ => source.Cancel(), TaskScheduler.Default);
        Members = new GroupMembers(CaughtUpStatus, Order, () => Time);
    }

    /// <summary>Another view of a client, with the same gateway and session.</summary>
    private RaftClient(RaftClient other)
    {
        (Gateway, _ended, _ending, Shard) = (other.Gateway, other._ended, other._ending, other.Shard);
        (Setup, Own, Reach, Time, Memory) = (other.Setup, other.Own, other.Reach, other.Time, other.Memory);
        Members = new GroupMembers(CaughtUpStatus, Order, () => Time);
    }

    /// <summary>Changes the members.</summary>
    public GroupMembers Members { get; }

    /// <summary>The actor that sends the requests.</summary>
    internal IActorRef Gateway { get; }

    /// <summary>The time of the actor system.</summary>
    internal TimeProvider Time { get; init; } = MachineClock.Instance;

    /// <summary>The memory plan in which its results count.</summary>
    internal MemoryPlan Memory { get; init; } = MemoryPlans.OfProcess;

    /// <summary>The settings of the gateway, or null if they are not known.</summary>
    internal GatewaySetup? Setup { get; init; }

    /// <summary>Returns the node in this process; null for a remote client.</summary>
    internal Func<OwnNode?>? Own { get; init; }

    /// <summary>What that node shows, or null if there is none.</summary>
    internal NodeLink? Link => Own?.Invoke()?.Link;

    /// <summary>This client, for a caller to whom any member will do: see <see cref="Reach.AnyMember"/>.</summary>
    internal RaftClient AnyMember => field ??= new(this) { Reach = Reach.AnyMember };

    /// <summary>The group's name.</summary>
    internal string Group => Setup?.Group ?? "";

    /// <summary>The reason if no command can succeed any more: the gateway or the only node has stopped.</summary>
    internal string? EndedBecause => EndOf(mayLeave: Reach != Reach.OwnNode);

    private Reach Reach { get; init; } = Reach.Group;

    private (int Number, int Count) Shard { get; init; }

    /// <summary>The answer to a new request if it cannot succeed any more, or null.</summary>
    internal ClientAnswer? AnswerIfEnded(IClientRequest request) =>
        EndOf(Reach.Covers(request)) is { } reason ? PendingCall.NotSent(request, reason) : null;

    /// <summary>
    /// Creates a client for a group whose nodes run in other processes, and reaches them over Akka.Remote. Create one
    /// for each group and keep it, because it runs an actor until you dispose of it.
    /// <para>
    /// One reachable address is enough: the client learns the other members, and tracks their changes. Requests about a
    /// single node, such as its status, go only to the addresses that you pass. If the nodes have a <c>raft.secret</c>,
    /// this actor system needs the same one, or they drop its messages.
    /// </para>
    /// </summary>
    /// <param name="system">
    /// An actor system with Akka.Remote. The leader answers it directly. If it cannot, the client asks another node to
    /// relay the answer, which takes longer.
    /// </param>
    /// <param name="group">The group's name.</param>
    /// <param name="nodes">The addresses of nodes: <c>akka.tcp://system@host:port</c>.</param>
    public static RaftClient Connect(ActorSystem system, string group, params IEnumerable<Address> nodes)
    {
        var given = nodes.ToList();
        return given.Count > 0
            ? ClientFactory.Remote(system, group, () => given)
            : throw new ArgumentException("a client needs the address of a node", nameof(nodes));
    }

    /// <summary>
    /// Creates a client of a group whose nodes run on other members of an Akka.Cluster. The client finds them by their
    /// role.
    /// </summary>
    /// <param name="system">An actor system with Akka.Cluster.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="role">The role of the members that run the group's nodes. They may join later.</param>
    public static RaftClient ConnectToRole(ActorSystem system, string group, string role = "raft")
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        return ClientFactory.Remote(system, group, () =>
            [.. cluster.State.Members.Where(member => member.HasRole(role)).Select(member => member.Address)]);
    }

    /// <summary>
    /// Ends a client of <see cref="Connect"/> or <see cref="ConnectToRole"/>. The outcome of its open commands is
    /// unknown. The client of a group in this process ends with the actor system, and ignores this call.
    /// </summary>
    public void Dispose()
    {
        if (Setup?.Remote is not null && Setup.Ended.TrySetResult("the client is disposed"))
            Gateway.Tell(PoisonPill.Instance);
    }

    /// <summary>
    /// Whether the other object is the same client. The per-shard wrappers in a <see cref="ShardedClient"/> count as
    /// equal to the client that they wrap.
    /// </summary>
    public override bool Equals(object? obj) => obj is RaftClient other && other._ended == _ended;

    /// <inheritdoc/>
    public override int GetHashCode() => _ended.GetHashCode();

    /// <summary>This client, for requests that a shard refuses unless it has this number of so many.</summary>
    internal RaftClient AsShard(int number, int count) =>
        Link is { } own && own.Shard?.RefusalOf(number, count) is null ? this : new(this) { Shard = (number, count) };

    /// <summary>This client, for requests that must not leave a node, and that end with it.</summary>
    internal RaftClient OnlyOf(OwnNode node, MemoryPlan memory) =>
        new(this) { Reach = Reach.OwnNode, Own = () => node, Memory = memory };

    /// <summary>Returns a client with the commands and queries of a <see cref="RaftMachine{TState}"/>.</summary>
    /// <typeparam name="TMachine">The group's state machine.</typeparam>
    /// <param name="timeout">The time limit of each request; 30 s by default.</param>
    /// <param name="json">In a process without a node: the options of the state machine, if it has some.</param>
    public IRaftClient<TMachine> For<TMachine>(TimeSpan? timeout = null, JsonSerializerOptions? json = null)
        where TMachine : RaftMachine =>
        new MachineClient<TMachine>(() => Task.FromResult(ClientRoute.To(() => this)), timeout, json);

    /// <summary>Replicates a command. The state machine applies it once.</summary>
    /// <param name="command">The command as bytes, in the format of the state machine.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the wait, but not the command. Its outcome is unknown then.</param>
    /// <returns>The outcome. A problem in the cluster is an answer and not an exception.</returns>
    public Task<CommandAnswer> Execute(
        ReadOnlyMemory<byte> command, TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(new ClientCommand(command.ToArray()), timeout, cancel);

    /// <summary>Queries the state machine.</summary>
    /// <param name="query">The query as bytes, in the format of the state machine.</param>
    /// <param name="consistency">The consistency of the answer.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<ReadAnswer> Read(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan timeout,
        CancellationToken cancel = default) =>
        Submit(new ClientRead(query, consistency), timeout, cancel);

    /// <summary>
    /// Waits until this process's node has applied all entries that were committed before the call. The answer is then
    /// a <see cref="ReadAnswer.Value"/> without a result.
    /// </summary>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<ReadAnswer> Barrier(TimeSpan timeout, CancellationToken cancel = default) =>
        Read(default, ReadConsistency.Linearizable, timeout, cancel);

    /// <summary>
    /// Replicates a command that the caller has numbered, so that the caller can safely send it again, also from
    /// another process.
    /// </summary>
    /// <param name="command">The command with its session and sequence.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the wait, but not the command.</param>
    public Task<CommandAnswer> Execute(ClientCommand command, TimeSpan timeout, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        return Submit(command with { Command = command.Command.ToArray() }, timeout, cancel);
    }

    /// <summary>Queries the state machine with all options of a read.</summary>
    public Task<ReadAnswer> Read(ClientRead read, TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(read, timeout, cancel);

    /// <summary>
    /// Opens a session for a caller that numbers its commands itself. The index in the answer is the session's id.
    /// </summary>
    public Task<CommandAnswer> OpenSession(TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(Protocol.OpenSession.Instance, timeout, cancel);

    /// <summary>
    /// Transfers leadership to another node. The answer is <c>Committed</c> once the leader has stepped down.
    /// </summary>
    /// <param name="to">The next leader, or null for the best voter.</param>
    /// <param name="timeout">The time limit for all tries.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<CommandAnswer> TransferLeadership(NodeId? to, TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(new TransferLeadership(to), timeout, cancel);

    /// <summary>
    /// Puts the group on hold, as a restore does. Until <see cref="ReleaseHold"/>, it runs no timer, effect, leader
    /// service or scheduled backup. Effects and services that are running are cancelled. Commands and queries go on.
    /// </summary>
    public Task<CommandAnswer> Hold(TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(new ChangeHold(IsOn: true), timeout, cancel);

    /// <summary>Ends the hold of a restore or of <see cref="Hold"/>. Without one it changes nothing.</summary>
    public Task<CommandAnswer> ReleaseHold(TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(new ChangeHold(IsOn: false), timeout, cancel);

    /// <summary>Takes a snapshot on this process's node now.</summary>
    public Task<CommandAnswer> TakeSnapshot(TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(Protocol.TakeSnapshot.Instance, timeout, cancel);

    /// <summary>
    /// Sends an admin request: <see cref="ChangeMembership"/>, <see cref="Protocol.TransferLeadership"/>,
    /// <see cref="Protocol.TakeSnapshot"/> or <see cref="ResetState"/>.
    /// </summary>
    public Task<CommandAnswer> Order(
        IClientRequest<CommandAnswer> order, TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(order, timeout, cancel);

    /// <summary>The status of this process's node.</summary>
    /// <exception cref="TimeoutException">
    /// The node did not answer in time, for example because its disk hangs.
    /// </exception>
    public Task<NodeStatus> Status(TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(GetStatus.Instance, timeout, cancel);

    /// <summary>A part of the log of this process's node.</summary>
    /// <exception cref="TimeoutException">The node did not answer in time.</exception>
    public Task<LogPage> ReadLog(long from, int count, TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(new ReadLog(from, count), timeout, cancel);

    /// <summary>
    /// The hash of all entries that this process's node applied up to an index, and of their answers. 0 is the last
    /// applied index.
    /// </summary>
    /// <exception cref="TimeoutException">The node did not answer in time.</exception>
    public Task<StateHash> Hash(long index, TimeSpan timeout, CancellationToken cancel = default) =>
        Submit(new GetStateHash(index), timeout, cancel);

    /// <summary>
    /// Takes a backup of the state that this process's node has applied. That node may be behind, so call
    /// <see cref="Barrier"/> first and check that it succeeds. Dispose of the backup after use.
    /// </summary>
    /// <exception cref="TimeoutException">The node did not answer in time.</exception>
    public Task<Backup> Backup(TimeSpan timeout, CancellationToken cancel = default) => Backup(Group, timeout, cancel);

    /// <summary>A backup that names a group, or with null none.</summary>
    internal async Task<Backup> Backup(string? group, TimeSpan timeout, CancellationToken cancel)
    {
        // With the present time, a backup of old data would look like the newest one.
        var nowMs = Link?.Serving.MayBeOutdated == true ? 0 : Time.GetUtcNow().ToUnixTimeMilliseconds();
        var taken = await Submit(GetBackup.Instance, timeout, cancel).ConfigureAwait(false);
        var record = taken.Snapshot with { Shards = Link?.Shard?.Count ?? 0, TakenMs = nowMs };
        return new Backup(record, taken.Image, group);
    }

    /// <summary>
    /// Waits until the data of this process's node is as fresh as a read asks for. Returns null then, or the reason why
    /// it is not.
    /// </summary>
    internal async Task<string?> CatchUp(Freshness freshness, TimeSpan timeout, CancellationToken cancel) =>
        await Read(freshness.Query(default), timeout, cancel).ConfigureAwait(false) switch
        {
            ReadAnswer.Value => null,
            ReadAnswer.Busy busy => busy.Reason,
            ReadAnswer.Unavailable none => none.Reason,
            var other => throw new InvalidOperationException($"no such response: {other.GetType().Name}"),
        };

    private async Task<(NodeStatus? Status, string? Problem)> CaughtUpStatus(TimeSpan timeout, CancellationToken cancel)
    {
        if (Reach != Reach.AnyMember && Link?.Serving.Has(Blockers.OtherDisk) == true)
            return (null, "this node has lost its disk, and does not know the members: ask another node");
        try
        {
            return await CatchUp(new Freshness(ReadConsistency.Linearizable), timeout, cancel)
                .ConfigureAwait(false) is { } reason
                ? (null, reason)
                : (await Submit(RemoteNodes.AnyStatus, timeout, cancel).ConfigureAwait(false), null);
        }
        catch (TimeoutException silent)
        {
            return (null, silent.Message);
        }
    }

    /// <summary>
    /// Sends a request. The log keeps the bytes of a command, so they must never change after this call. The public
    /// methods copy them, because their callers may use a buffer again.
    /// </summary>
    internal Task<T> Submit<T>(IClientRequest<T> request, TimeSpan timeout, CancellationToken cancel)
        where T : ClientAnswer => Submit(request, timeout, this, static (answer, _) => answer, cancel);

    /// <summary>Also converts the answer, which saves the caller a task of its own.</summary>
    internal async Task<TResult> Submit<T, TWith, TResult>(
        IClientRequest<T> request, TimeSpan timeout, TWith with, Func<T, TWith, TResult> convert,
        CancellationToken cancel)
        where T : ClientAnswer
    {
        ArgumentNullException.ThrowIfNull(request);
        cancel.ThrowIfCancellationRequested();
        if (AnswerIfEnded(request) is { } last)
            return convert(Expect(request, last), with);

        // A barrier shows nothing of the state, so its rights are checked afterwards.
        var isBarrier = request is ClientRead { Query.IsEmpty: true };
        var rights = isBarrier ? null : ICheckedRights.Current;
        var begun = rights is null ? 0 : Time.GetTimestamp();
        var waiting = Time.NewSource<ClientAnswer>();
        using var traced = RaftTracing.HasListeners ? RaftTracing.StartRequest(request.GetType().Name) : null;
        var submit = new ClientGateway.Submit(
            request, timeout, waiting, RaftTracing.ParentOf(traced), Shard, rights?.Version ?? 0)
        {
            MayLeave = Reach.Covers(request) || IsQueryOfAbsentShard(request),
        };
        Gateway.Tell(submit, ActorRefs.NoSender);
        // Ends the wait if the gateway stops or the caller cancels.
        using var ended = _ending.UnsafeRegister(static s => ((ClientGateway.Submit)s!).Abandon(), submit);
        using var left = cancel.UnsafeRegister(
            static (s, token) => ((ClientGateway.Submit)s!).Waiting.TrySetCanceled(token), submit);
        ClientAnswer answer;
        try
        {
            answer = await waiting.Task.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Gateway.Tell(new ClientGateway.Cancel(submit), ActorRefs.NoSender);
            throw;
        }

        await Time.Resume();
        traced?.SetTag("raft.outcome", answer.GetType().Name);
        if (isBarrier && answer is ReadAnswer.Value)
            ICheckedRights.Current?.CaughtUp();
        else if (request is ClientCommand && answer is not RightsChanged)
            rights?.Used();
        if (answer is RightsChanged)
            answer = await SubmitAgain(request, rights!, timeout, begun, cancel).ConfigureAwait(false);
        return convert(Expect(request, answer), with);
    }

    /// <summary>Catches up, lets the server check the request under the present rights, and sends it again.</summary>
    private async Task<T> SubmitAgain<T>(
        IClientRequest<T> request, ICheckedRights rights, TimeSpan timeout, long begun, CancellationToken cancel)
        where T : ClientAnswer
    {
        var behind = await CatchUp(new Freshness(ReadConsistency.Linearizable), Left(), cancel).ConfigureAwait(false);
        if (behind is not null || (timeout != Timeout.InfiniteTimeSpan && Left() == TimeSpan.Zero))
            return Expect(request, PendingCall.NotSent(
                request, "this node is behind, and does not have the present rights of clients"));
        rights.CheckAgain();
        return await Submit(request, Left(), cancel).ConfigureAwait(false);

        TimeSpan Left() => timeout == Timeout.InfiniteTimeSpan ? timeout
            : timeout - Time.GetElapsedTime(begun) is { Ticks: > 0 } left ? left : TimeSpan.Zero;
    }

    private string? EndOf(bool mayLeave) =>
        Own?.Invoke()?.EndOfRequests(mayLeave) ?? (_ended.IsCompletedSuccessfully ? _ended.Result : null);

    /// <summary>The empty node of a placed shard never gets a state, so even a stale query needs a replica.</summary>
    private bool IsQueryOfAbsentShard(IClientRequest request) =>
        Reach == Reach.Group && request is ClientRead { Query.IsEmpty: false }
        && Own?.Invoke() is { Link.LastIndex: 0, Location.IsElsewhere: true };

    private static T Expect<T>(IClientRequest<T> request, ClientAnswer answer)
        where T : ClientAnswer =>
        answer switch
        {
            T right => right,
            NoAnswer none => throw new TimeoutException(none.Reason),
            _ => throw new InvalidOperationException($"a node responded to a {request.GetType().Name} with {answer}"),
        };
}
