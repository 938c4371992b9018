using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Actors.Remoting;
using Raft.Actors.Threads;

namespace Raft.Actors.Node;

/// <summary>
/// The parent of a node's actor. It starts the node, reports broken and slow connections to it, and logs why it
/// stopped. It does not restart a failed node, because the journal may be damaged.
/// </summary>
internal sealed class RaftGuardian : UntypedActor, IWithTimers
{
    /// <summary>The node's name below the guardian.</summary>
    public const string NodeName = "node";

    private const string Prefix = "raft-";

    private static readonly TimeSpan LastMarkLimit = TimeSpan.FromSeconds(2);

    private readonly NodeSetup _setup;
    private readonly TaskCompletionSource _stopped;
    private readonly PlainLog _log = new(Context.GetLogger());
    private IActorRef _node = ActorRefs.Nobody;
    private NodeServices? _services;
    private IActorRef? _front;
    private NodeFailed? _failure;

    public RaftGuardian(NodeSetup setup, TaskCompletionSource stopped)
    {
        _setup = setup;
        _stopped = stopped;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The guardian's name below <c>/user</c>.</summary>
    public static string NameOf(string group) => Prefix + group;

    /// <summary>The group of a node's actor in this system; null for any other actor.</summary>
    public static string? GroupOf(IActorRef actor) =>
        actor.Path is { Name: NodeName, Parent: { Parent.Name: "user" } guardian } && !actor.IsRemote()
        && guardian.Name.StartsWith(Prefix, StringComparison.Ordinal)
            ? guardian.Name[Prefix.Length..]
            : null;

    /// <summary>The guardian's actor.</summary>
    public static Props Props(NodeSetup setup, TaskCompletionSource stopped) =>
        Akka.Actor.Props.Create(() => new RaftGuardian(setup, stopped)).WithDispatcher(DirectDispatcher.Path);

    protected override void PreStart()
    {
        HostLoad.Of(Context.System).Join();
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(BytesMoving));
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        HostLoad.Of(Context.System).Leave();
        _stopped.TrySetResult();
        _setup.Link.HasStopped();
    }

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(Decide, loggingEnabled: false);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case NodeServices services: StartNode(_setup with { Services = _services = services }); break;
            case NodeFailed failed: _failure ??= failed; break;
            case Terminated ended when ended.ActorRef.Equals(_node): Report(); break;
            case Signal or Suspend or Resume or DiscardState: _node.Tell(message); break;
            case StopNode when _setup.Link.Started.IsCompletedSuccessfully:
                _node.Tell(message);
                Timers.StartSingleTimer(nameof(ReadyToStop), ReadyToStop.Instance, LastMarkLimit);
                break;
            case StopNode or ReadyToStop: Context.Stop(Self); break;
            case DisassociatedEvent gone: ReportPeerLost(gone.RemoteAddress); break;
            case BytesMoving slow when _setup.Peers.At(slow.Remote) is { } at: _node.Tell(new PeerActive(at)); break;
            case BytesMoving: break;
            case IClientRequest request when _services?.Around(request) is { } answer:
                answer.PipeTo(Sender, Self);
                break;
            case IClientRequest: _node.Forward(message); break;
            default: ToFront(message); break;
        }
    }

    private void StartNode(NodeSetup setup) => _node = Context.Watch(
        Context.ActorOf(RaftNode.Props(setup).WithDispatcher(NodeThreads.DispatcherOf(Context.System)), NodeName));

    /// <summary>Passes on a message of the application. Most groups never get one, and need no actor for it.</summary>
    private void ToFront(object message)
    {
        if (_services?.Front is { } front)
            (_front ??= Context.ActorOf(front, "front")).Forward(message);
        else
            Unhandled(message);
    }

    /// <summary>Restarts the actor to resume a suspended node. Any other exception of it stops the node.</summary>
    private Directive Decide(Exception failure)
    {
        if (Sender.Equals(_front))
        {
            _log.Error(failure, "Group {0} failed to handle a message of the application", _setup.Group);
            return Directive.Resume;
        }

        if (failure is RaftNode.ResumeException)
            return Directive.Restart;
        _failure ??= new NodeFailed(failure.GetBaseException().Message, failure);
        return Directive.Stop;
    }

    private void Report()
    {
        var failure = _failure ?? new NodeFailed("the node's actor was stopped from outside", null);
        if (_setup.Link is { IsDeleted: true, Shard: not null } && failure.Cause is null)
            _log.Info("Shard {0} does not run here, because this host's replica was deleted", _setup.Group);
        else
            _log.Error(failure.Cause, "Raft node {0} of group {1} stopped: {2}", _setup.Settings.Node, _setup.Group,
                failure.Reason);
        _stopped.TrySetException(new RaftNodeFailedException(failure.Reason, failure.Cause));
        Context.Stop(Self);
    }

    private void ReportPeerLost(Address address)
    {
        if (_setup.Peers.At(address) is { } peer)
            _node.Tell(new PeerLost(peer));
    }
}
