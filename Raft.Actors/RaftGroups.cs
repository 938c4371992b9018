using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Security;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>
/// The Raft groups of an actor system: <c>RaftGroups.Get(system).Start("orders", () =&gt; new OrderBook())</c>.
/// </summary>
public sealed class RaftGroups : ExtensionIdProvider<RaftGroupsExtension>
{
    private static readonly RaftGroups Id = new();

    /// <summary>The groups of a system.</summary>
    public static new RaftGroupsExtension Get(ActorSystem system) => Id.Apply(system);

    /// <summary>The same as <see cref="Get"/>.</summary>
    public static RaftGroupsExtension For(ActorSystem system) => Get(system);

    /// <inheritdoc/>
    public override RaftGroupsExtension CreateExtension(ExtendedActorSystem system) => new(system);
}

/// <summary>The Raft groups of an actor system. A system can run one node of each of several groups.</summary>
public sealed class RaftGroupsExtension : IExtension
{
    internal static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(3);

    private readonly ExtendedActorSystem _system;
    private readonly ConcurrentDictionary<string, RaftGroup> _groups = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Lazy<RaftClient>> _clients = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TaskCompletionSource<RaftGroup>> _starts = new(StringComparer.Ordinal);

    internal RaftGroupsExtension(ExtendedActorSystem system)
    {
        _system = system;
        SystemDefaults.AddTo(system);
        LostMessages.Watch(system);

        // For all groups together, because a task cannot be removed when its group stops.
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(
            CoordinatedShutdown.PhaseBeforeClusterShutdown, "transfer-raft-leaderships",
            () => ForEachRunning(group => group.TransferLeadership(group.ShutdownTransferLimit)));
        // Before the actor system stops, so that no write is interrupted.
        shutdown.AddTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "stop-raft-nodes",
            () => ForEachRunning(group => group.Node.GracefulStop(StopLimit)));
    }

    /// <summary>The options of the host's first group with members, or null.</summary>
    internal Config? HostedDefaults { get; set; }

    /// <summary>The configuration of a group that has no members of its own.</summary>
    internal Config Config => HostedDefaults?.WithFallback(_system.Settings.Config) ?? _system.Settings.Config;

    /// <summary>
    /// Returns this process's node of a group, or null if the group does not run in this actor system.
    /// </summary>
    /// <param name="group">The group's name.</param>
    public RaftGroup? Find(string group) =>
        _groups.TryGetValue(group, out var known) && !known.Stopped.IsCompleted ? known : null;

    /// <summary>The last node of a group in this actor system, also if it has stopped; or null.</summary>
    internal RaftGroup? Latest(string group) => _groups.GetValueOrDefault(group);

    /// <summary>Waits until this process's node of a group runs, and returns it.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<RaftGroup> WhenStarted(string group, CancellationToken cancel = default)
    {
        lock (_starts)
        {
            if (Find(group) is { } running)
                return Task.FromResult(running);
            if (!_starts.TryGetValue(group, out var awaited))
                _starts[group] = awaited = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return awaited.Task.WaitAsync(cancel);
        }
    }

    /// <summary>
    /// Returns a client of this process's node that outlives the node. You can get it before the node starts, and keep
    /// it when the node stops and starts again. Without a node its requests wait until their timeouts.
    /// </summary>
    /// <param name="group">The group's name.</param>
    public RaftClient ClientOf(string group) => _clients.GetOrAdd(group, name => new(() => RaftClient.Through(
        _system, [_system.ActorOf(NodeRelay.Props(() => Find(name)?.Node))]))).Value;

    /// <summary>
    /// Starts this process's node of a group with the settings below <c>raft</c> in the configuration of the actor
    /// system.
    /// </summary>
    /// <param name="group">The group's name, the same on all its nodes. It is part of the actor's path.</param>
    /// <param name="machine">Creates the state machine.</param>
    /// <exception cref="ArgumentException">The group's name is not valid.</exception>
    /// <exception cref="InvalidOperationException">The group runs already.</exception>
    /// <exception cref="RaftConfigException">A setting is not valid.</exception>
    public RaftGroup Start(string group, Func<IStateMachine> machine) =>
        Start(group, Settings(), machine);

    /// <summary>Starts this process's node of a group.</summary>
    /// <param name="group">The group's name, the same on all its nodes. It is part of the actor's path.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="machine">Creates the state machine.</param>
    /// <exception cref="ArgumentException">The group's name is not valid.</exception>
    /// <exception cref="InvalidOperationException">The group runs already.</exception>
    /// <exception cref="RaftConfigException">
    /// The actor system has no Akka.Remote and there are other members, or a message of the node can be too large for
    /// the transport.
    /// </exception>
    public RaftGroup Start(string group, RaftSettings settings, Func<IStateMachine> machine) =>
        Start(group, settings, machine, setup => setup);

    /// <summary>
    /// Starts this process's nodes of several groups with the settings below <c>raft</c> in the configuration of the
    /// actor system. See <see cref="StartShards(string, int, RaftSettings, Func{IStateMachine})"/>.
    /// </summary>
    /// <param name="name">The name before the group's number.</param>
    /// <param name="count">The number of groups, at least 1. It cannot change later.</param>
    /// <param name="machine">Creates the state machine of a group.</param>
    public IReadOnlyList<RaftGroup> StartShards(string name, int count, Func<IStateMachine> machine) =>
        StartShards(name, count, Settings(), machine);

    /// <summary>
    /// Starts this process's nodes of several groups, which share the keys: <c>orders-1</c>, <c>orders-2</c> … Use them
    /// with a <see cref="ShardedClient"/>. If all members have the same priority, each group prefers another one as its
    /// leader, so that the leaders are spread over the nodes.
    /// </summary>
    /// <param name="name">The name before the group's number.</param>
    /// <param name="count">
    /// The number of groups, at least 1. Choose more than nodes: it cannot change later.
    /// </param>
    /// <param name="settings">The settings of each node.</param>
    /// <param name="machine">Creates the state machine of a group.</param>
    /// <exception cref="ArgumentException">A group's name is not valid.</exception>
    /// <exception cref="InvalidOperationException">One of the groups runs already.</exception>
    public IReadOnlyList<RaftGroup> StartShards(
        string name, int count, RaftSettings settings, Func<IStateMachine> machine)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        return
        [
            .. Enumerable.Range(0, count).Select(shard => Start(
                $"{name}-{shard + 1}",
                settings with { InitialConfiguration = settings.InitialConfiguration.PreferLeader(shard) },
                machine)),
        ];
    }

    /// <summary>
    /// Starts this process's node of a group with other dependencies, such as a clock, a network or an observer.
    /// </summary>
    /// <param name="group">The group's name, the same on all its nodes. It is part of the actor's path.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="machine">Creates the state machine.</param>
    /// <param name="adjust">Changes the node's dependencies.</param>
    /// <param name="config">The whole configuration of the group, or null for that of the actor system.</param>
    /// <exception cref="ArgumentException">The group's name is not valid.</exception>
    /// <exception cref="InvalidOperationException">The group runs already.</exception>
    /// <exception cref="RaftConfigException">
    /// The actor system has no Akka.Remote and there are other members, or a message of the node can be too large for
    /// the transport.
    /// </exception>
    internal RaftGroup Start(
        string group, RaftSettings settings, Func<IStateMachine> machine, Func<NodeSetup, NodeSetup> adjust,
        Config? config = null)
    {
        if (!NodeId.IsValid(group))
            throw new ArgumentException(
                $"'{group}' is not a valid name of a group: use {MemberRules.NameRule}", nameof(group));
        if (Threads.NodeThreads.DispatcherOf(_system) is var path && !_system.Dispatchers.HasDispatcher(path))
            throw new RaftConfigException("raft.use-dispatcher", path, "the actor system has no such dispatcher");
        var autopilot = AutopilotSettings.Create(config ?? Config);
        var setup = new NodeSetup
        {
            Group = group,
            Settings = autopilot is null
                ? settings
                : settings with { InitialConfiguration = ClusterConfiguration.Empty },
            Machine = machine,
            Peers = new RemotePeers(_system, group),
            Clock = MachineClock.Of(_system),
            Random = new Random(),
        };
        if (_system.Settings.Setup.Get<NodeSurroundings>() is { HasValue: true } test)
            setup = test.Value.Adjust(setup);
        setup = adjust(setup);
        const string frame = "akka.remote.dot-netty.tcp.maximum-frame-size";
        var isRemote = _system.Provider.DefaultAddress.HasGlobalScope;
        if (setup.Peers is RemotePeers && !isRemote && settings.InitialConfiguration.Members.Count > 1)
            throw new RaftConfigException(
                "akka.actor.provider", _system.Settings.ProviderClass,
                "raft.members has other nodes, which need Akka.Remote: set remote or cluster, and the address of this "
                + "node in akka.remote.dot-netty.tcp. In a host, call AddAkka before AddRaftGroup");
        if (setup.Peers is RemotePeers && isRemote && _system.Settings.Config.GetByteSize(frame) is { } bytes)
            settings.CheckFrame(bytes);
        var started = Start(setup, settings);
        if (autopilot is not null)
            StartAutopilot(started, autopilot);
        return started;
    }

    private RaftSettings Settings() => RaftSettings.Create(Config.GetConfig("raft"));

    private void StartAutopilot(RaftGroup group, AutopilotSettings settings)
    {
        _ = group.Leadership;                   // starts to observe the node
        group.ShutdownTransferLimit = StopLimit;
        var actor = AutopilotActor.Props(
            group.Name, group.Settings.Node, group.Node, group.Client,
            MemberHealth.LimitOf(group.Settings.Consensus), settings, reason => group.Autopilot = reason);
        _system.ActorOf(actor);
    }

    internal RaftGroup Start(NodeSetup setup, RaftSettings settings)
    {
        if (Find(setup.Group) is not null)
            throw new InvalidOperationException($"the group {setup.Group} already runs in this system");
        Keyring.Of(_system).Adopt(settings.Secret);
        foreach (var warning in settings.Warnings)
            _system.Log.Warning("{0}", warning);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var name = RaftGuardian.NameOf(setup.Group);
        // The name of a stopped node becomes free a moment after the node has stopped.
        SpinWait.SpinUntil(() => _system.Provider.Guardian.GetSingleChild(name).IsNobody(), StopLimit);
        var plan = MemoryPlans.Of(_system).For(settings.MemoryBytes);
        setup = setup with { Settings = setup.Settings with { Plan = plan } };
        var time = SystemTime.Of(_system);
        var link = new NodeLink(time) { Factory = FactoryOf(setup.Group, settings, setup.Machine) };
        setup = setup with { Link = link, Machine = link.Create };
        var guardian = _system.ActorOf(RaftGuardian.Props(setup, stopped), name);
        var client = new GatewaySetup
        {
            Nodes = [guardian],
            Clock = setup.Clock,
            Overdue = setup.Settings.Consensus.ElectionTimeoutMax * 2,
            SessionIdleLimit = setup.Settings.SessionIdleLimit / 2,
            Local = (setup.Group, setup.Settings.Node),
            NodeStopped = stopped.Task,
        };
        var gateway = _system.ActorOf(ClientGateway.Props(client));
        var group = new RaftGroup(
            _system, setup.Group, settings, guardian,
            new RaftClient(gateway, client.Ended.Task) { Time = time, Link = link }, stopped.Task);
        link.Runner = handlers => AgendaRunner.Props(group.Name, settings.Node, group.Client, handlers);
        link.Front = GroupActor.Props(group.Client, settings.AskTimeout, () => group.Leadership);
        lock (_starts)
        {
            _groups[setup.Group] = group;
            if (_starts.Remove(setup.Group, out var awaited))
                awaited.SetResult(group);
        }

        return group;
    }

    // A method of its own, so that no other closure keeps the user's function, which can hold a state machine.
    private Func<IStateMachine> FactoryOf(string group, RaftSettings settings, Func<IStateMachine> create) =>
        () => Announce(group, settings, create());

    private IStateMachine Announce(string group, RaftSettings settings, IStateMachine machine)
    {
        if (machine is IObjectMachine typed)
        {
            typed.Start(problem => _system.Log.Warning("The state machine of group {0}: {1}", group, problem));
            if (settings.MaxStateBytes < SettingsReader.Defaults().GetByteSize("raft.max-state-size")
                && !typed.HasSize && machine.StateBytes == 0)
                _system.Log.Warning(
                    "raft.max-state-size has no effect on group {0}, because {1} does not report the size of its "
                    + "state. Override EstimatedBytes", group, machine.GetType().Name);
        }

        if (Driver.ImageCheck.SkipsRestoreOf(machine))
            _system.Log.Info(
                "Group {0} does not check that {1} can restore its snapshots, before they replace the log. Override "
                + "CreateEmpty to turn the check on", group, machine.GetType().Name);
        return machine;
    }

    private async Task<Akka.Done> ForEachRunning(Func<RaftGroup, Task> action)
    {
        await Task.WhenAll(_groups.Values.Where(group => !group.Stopped.IsCompleted).Select(action))
            .ConfigureAwait(false);
        return Akka.Done.Instance;
    }
}
