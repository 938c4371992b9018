using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>The node of a group in this process.</summary>
public sealed class RaftGroup : IClientSource
{
    // With the stop itself it fits into the 5 s that a phase of CoordinatedShutdown has by default.
    private static readonly TimeSpan LastTransferLimit = TimeSpan.FromSeconds(1.5);

    // The groups of the nodes in this process, also of stopped ones.
    private static readonly ConditionalWeakTable<IActorRef, RaftGroup> Nodes = [];

    private readonly Lazy<Leadership> _leadership;
    private volatile Task? _handOver;

    internal RaftGroup(ActorSystem system, NodeRecipe recipe, OwnNode own, RaftClient client, RaftClient local)
    {
        Own = own;
        System = system;
        Name = recipe.Group;
        Settings = recipe.Settings;
        Client = client;
        Local = local;
        Set = RaftGroups.Get(system).SetOf(recipe.Shard?.Name);
        Judge = recipe.Judge ?? new GroupProblems(Name) { PlacedSet = Placed?.Settings.Set };
        Journal = recipe.Journal?.Invoke(this);
        ShutdownTransferLimit = recipe.TransferLimit ?? TimeSpan.Zero;
        Recipe = recipe.Shard is null ? null : recipe;
        _leadership = new Lazy<Leadership>(() => new Leadership(system, Name, Settings.Node, Node, Link.Role)
        {
            Next = Placed is null ? null : NextLeadership,
        });
        Nodes.Add(Node, this);
    }

    /// <summary>The group's name, the same on all its nodes.</summary>
    public string Name { get; }

    /// <summary>The node's settings.</summary>
    public RaftSettings Settings { get; }

    /// <summary>
    /// The client of the group. It keeps working when this node stops: commands and queries then go to another member.
    /// Barriers, stale reads and admin requests always go to a node in this process, which is the new one if you start
    /// the group again.
    /// </summary>
    public RaftClient Client { get; }

    /// <summary>
    /// The group's leader, with hooks for leadership changes. The first use starts to observe the node.
    /// </summary>
    public Leadership Leadership => _leadership.Value;

    /// <summary>
    /// The group as an actor. It accepts the commands and queries of a typed machine, <see cref="TypedQuery"/>,
    /// <see cref="SubscribeToChanges"/>, <see cref="SubscribeToLeadership"/> and <see cref="Protocol.IClientRequest"/>
    /// messages, and responds to the sender.
    /// </summary>
    public IActorRef Node => Own.Actor;

    /// <summary>
    /// The present action of autopilot, or what it waits for, as a sentence; null if <c>raft.autopilot</c> is off.
    /// </summary>
    public string? Autopilot { get => Placed?.Latest?.Summary ?? field; internal set; }

    /// <summary>The actor system of the node.</summary>
    public ActorSystem System { get; }

    /// <summary>
    /// The clock and the timers of the actor system. Pass it to <c>Task.Delay</c> and <c>PeriodicTimer</c>: in a test
    /// cluster they then run in virtual time. A state machine must not use it.
    /// </summary>
    public TimeProvider Time => Client.Time;

    /// <summary>
    /// The client whose requests never leave this node. It is for work that belongs to the node itself, and for servers
    /// whose own clients fail over. <c>LocalWaySpecs</c> lists them.
    /// </summary>
    internal RaftClient Local { get; }

    /// <summary>The node, as the clients of its group see it.</summary>
    internal OwnNode Own { get; }

    /// <summary>Derives the group's problems. The store has other commands, and its own limit for a lag.</summary>
    internal GroupProblems Judge { get; }

    /// <summary>The contents of a journal for persistent actors; null for any other group.</summary>
    internal Machines.IJournalContents? Journal { get; }

    /// <summary>The recipe of a shard, or null. No other group keeps it, because it can hold a state machine.</summary>
    internal NodeRecipe? Recipe { get; }

    /// <summary>The settings of autopilot; null if it is off.</summary>
    internal Actors.Autopilot.AutopilotSettings? AutopilotSettings { get; set; }

    /// <summary>The set of a shard, or null.</summary>
    internal ShardSet? Set { get; }

    /// <summary>The placement of its set, or null.</summary>
    internal Placement.PlacedSet? Placed => Set?.Placed;

    /// <summary>The shard in the latest round of that placement, or null.</summary>
    internal Placement.ShardView? PlacedShard => Placed?.Latest?.View.Shards[Link.Shard!.Index];

    /// <summary>Whether the node has read its disk, and waits for placement's permission. It answers nothing.</summary>
    internal bool IsHeldByPlacement => Placed?.IsWaiting(Link.Shard!.Index) == true;

    /// <summary>What the node shows to this process.</summary>
    internal Actors.Node.NodeLink Link => Own.Link;

    /// <summary>
    /// The time limit for the transfer of leadership when the actor system stops. With zero the node does not transfer
    /// it.
    /// </summary>
    internal TimeSpan ShutdownTransferLimit { get; }

    /// <summary>Completes when the node stops. It fails with the reason if the node could not continue.</summary>
    public Task Stopped => Own.Stopped;

    /// <summary>The group of a <see cref="Node"/>.</summary>
    internal static RaftGroup Of(IActorRef node) => Nodes.TryGetValue(node, out var group)
        ? group
        : throw new ArgumentException($"{node} is not the node of a group", nameof(node));

    /// <summary>
    /// Starts an election on this node now, also if there is a leader. This is for tests and courses. To change the
    /// leader in operation, use <see cref="Protocol.TransferLeadership"/>, which does not interrupt clients. With lease
    /// reads the node refuses while a leader may have a lease, and logs this.
    /// </summary>
    public void Campaign() => Node.Tell(CampaignNow.Instance, ActorRefs.NoSender);

