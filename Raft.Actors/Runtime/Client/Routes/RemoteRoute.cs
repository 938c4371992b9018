using Akka.Actor;
using Akka.Event;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>Through the members of a group in other processes, whose list it keeps up to date.</summary>
internal sealed class RemoteRoute(RemoteNodes remote, GatewaySetup setup, IActorContext actor, ITimerScheduler timers)
    : ListedRoute(remote.Nodes, setup, actor, timers), IWaiter
{
    private Address? _asked;
    private bool _wasReferred;

    public override void Start() => AskForMembers(Setup.Clock());

    public override bool Receive(object message, TimeSpan now)
    {
        switch (message)
        {
            case MembersDue: AskForMembers(now); return true;
            case MembersTold told: Follow(told); return true;
            default: return base.Receive(message, now);
        }
    }

    public override void Send(int node, ClientCall call)
    {
        // An earlier try may have reached a leader that cannot reach this process.
        if (call.Request is not GetStatus)
            call = call with { History = remote.History, WantsRelay = Calls[call.Call].Unanswered > 1 };
        Send(remote.Receiver(call.Request, Nodes[node], node), call);
    }

    private void AskForMembers(TimeSpan now)
    {
        _asked = Nodes[Calls.Node].Path.Address;
        Calls.Submit(RemoteNodes.AnyStatus, this, Setup.Overdue, now);
    }

    // As a message, because the calls are in the middle of their work.
    void IWaiter.Complete(ClientAnswer answer) => Actor.Self.Tell(new MembersTold(answer, Actor.Sender));

    /// <summary>Stays with a node that can serve, and otherwise goes on to the next one.</summary>
    private void Follow(MembersTold told)
    {
        var history = remote.History;
        var serves = remote.Learn(told.Answer, told.By);
        CheckHistory(history, remote.History, _ => true);
        var (present, nodes) = (Nodes[Calls.Node].Path.Address, remote.Nodes.ToList());
        var place = nodes.FindIndex(node => node.Path.Address.Equals(present));
        var moves = place < 0 || (!serves && present.Equals(_asked));
        // A host of a placed set names the members, which are then the first nodes.
        var (isReferred, wasReferred) = (told.Answer is NodeStatus { Referral: not null }, _wasReferred);
        (Nodes, _wasReferred) = (nodes, isReferred);
        Calls.UseNodes(nodes.Count, isReferred ? 0 : moves ? (place + 1) % nodes.Count : place);
        if (isReferred && !wasReferred)
        {
            Calls.NodeChanged(Setup.Clock());
            AskForMembers(Setup.Clock());
        }
        else
            Timers.StartSingleTimer(nameof(MembersDue), new MembersDue(), Setup.Overdue);
    }

    private sealed record MembersDue : INoSerializationVerificationNeeded;

    private sealed record MembersTold(ClientAnswer Answer, IActorRef By)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
