using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;

namespace Raft.Actors.Client;

/// <summary>
/// Sends the requests of one process to its node and receives the answers. <see cref="ClientCalls"/> makes the
/// decisions.
/// </summary>
internal sealed class ClientGateway : UntypedActor, IWithTimers, IClientEffects, IWaiter
{
    /// <summary>
    /// The number before a session's first command. Clients over HTTP can send a command with any session, but only
    /// with lower numbers. So they cannot take the number of a later command here.
    /// </summary>
    internal const long SequenceBase = CallerVersion.SequenceBase;

    private readonly GatewaySetup _setup;
    private readonly IActorRef _self = Context.Self;
    private readonly Transport _transport = Transport.Of(Context.System);
    private readonly ClientCalls _calls;
    private readonly Detour? _detour;
    private readonly SharedMessages<IActorRef, ClientCall> _sent;
    private readonly HashSet<Address> _readsBatches = [];       // the nodes that have shown that they can
    private readonly HashSet<Address> _answered = [];   // the leader answers directly, also if it is not in the setup
    private IReadOnlyList<IActorRef> _nodes;
    private Address? _asked;
    private bool _isLookDue;

    public ClientGateway(GatewaySetup setup)
    {
        (_setup, _detour) = (setup, setup.Own is null ? null : new Detour(setup.Own));
        _sent = new((node, calls) => node.Tell(CallBatch.Of(calls), Self));
        _nodes = setup.Remote?.Nodes ?? setup.Nodes;
        _calls = new ClientCalls(
            new ClientCallSettings
            {
                Nodes = _nodes.Count,
                Overdue = setup.Overdue,
                SessionIdleLimit = setup.SessionIdleLimit,
                ReportsLeaderChanges = setup.Local is not null,
                LastCall = setup.LastCall,
                SequenceBase = SequenceBase,
                FrameBytes = _transport.FrameBytes,
            },
            this,
            new IncomingAnswers(_transport.Incoming, (node, message) => ((IActorRef)node).Tell(message, _self)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The gateway's actor.</summary>
    public static Props Props(GatewaySetup setup) =>
        Akka.Actor.Props.Create(() => new ClientGateway(setup)).WithDispatcher(DirectDispatcher.Path);

    /// <summary>A request of the process, and the caller that waits for its answer.</summary>
    public sealed record Submit(
        IClientRequest Request, TimeSpan Timeout, TaskCompletionSource<ClientAnswer> Waiting,
        string? TraceParent = null, (int Number, int Count) Shard = default, long Rights = 0)
        : INoSerializationVerificationNeeded, IWaiter
    {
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
        Context.System.EventStream.Subscribe(Self, typeof(LeadershipChanged));
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(BytesMoving));
        if (_setup.NodeStopped is not null)
            Context.Watch(_setup.Nodes[0]);
        if (_setup.Remote is not null)
            AskForMembers(_setup.Clock());
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        var reason = _setup.NodeStopped switch
        {
            { Exception: { } failure } => $"this node has stopped: {failure.GetBaseException().Message}",
            { IsCompleted: true } => "this node has stopped",
            _ => _setup.Ended.Task.IsCompleted ? _setup.Ended.Task.Result : "the actor system has stopped",
        };
        _calls.Close(reason);
        _setup.Ended.TrySetResult(reason);
    }

    // Not PostStop: it would end the client, but the next instance of this actor continues.
    protected override void PreRestart(Exception reason, object? message)
    {
        var text = $"the client has failed: {reason.Message}";
        _calls.Close(text);
        (message as Submit)?.Abandon(text);
        _setup.LastCall = _calls.LastCall;
    }

    protected override void OnReceive(object message)
    {
        var now = _setup.Clock();
        switch (message)
        {
            case Submit submit:
                Look(now);
                submit.Number = _calls.Submit(submit.Request, submit, submit.Timeout, now, submit.TraceParent);
                break;
            case ClientReturn answer:
                RecordSender(answer.ReadsBatches);
                _calls.Receive(answer, Sender, now);
                break;
            case ReturnBatch batch:
                RecordSender(readsBatches: true);
                foreach (var answer in batch.Returns)
                    _calls.Receive(answer, Sender, now);
                break;
            case AnswerPart part: _calls.Receive(part, Sender, now); break;
            case SendShared: _sent.Send(); break;
            case Cancel cancel: _calls.Cancel(cancel.Submitted.Number); break;
            case LeadershipChanged changed when _setup.IsLocal(changed):
                _calls.LeaderChanged(changed.Leader is not null, now);
                break;
            case LeadershipChanged: break;
            case DisassociatedEvent gone: ConnectionLost(gone.RemoteAddress, now); break;
            case BytesMoving: _calls.LinkIsSlow(now); break;
            case Tick: _calls.Tick(now); break;
            case LookDue:
                _isLookDue = false;
                if (_calls.Count > 0)
                    Look(now);
                break;
            case NodeStatus status when _detour is not null:
                if (_detour.Heard(status))
                    _calls.NodeChanged(now);
                break;
            case MembersDue: AskForMembers(now); break;
            case MembersTold told: Follow(told); break;
            case Terminated: Context.Stop(Self); break;
            default: Unhandled(message); break;
        }
    }

    void IClientEffects.Send(int node, ClientCall call)
    {
        if (_detour is not null)
        {
            if (_detour.Send(call, Self, _transport) is { } refusal)
                Self.Tell(new ClientReturn(call.Call, refusal), Self);
            return;
        }

        var to = _setup.Remote?.Receiver(call.Request, _nodes[node], node) ?? _nodes[node];
        if (_setup.Remote is { } remote && call.Request is not GetStatus)
            call = call with { History = remote.History };
        if (to.IsRemote() && _transport.RefusalOf(call, Self, to) is { } tooLarge)
        {
            Self.Tell(new ClientReturn(call.Call, tooLarge), Self);
            return;
        }

        if (!to.IsRemote() || !_readsBatches.Contains(to.Path.Address))
        {
            to.Tell(call, Self);
            return;
        }

        // More requests may wait in the mailbox, before this message.
        if (_sent.IsEmpty)
            Self.Tell(SendShared.Instance);
        _sent.Add(to, call, call.PayloadBytes());
    }

    void IClientEffects.WakeAt(TimeSpan at)
    {
        var delay = at - _setup.Clock();
        Timers.StartSingleTimer(nameof(Tick), Tick.Instance, delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
    }

    private void Look(TimeSpan now)
    {
        if (_detour is null)
            return;
        if (_detour.Look(now, Self))
            _calls.NodeChanged(now);
        if (!_isLookDue)
            Timers.StartSingleTimer(nameof(LookDue), new LookDue(), Detour.Interval);
        _isLookDue = true;
    }

    private void ConnectionLost(Address address, TimeSpan now)
    {
        if (_detour?.ConnectionLost(address) == true)
            _calls.NodeChanged(now);
        if (_answered.Remove(address))
            _calls.SuspectLeader(now);
        _readsBatches.Remove(address);          // it may return with another version
        for (var node = 0; node < _nodes.Count; node++)
        {
            if (_nodes[node].Path.Address.Equals(address))
                _calls.ConnectionLost(node, now);
        }
    }

    private void AskForMembers(TimeSpan now)
    {
        _asked = _nodes[_calls.Node].Path.Address;
        _calls.Submit(RemoteNodes.AnyStatus, this, _setup.Overdue, now);
    }

    // As a message, because the calls are in the middle of their work.
    void IWaiter.Complete(ClientAnswer answer) => _self.Tell(new MembersTold(answer, Sender));

    /// <summary>Stays with a node that can serve, and otherwise goes on to the next one.</summary>
    private void Follow(MembersTold told)
    {
        var history = _setup.Remote!.History;
        var serves = _setup.Remote.Learn(told.Answer, told.By);
        if (history != 0 && history != _setup.Remote.History)
        {
            // In the new history another client can have a session with the same id.
            _calls.Close("the group was restored or recovered meanwhile");
            Context.GetLogger().Warning(
                "The group of {0} was restored or recovered, and the client follows it. Check for lost writes",
                told.By.Path);
        }

        var (present, nodes) = (_nodes[_calls.Node].Path.Address, _setup.Remote.Nodes.ToList());
        var place = nodes.FindIndex(node => node.Path.Address.Equals(present));
        var moves = place < 0 || (!serves && present.Equals(_asked));
        _nodes = nodes;
        _calls.UseNodes(nodes.Count, moves ? (place + 1) % nodes.Count : place);
        Timers.StartSingleTimer(nameof(MembersDue), new MembersDue(), _setup.Overdue);
    }

    /// <summary>Remembers the node that sent an answer, and whether it can read several calls in a message.</summary>
    private void RecordSender(bool readsBatches)
    {
        var address = Sender.Path.Address;
        _answered.Add(address);
        if (readsBatches)
            _readsBatches.Add(address);
    }

    private sealed record LookDue : INoSerializationVerificationNeeded;

    private sealed record MembersDue : INoSerializationVerificationNeeded;

    private sealed record MembersTold(ClientAnswer Answer, IActorRef By)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }
}