    /// <summary>Makes the node a follower now, with a new election timeout.</summary>
    public void StepDown() => Node.Tell(StepDownNow.Instance, ActorRefs.NoSender);

    /// <summary>
    /// Suspends the node, as if its process had crashed: it sends no messages and answers no clients. Its disk does not
    /// change. If a write is in progress, the node is suspended after it. The clients of this process go on:
    /// they use other members, and keep their locks.
    /// </summary>
    public void Suspend() => Node.Tell(Actors.Node.Suspend.Instance, ActorRefs.NoSender);

    /// <summary>
    /// Transfers leadership, if this node is the leader, and stops the node. Afterwards the group can start again in
    /// the same actor system.
    /// </summary>
    /// <param name="cancel">Cancels the wait, but not the stop.</param>
    /// <returns>Completes when the node has stopped. <see cref="Stopped"/> has the reason if it failed.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public Task Stop(CancellationToken cancel = default) => Stop(RaftGroupsExtension.StopLimit, cancel);

    /// <summary>Stops the node after at most a given time for the transfer of its leadership.</summary>
    internal async Task Stop(TimeSpan transferLimit, CancellationToken cancel)
    {
        await TransferLeadership(transferLimit, cancel).ConfigureAwait(false);
        Node.Tell(Actors.Node.StopNode.Instance, ActorRefs.NoSender);
        if (Stopped.IsCompleted)
            return;
        await Link.Stopped.WaitAsync(cancel).ConfigureAwait(false);
        await Time.Resume();
    }

    /// <summary>The application has begun to stop, so its change feeds end and a leader hands over.</summary>
    internal void BeginStop()
    {
        Link.States.Close();
        _ = AnnounceStop();
    }

    /// <summary>
    /// Hands over, and tells the other members not to hand leadership back. The node goes on serving, and can be
    /// elected again: the others may be stopping too, and open requests and stopping entities need a leader.
    /// </summary>
    internal Task AnnounceStop()
    {
        Node.Tell(StopAnnounced.Instance, ActorRefs.NoSender);
        if (_handOver is not { IsCompleted: false })
            _handOver = HandOver(ShutdownTransferLimit, default);
        return _handOver;
    }

    /// <summary>Stops the node within one phase of CoordinatedShutdown. It may have been elected again.</summary>
    internal async Task StopWithSystem()
    {
        var limit = ShutdownTransferLimit < LastTransferLimit ? ShutdownTransferLimit : LastTransferLimit;
        await TransferLeadership(limit).ConfigureAwait(false);
        await Node.GracefulStop(RaftGroupsExtension.StopLimit, Actors.Node.StopNode.Instance).ConfigureAwait(false);
    }

    /// <summary>
    /// Transfers leadership to the most up-to-date voter, and waits until it leads. So the group has no election
    /// timeout. Call this before the node stops: it starts no election afterwards.
    /// </summary>
    /// <param name="timeout">The time limit for the whole transfer. With zero the node does not transfer it.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The result; null if this node is not the leader, or if there is no other voter.</returns>
    internal async Task<TransferResult?> TransferLeadership(TimeSpan timeout, CancellationToken cancel = default)
    {
        Node.Tell(PrepareStop.Instance, ActorRefs.NoSender);
        // A leader refuses a second transfer while the first is in progress.
        if (_handOver is { } earlier)
            await earlier.WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await HandOver(timeout, cancel).ConfigureAwait(false);
    }

    private async Task<Leadership?> NextLeadership(CancellationToken cancel)
    {
        await Link.Stopped.WaitAsync(cancel).ConfigureAwait(false);
        return Link.IsReleased
            ? (await RaftGroups.Get(System).WhenStarted(Name, cancel).ConfigureAwait(false)).Leadership
            : null;
    }

    private async Task<TransferResult?> HandOver(TimeSpan timeout, CancellationToken cancel)
    {
        if (timeout <= TimeSpan.Zero || Stopped.IsCompleted || !Link.Role.IsLeader)
            return null;
        using var late = new CancellationTokenSource(timeout, Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel, late.Token);
        try
        {
            var status = await Local.Status(timeout, limit.Token).ConfigureAwait(false);
            if (status.Role != NodeRole.Leader || status.Configuration.Voters.All(voter => voter == status.Node))
                return null;
            var answer = await Local.Order(new TransferLeadership(null), timeout, limit.Token).ConfigureAwait(false);
            if (answer is CommandAnswer.Refused refused)
                return new TransferResult(null, refused.Reason);
            return await Leadership.GetOtherLeader(timeout, limit.Token).ConfigureAwait(false) is { } next
                ? new TransferResult(next, "")
                : new TransferResult(null, "this node has stopped");
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            return new TransferResult(null, $"no other node was elected in {timeout.TotalSeconds} s");
        }
    }

    /// <summary>Makes the node give up its state, and get it again from a leader. The only voter stops.</summary>
    /// <param name="reason">The reason, as a clause for the log.</param>
    internal void DiscardState(string reason) => Node.Tell(new Actors.Node.DiscardState(reason), ActorRefs.NoSender);

    /// <summary>Starts a suspended node again from its disk.</summary>
    public void Resume() => Node.Tell(Actors.Node.Resume.Instance, ActorRefs.NoSender);
}

/// <summary>The result of a leadership transfer.</summary>
/// <param name="Leader">The new leader, or null if the transfer failed.</param>
/// <param name="Problem">The reason if it failed.</param>
internal sealed record TransferResult(NodeId? Leader, string Problem);
