using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors;

/// <summary>
/// Sends a request to one node until it answers. Akka.Remote drops messages for a while after a failed connection, and
/// the members of a new cluster have often just started.
/// </summary>
internal sealed class NodeQuestion(Action<IActorRef> send, TimeSpan limit, TaskCompletionSource<ClientAnswer?> answered)
    : UntypedActor, IWithTimers
{
    private const int MostTries = 5;

    private int _tries;

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Returns the node's answer, or null after the time limit.</summary>
    public static Task<ClientAnswer?> Ask(RaftGroup group, KnownNode node, IClientRequest request, TimeSpan limit)
    {
        var answered = group.Time.NewSource<ClientAnswer?>();
        Action<IActorRef> send = sender => Send(group, node, request, sender);
        group.System.ActorOf(Props.Create(() => new NodeQuestion(send, limit, answered)));
        return answered.Task;
    }

    protected override void PreStart() => TryAgain();

    protected override void PostStop() => answered.TrySetResult(null);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClientAnswer answer: End(answer); break;
            case Silence when _tries < MostTries: TryAgain(); break;
            case Silence: End(null); break;
            default: break;                     // an answer without the cluster's secret counts as none
        }
    }

    private static void Send(RaftGroup group, KnownNode node, IClientRequest request, IActorRef sender)
    {
        var provider = ((ExtendedActorSystem)group.System).Provider;
        var here = provider.DefaultAddress;
        var path = RemotePeers.LocalPath(group.Name);
        if (node.Name == group.Settings.Node)
            group.Node.Tell(request, sender);
        else if (here.HasLocalScope)            // a test cluster has a network of its own
            group.Own.Peers.Send(node.Name!.Value, request, sender);
        else if (ActorPath.TryParse(RemotePeers.RootOf(node.Address, here) + path, out var at))
            provider.ResolveActorRef(at).Tell(request, sender);
    }

    private void TryAgain()
    {
        _tries++;
        send(Self);
        Timers.StartSingleTimer(nameof(Silence), Silence.Instance, limit / MostTries);
    }

    private void End(ClientAnswer? answer)
    {
        Context.Stop(Self);
        answered.TrySetResult(answer);
    }

    private sealed record Silence : INoSerializationVerificationNeeded
    {
        public static readonly Silence Instance = new();
    }
}
