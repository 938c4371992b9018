using Akka.Actor;
using Raft.Actors.Memory;
using Raft.Actors.Node;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>Creates each kind of client with its gateway.</summary>
internal static class ClientFactory
{
    /// <summary>The client of a group with a node in this process.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="first">The first such node, whose time limits the client keeps.</param>
    /// <param name="own">Returns the latest one.</param>
    public static RaftClient OfNode(ActorSystem system, NodeSetup first, Func<OwnNode?> own) => Start(
        system, first.Settings.Plan, new GatewaySetup
        {
            Group = first.Group,
            Own = own,
            Clock = first.Clock,
            Overdue = first.Settings.Consensus.ElectionTimeoutMax * 2,
            SessionIdleLimit = first.Settings.SessionIdleLimit / 2,
        });

    /// <summary>The client of a group in other processes.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="seeds">Returns the addresses at which nodes may run now.</param>
    public static RaftClient Remote(ActorSystem system, string group, Func<IReadOnlyList<Address>> seeds) =>
        Start(system, null, Defaults(system, group) with { Remote = new RemoteNodes(system, group, seeds) });

    /// <summary>A client that sends all requests to one node.</summary>
    public static RaftClient Through(ActorSystem system, string group, IActorRef node) =>
        Start(system, null, Defaults(system, group) with { Nodes = [node] });

    private static GatewaySetup Defaults(ActorSystem system, string group)
    {
        SystemDefaults.AddTo(system);
        Remoting.ConnectionCheck.Start(system);
        return new GatewaySetup
        {
            Group = group,
            Clock = MachineClock.Of(system),
            Overdue = TimeSpan.FromSeconds(2),
            SessionIdleLimit = TimeSpan.FromMinutes(10),
        };
    }

    private static RaftClient Start(ActorSystem system, MemoryPlan? memory, GatewaySetup setup) =>
        new(system.ActorOf(ClientGateway.Props(setup)), setup.Ended.Task)
        {
            Setup = setup,
            Own = setup.Own,
            Time = SystemTime.Of(system),
            Memory = memory ?? Transport.Of(system).Memory,
        };
}
