using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>Creates the actors of a node, and the client that the nodes of its group share.</summary>
internal sealed class NodeLauncher(ExtendedActorSystem system)
{
    private static readonly Lazy<long?> DefaultMaxStateBytes =
        new(() => SettingsReader.Defaults().GetByteSize("raft.max-state-size"));

    private readonly ConcurrentDictionary<string, Threads.QueryLanes> _lanes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, (RaftClient Client, StrongBox<OwnNode> Latest)> _clients =
        new(StringComparer.Ordinal);

    /// <summary>The dependencies of a node. It refuses settings that do not fit the actor system.</summary>
    public NodeSetup SetupOf(NodeRecipe recipe, AutopilotSettings? autopilot)
    {
        var settings = recipe.Settings;
        if (Threads.NodeThreads.DispatcherOf(system) is var path && !system.Dispatchers.HasDispatcher(path))
            throw new RaftConfigException("raft.use-dispatcher", path, "the actor system has no such dispatcher");
        var setup = new NodeSetup
        {
            Group = recipe.Group,
            Settings = settings with
            {
                Shard = recipe.Shard,
                HasLogBackup = settings.Backups.HasLog,
                InitialConfiguration = autopilot is not null ? ClusterConfiguration.Empty
                    : recipe.Shard is null ? settings.InitialConfiguration
                    : settings.InitialConfiguration.PreferLeader(recipe.Shard.Index),
            },
            Machine = recipe.Machine,
            QueryLanes = recipe.Shard is { } shard
                ? _lanes.GetOrAdd(shard.Name, _ => new(Math.Max(4, Environment.ProcessorCount)))
                : null,
            Peers = new RemotePeers(system, recipe.Group),
            Clock = MachineClock.Of(system),
            Random = new Random(),
        };
        if (system.Settings.Setup.Get<NodeEnvironment>() is { HasValue: true } test)
            setup = test.Value.Adjust(setup);
        setup = recipe.Adjust?.Invoke(setup) ?? setup;
        var founders = FoundersRule.Of(recipe, autopilot, isSimulated: setup.Peers is not RemotePeers);
        if (founders != settings.Consensus.Founders)
        {
            var consensus = setup.Settings.Consensus with { Founders = founders };
            setup = setup with { Settings = setup.Settings with { Consensus = consensus } };
        }

        const string frame = "akka.remote.dot-netty.tcp.maximum-frame-size";
        var isRemote = system.Provider.DefaultAddress.HasGlobalScope;
        if (setup.Peers is RemotePeers && !isRemote && settings.InitialConfiguration.Members.Count > 1)
            throw new RaftConfigException(
                "akka.actor.provider", system.Settings.ProviderClass,
                "raft.members has other nodes, which need Akka.Remote: set remote or cluster, and the address of this "
                + "node in akka.remote.dot-netty.tcp. In a host, call AddAkka before AddRaftGroup");
        if (setup.Peers is RemotePeers && isRemote && system.Settings.Config.GetByteSize(frame) is { } bytes)
            settings.CheckFrame(bytes);
        return setup;
    }

    public void StartAutopilot(RaftGroup group, AutopilotSettings settings)
    {
        _ = group.Leadership;                   // starts to observe the node
        group.AutopilotSettings = settings;
        var actor = AutopilotActor.Props(
            group.Name, group.Settings.Node, group.Node, group.Local,
            MemberHealth.LimitOf(group.Settings.Consensus), settings with { Shard = group.Link.Shard?.Index },
            reason => group.Autopilot = reason);
        system.ActorOf(actor);
    }

    /// <summary>Ends the client of a group that is gone. A later node gets a new one.</summary>
    public void EndClient(string group)
    {
        if (_clients.TryRemove(group, out var ended))
            ended.Client.Gateway.Tell(PoisonPill.Instance, ActorRefs.NoSender);
    }

