using Akka.Actor;
using Akka.Event;
using Raft.Actors.Metrics;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>Reads the dead letters of an actor system, once for all its groups.</summary>
internal sealed class LostMessages : UntypedActor
{
    /// <summary>Starts the actor of a system.</summary>
    public static void Watch(ExtendedActorSystem system) => system.EventStream.Subscribe(
        system.SystemActorOf(
            Props.Create(() => new LostMessages()).WithDispatcher(DirectDispatcher.Path), "raft-lost-messages"),
        typeof(DeadLetter));

    /// <summary>
    /// Passes a message of another machine from a stopped node to the next node of its group. Akka.Remote remembers the
    /// actor of each path, also after it has stopped. <see cref="GroupDispatcher"/> calls this before the message
    /// becomes a dead letter.
    /// </summary>
    /// <returns>Whether there is such a node.</returns>
    public static bool Redirect(ActorSystem system, IActorRef stopped, object message, IActorRef? sender)
    {
        if (message is not (PeerEnvelope or IClientRequest) || sender?.IsRemote() != true
            || RaftGuardian.GroupOf(stopped) is not { } group)
            return false;
        var next = ((ExtendedActorSystem)system).Guardian.GetChild([RaftGuardian.NameOf(group), RaftGuardian.NodeName]);
        if (next.IsNobody() || next.Equals(stopped))
            return false;
        next.Tell(message, sender);
        return true;
    }

    protected override void OnReceive(object message)
    {
        if (message is not DeadLetter letter)
            Unhandled(message);
        else if (letter is { Message: PeerEnvelope sent, Sender: { } node } && RaftGuardian.GroupOf(node) is { } group)
            NodeMetrics.Dropped(group, sent.From);
        else
            Redirect(Context.System, letter.Recipient, letter.Message, letter.Sender);
    }
}
