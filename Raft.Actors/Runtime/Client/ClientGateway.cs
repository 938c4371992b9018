using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;

namespace Raft.Actors.Client;

/// <summary>
/// Sends the requests of one process to its group and receives the answers. <see cref="ClientCalls"/> makes the
/// decisions. A process with a node has one gateway for the group, which outlives that node.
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
    private NodeId? _reported;
    private bool _isLookDue;
    private bool _mayLeave;                     // whether an open request may go to another member

    public ClientGateway(GatewaySetup setup)
    {
        (_setup, _detour) = (setup, setup.Own is null ? null : new Detour(setup.Own, _self, _transport));
        _sent = new((node, calls) => node.Tell(CallBatch.Of(calls), Self));
        _nodes = setup.Remote?.Nodes ?? setup.Nodes;
        _calls = new ClientCalls(
            new ClientCallSettings
            {
                Nodes = _detour is null ? _nodes.Count : 1,
                Overdue = setup.Overdue,
                SessionIdleLimit = setup.SessionIdleLimit,
                ReportsLeaderChanges = _detour is not null,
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
        if (_detour is not null)
            GroupEvents.Of(Context.System).Subscribe(_setup.Group, Self);
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(BytesMoving));
        if (_setup.Remote is not null)
            AskForMembers(_setup.Clock());
    }

    protected override void PostStop()
    {
        GroupEvents.Of(Context.System).Unsubscribe(_setup.Group, Self);
        Context.System.EventStream.Unsubscribe(Self);
        var reason = _setup.Ended.Task.IsCompleted
            ? _setup.Ended.Task.Result
            : _setup.Own?.Invoke()?.EndedBecause ?? "the actor system has stopped";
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
            case Submit submit: Accept(submit, now); break;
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
            case LeadershipChanged changed:
                Look(now);
                _calls.LeaderChanged(changed.Leader is not null, now);
                break;
            case DisassociatedEvent gone: ConnectionLost(gone.RemoteAddress, now); break;
            case BytesMoving: _calls.LinkIsSlow(now); break;
            case Tick: _calls.Tick(now); break;
            case LookDue:
                _isLookDue = false;
                _mayLeave &= _calls.Count > 0;
                Look(now);
                break;
            case NodeStatus status when _detour is not null: Heard(status, now); break;
            case MembersDue: AskForMembers(now); break;
            case MembersTold told: Follow(told); break;
            case Terminated ended when ended.ActorRef.Equals(_detour?.Own?.Actor): EndCallsOf(_detour!.Own); break;
            case Terminated: break;
            default: Unhandled(message); break;
        }
    }

    void IClientEffects.Send(int node, ClientCall call)
    {
        if (_detour is not null)
        {
            // A request for which there is no refusal to try again after waits for a node, as if it were lost.
            if (_detour.Send(call, MayLeave(_calls[call.Call])) is not { } refusal || refusal is NoAnswer)
                return;
            _calls.NodeIsOut(_calls[call.Call], refusal);
            Self.Tell(new ClientReturn(call.Call, refusal), Self);
            return;
        }

        var to = _setup.Remote?.Receiver(call.Request, _nodes[node], node) ?? _nodes[node];
        if (_setup.Remote is { } remote && call.Request is not GetStatus)
        {
            // An earlier try may have reached a leader that cannot reach this process.
            call = call with { History = remote.History, WantsRelay = _calls[call.Call].Unanswered > 1 };
        }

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

    // The session that the calls open for themselves belongs to all of them.
    private static bool MayLeave(PendingCall call) => call.Waiter is not Submit { MayLeave: false };

    private void Accept(Submit submit, TimeSpan now)
    {
        _mayLeave |= submit.MayLeave;
        Look(now, isNeeded: true);
        if (_setup.EndOf(_detour?.Own, submit.MayLeave) is { } reason)
            submit.Complete(PendingCall.NotSent(submit.Request, reason));
        else
            submit.Number = _calls.Submit(submit.Request, submit, submit.Timeout, now, submit.TraceParent);
    }

    /// <summary>Follows the node of this process, and goes on doing so while open requests depend on it.</summary>
    private void Look(TimeSpan now, bool isNeeded = false)
    {
        if (_detour is null)
            return;
        var (former, history) = (_detour.Own, _detour.History);
        var isRestarted = _detour.FollowRestart();
        if (isRestarted)
        {
            EndCallsOf(former);
            Context.Watch(_detour.Own!.Actor);
            history = _detour.History;
        }

        Continue(history, _detour.Look(now, _mayLeave) || isRestarted, now);
        if (_isLookDue || !(isNeeded || _calls.Count > 0) || !(_mayLeave || _detour.IsUnproven))
            return;
        Timers.StartSingleTimer(nameof(LookDue), new LookDue(), Detour.Interval);
        _isLookDue = true;
    }

    private void Heard(NodeStatus status, TimeSpan now)
    {
        var history = _detour!.History;
        Continue(history, _detour.Heard(status), now);
    }

    /// <summary>Carries out a decision of the detour.</summary>
    private void Continue(long history, bool hasChanged, TimeSpan now)
    {
        CheckHistory(history, _detour!.History);
        if (hasChanged)
            _calls.NodeChanged(now);
        if (_detour.Member is { } member && member != _reported)
            Context.GetLogger().Info(
                "This process's node of group {0} cannot serve, so its requests go to {1}", _setup.Group, member);
        _reported = _detour.Member;
    }

    /// <summary>In another history, another client can have a session with the same id.</summary>
    private void CheckHistory(long before, long history)
    {
        if (before == 0 || before == history)
            return;
        _calls.Close(
            "the group was restored or recovered meanwhile",
            call => _detour is null || call.Request is ClientCommand { Session: not 0 });
        Context.GetLogger().Warning(
            "The group {0} was restored or recovered, and the client follows it. Check for lost writes", _setup.Group);
    }

    /// <summary>Answers the requests that depend on a node that has stopped, and gives up the session.</summary>
    private void EndCallsOf(OwnNode? node)
    {
        var areOthers = _setup.EndOf(node, mayLeave: true) is null;
        var reason = _setup.EndOf(node, mayLeave: false);
        _calls.Close(reason ?? "", call => reason is not null && !(areOthers && MayLeave(call)));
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
        CheckHistory(history, _setup.Remote.History);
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
