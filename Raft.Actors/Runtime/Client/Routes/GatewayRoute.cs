using Akka.Actor;
using Akka.Event;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>The way from a gateway to its group. Only the gateway's actor calls it.</summary>
internal abstract class GatewayRoute : IClientEffects
{
    protected GatewayRoute(int nodes, GatewaySetup setup, IActorContext actor, ITimerScheduler timers)
    {
        (Setup, Actor, Timers, Transport) = (setup, actor, timers, Transport.Of(actor.System));
        var self = actor.Self;
        Calls = new ClientCalls(
            new ClientCallSettings
            {
                Nodes = nodes,
                Overdue = setup.Overdue,
                SessionIdleLimit = setup.SessionIdleLimit,
                ReportsLeaderChanges = setup.Own is not null,
                LastCall = setup.LastCall,
                SequenceBase = CallerVersion.SequenceBase,
                FrameBytes = Transport.FrameBytes,
            },
            this,
            new IncomingAnswers(Transport.Incoming, (node, message) => ((IActorRef)node).Tell(message, self)));
    }

    public ClientCalls Calls { get; }

    protected GatewaySetup Setup { get; }

    protected IActorContext Actor { get; }

    protected ITimerScheduler Timers { get; }

    protected Transport Transport { get; }

    public virtual void Start()
    {
    }

    public virtual void Accept(ClientGateway.Submit submit, TimeSpan now) =>
        submit.Number = Calls.Submit(submit.Request, submit, submit.Timeout, now, submit.TraceParent);

    /// <summary>A node has answered.</summary>
    public virtual void AnsweredBy(IActorRef node)
    {
    }

    /// <summary>Handles a message that concerns the route. Returns false for any other.</summary>
    public abstract bool Receive(object message, TimeSpan now);

    public abstract void Send(int node, ClientCall call);

    public void WakeAt(TimeSpan at)
    {
        var delay = at - Setup.Clock();
        Timers.StartSingleTimer(nameof(Tick), new Tick(), delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
    }

    /// <summary>In another history, another client can have a session with the same id. So some calls end.</summary>
    protected void CheckHistory(long before, long history, Func<PendingCall, bool> ends)
    {
        if (before == 0 || before == history)
            return;
        Calls.Close("the group was restored or recovered meanwhile", ends);
        Actor.GetLogger().Warning(
            "The group {0} was restored or recovered, and the client follows it. Check for lost writes", Setup.Group);
    }

    public sealed record Tick;
}
