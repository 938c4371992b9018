using Akka.Actor;
using Akka.Remote;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>
/// Sends the requests of one process to its node and receives the answers. <see cref="ClientCalls"/> makes the
/// decisions.
/// </summary>
internal sealed class ClientGateway : UntypedActor, IWithTimers, IClientEffects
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
    private readonly SharedMessages<int, ClientCall> _sent;
    private readonly bool[] _readsBatches;        // for each node: false until it shows that it can
    private readonly HashSet<Address> _answered = [];   // the leader answers directly, also if it is not in the setup

    public ClientGateway(GatewaySetup setup)
    {
        _setup = setup;
        _sent = new((node, calls) => _setup.Nodes[node].Tell(CallBatch.Of(calls), Self));
        _readsBatches = new bool[setup.Nodes.Count];
        _calls = new ClientCalls(
            new ClientCallSettings
            {
                Nodes = setup.Nodes.Count,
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
        string? TraceParent = null)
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
        if (_setup.NodeStopped is not null)
            Context.Watch(_setup.Nodes[0]);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        var reason = _setup.NodeStopped switch
        {
            { Exception: { } failure } => $"this node has stopped: {failure.GetBaseException().Message}",
            { IsCompleted: true } => "this node has stopped",
            _ => "the actor system has stopped",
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
            case Tick: _calls.Tick(now); break;
            case Terminated: Context.Stop(Self); break;
            default: Unhandled(message); break;
        }
    }

    void IClientEffects.Send(int node, ClientCall call)
    {
        if (_setup.Nodes[node].IsRemote() && _transport.RefusalOf(call, Self, _setup.Nodes[node]) is { } tooLarge)
        {
            Self.Tell(new ClientReturn(call.Call, tooLarge), Self);
            return;
        }

        if (!_setup.Nodes[node].IsRemote() || !_readsBatches[node])
        {
            _setup.Nodes[node].Tell(call, Self);
            return;
        }

        // More requests may wait in the mailbox, before this message.
        if (_sent.IsEmpty)
            Self.Tell(SendShared.Instance);
        _sent.Add(node, call, call.PayloadBytes());
    }

    void IClientEffects.WakeAt(TimeSpan at)
    {
        var delay = at - _setup.Clock();
        Timers.StartSingleTimer(nameof(Tick), Tick.Instance, delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
    }

    private void ConnectionLost(Address address, TimeSpan now)
    {
        if (_answered.Remove(address))
            _calls.SuspectLeader(now);
        for (var node = 0; node < _setup.Nodes.Count; node++)
        {
            if (!_setup.Nodes[node].Path.Address.Equals(address))
                continue;
            _readsBatches[node] = false;        // it may return with another version
            _calls.ConnectionLost(node, now);
        }
    }

    /// <summary>Remembers the node that sent an answer, and whether it can read several calls in a message.</summary>
    private void RecordSender(bool readsBatches)
    {
        var address = Sender.Path.Address;
        _answered.Add(address);
        for (var node = 0; readsBatches && node < _readsBatches.Length; node++)
            _readsBatches[node] |= _setup.Nodes[node].Path.Address.Equals(address);
    }

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }
}
