using Akka.Actor;

namespace Raft.Actors.Client;

/// <summary>
/// Passes the requests of a client to the present node of a group. Without a node it drops them, and the client sends
/// them again.
/// </summary>
internal sealed class NodeRelay(Func<IActorRef?> node) : UntypedActor
{
    public static Props Props(Func<IActorRef?> node) => Akka.Actor.Props.Create(() => new NodeRelay(node));

    protected override void OnReceive(object message) => node()?.Forward(message);
}
