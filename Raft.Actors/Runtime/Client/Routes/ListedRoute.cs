using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>Through the nodes of a list, one at a time.</summary>
internal class ListedRoute(
    IReadOnlyList<IActorRef> nodes, GatewaySetup setup, IActorContext actor, ITimerScheduler timers)
    : GatewayRoute(nodes.Count, setup, actor, timers)
{
    private readonly SharedMessages<IActorRef, ClientCall> _sent =
        new((node, calls) => HostWindows.Of(actor.System).Send(null, node, CallBatch.Of(calls), actor.Self));

    private readonly HashSet<Address> _answered = [];   // the leader answers directly, also if it is not in the list

    protected IReadOnlyList<IActorRef> Nodes { get; set; } = nodes;

    public override void AnsweredBy(IActorRef node) => _answered.Add(node.Path.Address);

    public override bool Receive(object message, TimeSpan now)
    {
        switch (message)
        {
            case SendShared: _sent.Send(); return true;
            case DisassociatedEvent gone: ConnectionLost(gone.RemoteAddress, now); return true;
            default: return false;
        }
    }

    public override void Send(int node, ClientCall call) => Send(Nodes[node], call);

    protected void Send(IActorRef to, ClientCall call)
    {
        if (to.IsRemote() && Transport.RefusalOf(call, Actor.Self, to) is { } tooLarge)
            Actor.Self.Tell(new ClientReturn(call.Call, tooLarge), Actor.Self);
        else if (!to.IsRemote())
            to.Tell(call, Actor.Self);
        else
        {
            // More requests may wait in the mailbox, before this message.
            if (_sent.IsEmpty)
                Actor.Self.Tell(SendShared.Instance);
            _sent.Add(to, call, call.PayloadBytes());
        }
    }

    private void ConnectionLost(Address address, TimeSpan now)
    {
        if (_answered.Remove(address))
            Calls.SuspectLeader(now);
        for (var node = 0; node < Nodes.Count; node++)
        {
            if (Nodes[node].Path.Address.Equals(address))
                Calls.ConnectionLost(node, now);
        }
    }
}
