using Akka.Actor;
using Akka.Event;
using Raft.Actors.Autopilot;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Security;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>Creates the actors of a node and of its client.</summary>
internal sealed class NodeLauncher(ExtendedActorSystem system)
{
    public void StartAutopilot(RaftGroup group, AutopilotSettings settings)
    {
        _ = group.Leadership;                   // starts to observe the node
        group.ShutdownTransferLimit = RaftGroupsExtension.StopLimit;
        var actor = AutopilotActor.Props(
            group.Name, group.Settings.Node, group.Node, group.Client,
            MemberHealth.LimitOf(group.Settings.Consensus), settings with { Shard = group.Link.Shard?.Index },
            reason => group.Autopilot = reason);
        system.ActorOf(actor);
    }

    /// <summary>Creates a client that prefers the latest node of a group, and otherwise uses other members.</summary>
    public RaftClient StartDetour(Func<RaftGroup> latest)
    {
        var first = latest();
        var setup = GatewayOf(first.Name, first.Settings, first.Node, MachineClock.Of(system)) with
        {
            Own = () => latest().Own,
        };
        return new RaftClient(system.ActorOf(ClientGateway.Props(setup)), setup.Ended.Task)
        {
            Time = first.Time,
            Own = setup.Own,
            Group = first.Name,
            Memory = first.Client.Memory,
        };
    }

    public RaftGroup Start(NodeSetup setup, RaftSettings settings, BackgroundWork work)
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
        setup = setup with { Link = link, Machine = link.Create, Background = work.Counting(setup.Background) };
        var guardian = system.ActorOf(RaftGuardian.Props(setup, stopped), name);
        var client = GatewayOf(setup.Group, setup.Settings, guardian, setup.Clock) with { NodeStopped = stopped.Task };
        var gateway = system.ActorOf(ClientGateway.Props(client));
        var own = new OwnNode(
            settings.Node, guardian,
            new RaftClient(gateway, client.Ended.Task) { Time = time, Link = link, Group = setup.Group, Memory = plan },
            setup.Peers);
        var group = new RaftGroup(system, setup.Group, settings, own, stopped.Task);
        link.Runner = (handlers, attempts) =>
            EffectRunner.Props(group.Name, settings.Node, group.Client, handlers, attempts, settings.HoldsEffects);
        link.Front = GroupActor.Props(group.Client, settings.AskTimeout, () => group.Leadership);
        return group;
    }

    private static GatewaySetup GatewayOf(
        string group, Driver.NodeSettings settings, IActorRef guardian, Func<TimeSpan> clock) => new()
        {
            Nodes = [guardian],
            Clock = clock,
            Overdue = settings.Consensus.ElectionTimeoutMax * 2,
            SessionIdleLimit = settings.SessionIdleLimit / 2,
            Local = (group, settings.Node),
        };

    // A method of its own, so that no other closure keeps the user's function, which can hold a state machine.
    private Func<IStateMachine> FactoryOf(string group, RaftSettings settings, Func<IStateMachine> create) =>
        () => Announce(group, settings, create());

    private IStateMachine Announce(string group, RaftSettings settings, IStateMachine machine)
    {
        if (machine is IObjectMachine typed)
        {
            typed.Start(problem => system.Log.Warning("The state machine of group {0}: {1}", group, problem));
            if (settings.MaxStateBytes < SettingsReader.Defaults().GetByteSize("raft.max-state-size")
                && !typed.HasSize && machine.StateBytes == 0)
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
