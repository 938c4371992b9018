using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;

namespace Raft.Actors.Client;

/// <summary>
/// Sends the requests of one process to its group and receives the answers. <see cref="ClientCalls"/> makes the
/// decisions, and a <see cref="GatewayRoute"/> finds the node. A process with a node has one gateway for the group,
/// which outlives that node.
/// </summary>
internal sealed class ClientGateway(GatewaySetup setup) : UntypedActor, IWithTimers
{
    public ITimerScheduler Timers { get; set; } = null!;

    private GatewayRoute Route => field ??= setup switch
    {
        { Own: { } own } => new OwnRoute(own, setup, Context, Timers),
        { Remote: { } remote } => new RemoteRoute(remote, setup, Context, Timers),
        _ => new ListedRoute(setup.Nodes, setup, Context, Timers),
    };

    /// <summary>The gateway's actor.</summary>
    public static Props Props(GatewaySetup setup) =>
        Akka.Actor.Props.Create(() => new ClientGateway(setup)).WithDispatcher(DirectDispatcher.Path);

    /// <summary>A request of the process, and the caller that waits for its answer.</summary>
    public sealed record Submit(
        IClientRequest Request, TimeSpan Timeout, TaskCompletionSource<ClientAnswer> Waiting,
        string? TraceParent = null, (int Number, int Count) Shard = default, long Rights = 0)
        : INoSerializationVerificationNeeded, IWaiter
    {
        /// <summary>Whether another member may get it while the node of this process cannot serve.</summary>
        public bool MayLeave { get; init; }

        /// <summary>Its number in <see cref="ClientCalls"/>. Only the gateway uses it.</summary>
        public long Number { get; set; }

        public void Complete(ClientAnswer answer)
        {
            if (!Waiting.TrySetResult(answer))
                BackupTaken.Release(answer);
        }

        /// <summary>Completes the request because the gateway has stopped or failed.</summary>
        public void Abandon(string reason = "the client has stopped") =>
            Complete(PendingCall.OutcomeUnknown(Request, reason));
    }

    /// <summary>The caller no longer waits for the answer to a request.</summary>
    public sealed record Cancel(Submit Submitted) : INoSerializationVerificationNeeded;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(BytesMoving));
        Route.Start();
    }

    protected override void PostStop()
    {
        GroupEvents.Of(Context.System).Unsubscribe(setup.Group, Self);
        Context.System.EventStream.Unsubscribe(Self);
        var reason = setup.Ended.Task.IsCompleted
            ? setup.Ended.Task.Result
            : setup.Own?.Invoke()?.EndedBecause ?? "the actor system has stopped";
        Route.Calls.Close(reason);
        setup.Ended.TrySetResult(reason);
    }

    // Not PostStop: it would end the client, but the next instance of this actor continues.
    protected override void PreRestart(Exception reason, object? message)
    {
        var text = $"the client has failed: {reason.Message}";
        Route.Calls.Close(text);
        (message as Submit)?.Abandon(text);
        setup.LastCall = Route.Calls.LastCall;
    }

    protected override void OnReceive(object message)
    {
        var now = setup.Clock();
        switch (message)
        {
            case Submit submit: Route.Accept(submit, now); break;
            case ClientReturn answer:
                Route.AnsweredBy(Sender);
                Route.Calls.Receive(answer, Sender, now);
                break;
            case ReturnBatch batch:
                Route.AnsweredBy(Sender);
                foreach (var answer in batch.Returns)
                    Route.Calls.Receive(answer, Sender, now);
                break;
            case AnswerPart part: Route.Calls.Receive(part, Sender, now); break;
            case Cancel cancel: Route.Calls.Cancel(cancel.Submitted.Number); break;
            case BytesMoving: Route.Calls.Pace.LinkIsSlow(now); break;
            case GatewayRoute.Tick: Route.Calls.Tick(now); break;
            default:
                if (!Route.Receive(message, now))
                    Unhandled(message);
                break;
        }
    }
}
