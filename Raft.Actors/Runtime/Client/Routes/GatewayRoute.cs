using Akka.Actor;
using Akka.Event;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>The way from a gateway to its group. Only the gateway's actor calls it.</summary>
internal abstract class GatewayRoute : IClientEffects
{
    private readonly SharedMessages<IActorRef, ClientCall> _shared;
    private readonly CallerWaves? _waves;       // null in virtual time, where callers do not use the thread pool

    protected GatewayRoute(int nodes, GatewaySetup setup, IActorContext actor, ITimerScheduler timers)
    {
        (Setup, Actor, Timers, Transport) = (setup, actor, timers, Transport.Of(actor.System));
        var (self, system) = (actor.Self, actor.System);
        _shared = new((node, calls) =>
        {
            if (node.IsRemote())
                HostWindows.Of(system).Send(null, node, CallBatch.Of(calls), self);
            else
                node.Tell(CallBatch.Of(calls), self);
        });
        if (SystemTime.Of(system) is not ManualTime)
            _waves = new(
                mark => ThreadPool.UnsafeQueueUserWorkItem(one => self.Tell(one, self), mark, preferLocal: false),
                _shared.Send);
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

    /// <summary>A node has answered, and has shown whether it can read several calls in one message.</summary>
    public virtual void AnsweredBy(IActorRef node, bool readsBatches)
    {
    }

    /// <summary>Passes the answers of one message to their callers.</summary>
    public void Answer(ReturnBatch batch, IActorRef node, TimeSpan now)
    {
        AnsweredBy(node, readsBatches: true);
        if (_waves is null)
            AnswerAll();
        else
            _waves.Answer(batch.Returns.Count, AnswerAll);

        void AnswerAll()
        {
            foreach (var answer in batch.Returns)
                Calls.Receive(answer, node, now);
        }
    }

    /// <summary>Handles a message that concerns the route. Returns false for any other.</summary>
    public virtual bool Receive(object message, TimeSpan now)
    {
        switch (message)
        {
            case CallerWaves.Mark mark: _waves!.Passed(mark); return true;
            case SendShared: _shared.Send(); return true;
            default: return false;
        }
    }

    public abstract void Send(int node, ClientCall call);

    public void WakeAt(TimeSpan at)
    {
        var delay = at - Setup.Clock();
        Timers.StartSingleTimer(nameof(Tick), new Tick(), delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
    }

    /// <summary>Sends a call to a node that can read several in one message.</summary>
    protected void Share(IActorRef node, ClientCall call)
    {
        var isHeld = _waves is { HoldsCalls: true };
        if (!isHeld && !node.IsRemote())
        {
            node.Tell(call, Actor.Self);
            return;
        }

        // More requests may wait in the mailbox, before this message.
        if (!isHeld && _shared.IsEmpty)
            Actor.Self.Tell(SendShared.Instance);
        _shared.Add(node, call, call.PayloadBytes());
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
