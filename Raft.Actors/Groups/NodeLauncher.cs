using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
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

    private readonly ConcurrentDictionary<string, (RaftClient Client, StrongBox<OwnNode> Latest)> _clients =
        new(StringComparer.Ordinal);

    public void StartAutopilot(RaftGroup group, AutopilotSettings settings)
    {
        _ = group.Leadership;                   // starts to observe the node
        group.ShutdownTransferLimit = RaftGroupsExtension.StopLimit;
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

    /// <summary>Starts a node. No two calls run at the same time.</summary>
    /// <param name="setup">Its dependencies.</param>
    /// <param name="settings">Its settings.</param>
    /// <param name="work">The work of the earlier nodes of its group.</param>
    /// <param name="neighbours">See <see cref="OwnNode.Neighbours"/>.</param>
    public RaftGroup Start(
        NodeSetup setup, RaftSettings settings, BackgroundWork work, IEnumerable<ClusterConfiguration> neighbours)
    {
        Keyring.Of(system).Adopt(settings.Secret);
        foreach (var warning in settings.Warnings)
            system.Log.Warning("{0}", warning);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var name = RaftGuardian.NameOf(setup.Group);
        // The name of a stopped node becomes free a moment after the node has stopped.
        SpinWait.SpinUntil(
            () => system.Provider.Guardian.GetSingleChild(name).IsNobody(), RaftGroupsExtension.StopLimit);
        var plan = MemoryPlans.Of(system).For(settings.MemoryBytes);
        setup = setup with { Settings = setup.Settings with { Plan = plan } };
        var time = SystemTime.Of(system);
        var link = new NodeLink(time)
        {
            Factory = FactoryOf(setup.Group, settings, setup.Machine),
            Work = work,
            Shard = setup.Settings.Shard,
        };
        link.Health.HasCaughtUp = _clients.ContainsKey(setup.Group);     // its process is not starting
        setup = setup with { Link = link, Machine = link.Create, Background = work.Counting(setup.Background) };
        var guardian = system.ActorOf(RaftGuardian.Props(setup, stopped), name);
        var own = new OwnNode(settings.Node, guardian, link, setup.Peers, stopped.Task) { Neighbours = neighbours };
        var client = ClientWith(own, setup);
        var group = new RaftGroup(system, setup.Group, settings, own, client, client.OnlyOf(own, plan));
        link.Runner = (handlers, attempts) =>
            EffectRunner.Props(group.Name, settings.Node, group.Local, handlers, attempts, settings.HoldsEffects);
        link.Front = GroupActor.Props(client, settings.AskTimeout, () => group.Leadership);
        link.Around = request => Reach.Group.Covers(request) && own is { CannotServe: true, HasOthers: true }
            ? Send(client, request, settings.AskTimeout)
            : null;
        return group;
    }

    private static async Task<ClientAnswer> Send(RaftClient client, IClientRequest request, TimeSpan timeout) =>
        request switch
        {
            ClientRead read => await client.Read(read, timeout).ConfigureAwait(false),
            ClientCommand command => await client.Execute(command, timeout).ConfigureAwait(false),
            _ => await client.OpenSession(timeout).ConfigureAwait(false),
        };

    /// <summary>The client of a group, which from now on prefers this node.</summary>
    private RaftClient ClientWith(OwnNode node, NodeSetup setup)
    {
        if (_clients.TryGetValue(setup.Group, out var known))
        {
            known.Latest.Value = node;
            return known.Client;
        }

        var latest = new StrongBox<OwnNode>(node);
        var client = ClientFactory.OfNode(system, setup, () => latest.Value);
        _clients[setup.Group] = (client, latest);
        return client;
    }

    // A method of its own, so that no other closure keeps the user's function, which can hold a state machine.
    private Func<IStateMachine> FactoryOf(string group, RaftSettings settings, Func<IStateMachine> create) =>
        () => Announce(group, settings, create());

    private IStateMachine Announce(string group, RaftSettings settings, IStateMachine machine)
    {
        if (machine is IObjectMachine typed)
        {
            typed.Start(problem => system.Log.Warning("The state machine of group {0}: {1}", group, problem));
            if (settings.MaxStateBytes < DefaultMaxStateBytes.Value && !typed.HasSize && machine.StateBytes == 0)
                system.Log.Warning(
                    "raft.max-state-size has no effect on group {0}, because {1} does not report the size of its "
                    + "state. Override EstimatedBytes", group, machine.GetType().Name);
        }

        if (settings.HoldsEffects && machine is RaftMachine)
            system.Log.Warning(
                "Group {0} runs no effects on {1}, because raft.hold-effects is on. They stay pending. Unless this is "
                + "a drill, remove the setting and restart the node", group, settings.Node);
        if (Driver.ImageCheck.SkipsRestoreOf(machine))
            system.Log.Info(
                "Group {0} does not check that {1} can restore its snapshots, before they replace the log. Override "
                + "CreateEmpty to turn the check on", group, machine.GetType().Name);
        return machine;
    }
}
