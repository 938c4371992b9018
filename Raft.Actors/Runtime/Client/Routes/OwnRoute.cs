using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>Through the node of this process, or on a <see cref="FailoverRoute"/> while that cannot serve.</summary>
internal sealed class OwnRoute(Func<OwnNode?> own, GatewaySetup setup, IActorContext actor, ITimerScheduler timers)
    : GatewayRoute(1, setup, actor, timers)
{
    private readonly FailoverRoute _failover = new(own, actor.Self, Transport.Of(actor.System));
    private NodeId? _reported;
    private bool _isLookDue;
    private bool _mayLeave;                     // whether an open request may go to another member

    public override void Start() => GroupEvents.Of(Actor.System).Subscribe(Setup.Group, Actor.Self);

    public override void Accept(ClientGateway.Submit submit, TimeSpan now)
    {
        _mayLeave |= submit.MayLeave;
        Look(now, isNeeded: true);
        if (_failover.Own?.EndOfRequests(submit.MayLeave) is { } reason)
            submit.Complete(PendingCall.NotSent(submit.Request, reason));
        else
            base.Accept(submit, now);
    }

    public override bool Receive(object message, TimeSpan now)
    {
        switch (message)
        {
            case LeadershipChanged changed:
                Look(now);
                Calls.LeaderChanged(changed.Leader is not null, now);
                break;
            case LookDue:
                _isLookDue = false;
                _mayLeave &= Calls.Count > 0;
                Look(now);
                break;
            case NodeStatus status: Continue(_failover.History, _failover.Heard(status), now); break;
            case DisassociatedEvent gone when _failover.ConnectionLost(gone.RemoteAddress):
                Calls.NodeChanged(now);
                break;
            case Terminated ended when ended.ActorRef.Equals(_failover.Own?.Actor): EndCallsOf(_failover.Own); break;
            default: return message is Terminated or DisassociatedEvent;
        }

        return true;
    }

    public override void Send(int node, ClientCall call)
    {
        // A request for which there is no refusal to try again after waits for a node, as if it were lost.
        if (_failover.Send(call, MayLeave(Calls[call.Call])) is not { } refusal || refusal is NoAnswer)
            return;
        Calls.NodeIsOut(Calls[call.Call], refusal);
        Actor.Self.Tell(new ClientReturn(call.Call, refusal), Actor.Self);
    }

    // The session that the calls open for themselves belongs to all of them.
    private static bool MayLeave(PendingCall call) => call.Waiter is not ClientGateway.Submit { MayLeave: false };

    /// <summary>Follows the node of this process, and goes on doing so while open requests depend on it.</summary>
    private void Look(TimeSpan now, bool isNeeded = false)
    {
        var (former, history) = (_failover.Own, _failover.History);
        var isRestarted = _failover.FollowRestart();
        if (isRestarted)
        {
            EndCallsOf(former);
            Actor.Watch(_failover.Own!.Actor);
            history = _failover.History;
        }

        Continue(history, _failover.Look(now, _mayLeave) || isRestarted, now);
        if (_isLookDue || !(isNeeded || Calls.Count > 0) || !(_mayLeave || _failover.IsUnproven))
            return;
        Timers.StartSingleTimer(nameof(LookDue), new LookDue(), FailoverRoute.Interval);
        _isLookDue = true;
    }

    /// <summary>Carries out a decision of the detour, which had <paramref name="history"/> before it.</summary>
    private void Continue(long history, bool hasChanged, TimeSpan now)
    {
        CheckHistory(history, _failover.History, call => call.Request is ClientCommand { Session: not 0 });
        if (hasChanged)
            Calls.NodeChanged(now);
        if (_failover.Member is { } member && member != _reported)
            Actor.GetLogger().Info(
                "This process's node of group {0} cannot serve, so its requests go to {1}", Setup.Group, member);
        _reported = _failover.Member;
    }

    /// <summary>Answers the requests that depend on a node that has stopped, and gives up the session.</summary>
    private void EndCallsOf(OwnNode? node)
    {
        var areOthers = node?.EndOfRequests(mayLeave: true) is null;
        var reason = node?.EndOfRequests(mayLeave: false);
        Calls.Close(reason ?? "", call => reason is not null && !(areOthers && MayLeave(call)));
    }

    private sealed record LookDue : INoSerializationVerificationNeeded;
}
