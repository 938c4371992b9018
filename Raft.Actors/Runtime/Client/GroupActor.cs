using Akka.Actor;
using Akka.Event;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Timing;

namespace Raft.Actors.Client;

/// <summary>
/// Handles the messages of an application to a group. It keeps Akka's order: a request begins when the one before it
/// from the same sender has its outcome. Requests of different senders run at the same time.
/// </summary>
internal sealed class GroupActor : UntypedActor, IWithUnboundedStash
{
    /// <summary>The most requests that wait or run.</summary>
    internal const int MaxPending = 16_384;

    private readonly Dictionary<IActorRef, Queue<Pending>> _bySender = [];
    private readonly PlainLog _log = new(Context.GetLogger());
    private readonly TimeProvider _time = SystemTime.Of(Context.System);
    private readonly LogThrottle _throttle = new(MachineClock.Of(Context.System));
    private readonly TimeSpan _timeout;
    private readonly RaftClient? _local;
    private readonly GroupSubscribers? _subscribers;
    private readonly bool _checksSenders = true;
    private TypedRequests? _requests;
    private int _commands, _queries;            // each have their own limit

    public GroupActor(TypedRequests requests, TimeSpan timeout, bool checksSenders) =>
        (_requests, _timeout, _checksSenders) = (requests, timeout, checksSenders);

    public GroupActor(RaftClient local, TimeSpan timeout, Func<Leadership> leadership)
    {
        (_local, _timeout) = (local, timeout);
        _subscribers = new GroupSubscribers(Context, local.Link!.Changes, leadership());
    }

    public IStash Stash { get; set; } = null!;

    /// <summary>The actor below the guardian of a node.</summary>
    public static Props Props(RaftClient local, TimeSpan timeout, Func<Leadership> leadership) =>
        Akka.Actor.Props.Create(() => new GroupActor(local, timeout, leadership));

    /// <summary>The proxy of a group. One that stands in for a node checks remote senders as the node does.</summary>
    public static Props Props(TypedRequests requests, TimeSpan timeout, bool checksSenders = false) =>
        Akka.Actor.Props.Create(() => new GroupActor(requests, timeout, checksSenders));

    protected override void PreStart()
    {
        if (_local is null)
            return;
        Become(AwaitingMachine);
        _local.Link!.Machine.PipeTo(Self, success: machine => new Created(machine as IObjectMachine));
    }

    protected override void PostStop()
    {
        const string reason = "the group's actor has stopped";
        foreach (var (sender, queue) in _bySender)
        {
            Reply(sender, _requests!.Abandoned(queue.Dequeue().Request, reason));
            foreach (var waiting in queue)
                Reply(sender, _requests.NotSent(waiting.Request, reason, isBusy: false));
        }

        _subscribers?.Stop();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Done done: Finish(done); break;
            case Status: Unhandled(message); break;     // two actors must not send failures to and fro
            case var _ when _checksSenders && Sender.IsRemote() && NeedsSecret:
                Refuse("the group has a raft.secret, and this message has no tag. Remote actors must use "
                    + "TypedClient.ProxyProps with RaftClient.Connect");
                break;
            case SubscribeToChanges or SubscribeToLeadership or UnsubscribeFromGroup when _subscribers is null:
                Refuse("a proxy has no subscriptions: subscribe in the process of a node");
                break;
            case SubscribeToChanges or SubscribeToLeadership when _local!.Link!.Location is not null:
                Refuse($"a subscription would end unnoticed when its shard moves. {Leadership.FollowTheLeader}");
                break;
            case var _ when _subscribers is not null && _subscribers.Handle(message, out var problem):
                if (problem is not null)
                    Refuse(problem);
                break;
            default: Accept(message); break;
        }
    }

    private static bool NeedsSecret => Keyring.Of(Context.System).Secret is { IsRequired: true };

    private void AwaitingMachine(object message)
    {
        if (message is not Created created)
        {
            Stash.Stash();
            return;
        }

        if (created.Machine is { } machine)
        {
            _requests = TypedRequests.Of(machine, Context.System)(_local!);
            _subscribers!.Use(machine);
        }

        Become(OnReceive);
        Stash.UnstashAll();
    }

    private void Accept(object message)
    {
        var problem = "the state machine of this group is no TypedMachine: send a ClientCommand or a ClientRead";
        if (_requests?.Wrap(message, out problem) is not { } request)
            Refuse(problem);
        else if (_checksSenders && Sender.IsRemote())
            Refuse("it comes from another process, and Akka's JSON silently drops or zeroes the properties that one of "
                + "two releases lacks. Send it through a local proxy from ProxyProps");
        else if (PendingLike(request) >= MaxPending)
            Reply(Sender, _requests.NotSent(request, $"{MaxPending} requests are waiting already", isBusy: true));
        else
        {
            if (!_bySender.TryGetValue(Sender, out var queue))
                _bySender[Sender] = queue = new();
            PendingLike(request)++;
            queue.Enqueue(new Pending(request, _time.GetTimestamp()));
            if (queue.Count == 1)
                Begin(Sender, queue.Peek());
        }
    }

    private ref int PendingLike(object request) => ref request is TypedQuery ? ref _queries : ref _commands;

    private void Begin(IActorRef sender, Pending next)
    {
        var left = _timeout - _time.GetElapsedTime(next.At);
        if (left > TimeSpan.Zero)
            _requests!.Send(next.Request, left).PipeTo(
                Self, success: response => new Done(sender, response),
                failure: broken => new Done(sender, new Status.Failure(broken.GetBaseException())));
        else
            Self.Tell(new Done(sender, _requests!.NotSent(
                next.Request, "it waited too long for earlier requests of its sender", isBusy: false)));
    }

    private void Finish(Done done)
    {
        if (!_bySender.TryGetValue(done.Sender, out var queue))
            return;                             // from before a restart of this actor
        PendingLike(queue.Dequeue().Request)--;
        Reply(done.Sender, done.Response);
        if (queue.TryPeek(out var next))
            Begin(done.Sender, next);
        else
            _bySender.Remove(done.Sender);
    }

    private void Refuse(string problem)
    {
        _log.Warning("A message from {0} is refused: {1}", Sender.Path, problem);
        Reply(Sender, new Status.Failure(new ArgumentException(problem)));
    }

    private void Reply(IActorRef sender, object response)
    {
        if (!sender.Equals(Context.System.DeadLetters))
            sender.Tell(response, _local is null ? Self : Context.Parent);
        else if (response is ICommandResponse { Content: ({ } command, not CommandAnswer.Committed and var outcome) })
        {
            Context.System.EventStream.Publish(new Dropped(command, $"{outcome}", sender, Self));
            if (_throttle.Allows(outcome.GetType()))
                _log.Warning(
                    "Command {0} without a sender has the outcome {1}. Each such one is published as Dropped. To get "
                    + "the outcome, use Ask or a client, or send it from an actor", command.GetType().Name, outcome);
        }
    }

    private sealed record Pending(object Request, long At);

    private sealed record Created(IObjectMachine? Machine) : INoSerializationVerificationNeeded;

    private sealed record Done(IActorRef Sender, object Response)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