    /// <summary>Starts the node that follows the last one of its group. No two calls run at the same time.</summary>
    public RaftGroup Start(NodeRecipe recipe, NodeSetup setup, RaftGroup? last, ShardSet? set)
    {
        var settings = recipe.Settings;
        Keyring.Of(system).Adopt(settings.Secret);
        foreach (var warning in settings.Warnings)
            system.Log.Warning("{0}", warning);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var name = RaftGuardian.NameOf(setup.Group);
        // The name of a stopped node becomes free a moment after the node has stopped.
        SpinWait.SpinUntil(
            () => system.Provider.Guardian.GetSingleChild(name).IsNobody(), RaftGroupsExtension.StopLimit);
        var plan = MemoryPlans.Of(system).For(settings.Memory);
        setup = setup with { Settings = setup.Settings with { Plan = plan } };
        var time = SystemTime.Of(system);
        var certificates = Remoting.PeerSecurity.Of(system).Watch(settings.Node);
        var (neighbours, placement) = (set?.Neighbours(settings) ?? [], set?.SymptomsOf(recipe.Shard!));
        var link = new NodeLink(time)
        {
            Factory = FactoryOf(setup.Group, settings with { Shard = recipe.Shard }, setup.Machine),
            Work = last?.Link.Work ?? new(),
            Shard = setup.Settings.Shard,
            Location = setup.Settings.Location,
            Release = recipe.Release,
            Health = new(time)
            {
                Certificates = recipe.Certificates ?? certificates,
                Placement = placement,
                IsQuarantined = setup.Peers.IsQuarantined,
            },
            ListData = ListData,
        };
        link.Health.HasCaughtUp = _clients.ContainsKey(setup.Group);     // its process is not starting
        setup = setup with { Link = link, Machine = link.Create, Background = link.Work.Counting(setup.Background) };
        var guardian = system.ActorOf(RaftGuardian.Props(setup, stopped), name);
        var own = new OwnNode(settings.Node, guardian, link, setup.Peers, stopped.Task) { Neighbours = neighbours };
        var (client, latest) = _clients.GetOrAdd(setup.Group, _ => NewClient(setup, new(own)));
        var group = new RaftGroup(system, recipe, own, client, client.OnlyOf(own, plan));
        guardian.Tell(ServicesOf(group, settings), ActorRefs.NoSender);
        latest.Value = own;                     // from now on the client prefers this node
        WatchHandshakes(settings.Node, link, stopped.Task);
        return group;
    }

    private void WatchHandshakes(NodeId node, NodeLink link, Task stopped)
    {
        var (watch, own) = (Remoting.PeerSecurity.Of(system).Handshakes, system.Provider.DefaultAddress);
        watch?.Add(
            node,
            () => link.Members?.Members.Values.Select(one => (one.Node, RemotePeers.RootOf(one.Address, own))) ?? [],
            symptoms => link.Health.Report(watch, symptoms), stopped);
    }

    private HostData ListData() => LocalGroups.ListData(RaftGroups.Get(system).All);

    private static NodeServices ServicesOf(RaftGroup group, RaftSettings settings) => new(
        Runner: (handlers, attempts) => EffectRunner.Props(group.Name, settings.Node, group.Local, handlers, attempts),
        Front: GroupActor.Props(group.Client, settings.AskTimeout, () => group.Leadership),
        Around: request => Reach.Group.Covers(request) && group.Own is { CannotServe: true, HasOthers: true }
            ? Send(group.Client, request, settings.AskTimeout)
            : null);

    private static async Task<ClientAnswer> Send(RaftClient client, IClientRequest request, TimeSpan timeout) =>
        request switch
        {
            ClientRead read => await client.Read(read, timeout).ConfigureAwait(false),
            ClientCommand command => await client.Execute(command, timeout).ConfigureAwait(false),
            _ => await client.Order((IClientRequest<CommandAnswer>)request, timeout).ConfigureAwait(false),
        };

    private (RaftClient, StrongBox<OwnNode>) NewClient(NodeSetup setup, StrongBox<OwnNode> latest) =>
        (ClientFactory.OfNode(system, setup, () => latest.Value), latest);

    // A method of its own, so that no other closure keeps the user's function, which can hold a state machine.
    private Func<IStateMachine> FactoryOf(string group, RaftSettings settings, Func<IStateMachine> create) =>
        () => Announce(group, settings, create());

    private IStateMachine Announce(string group, RaftSettings settings, IStateMachine machine)
    {
        settings.Backups.CheckMachine(group, machine);
        if (settings.Shard is not null)
            (machine as RaftTableMachine)?.BecomeShard(settings.Shard);
        if (machine is IObjectMachine typed)
        {
            typed.Start(problem => system.Log.Warning("The state machine of group {0}: {1}", group, problem));
            if (settings.MaxStateBytes < DefaultMaxStateBytes.Value && !typed.HasSize && machine.StateBytes == 0)
                system.Log.Warning(
                    "raft.max-state-size has no effect on group {0}, because {1} does not report the size of its "
                    + "state. Override EstimatedBytes", group, machine.GetType().Name);
        }

        // An operator who has set a limit has accepted that size.
        if (settings.MaxStateBytes != DefaultMaxStateBytes.Value && machine is RaftTableMachine tables)
            tables.Engine.SupportedBytes = long.MaxValue;
        if (Driver.ImageCheck.SkipsRestoreOf(machine))
            system.Log.Info(
                "Group {0} does not check that {1} can restore its snapshots, before they replace the log. Override "
                + "CreateEmpty to turn the check on", group, machine.GetType().Name);
        return machine;
    }
}
