using Akka.Actor;
using Akka.Event;
using Raft.Actors.Client;
using Raft.Actors.Timing;

namespace Raft.Actors.Hosting;

/// <summary>See <see cref="RaftShards.Router"/>.</summary>
internal sealed class ShardRouter(RaftShards shards) : UntypedActor
{
    private readonly LogThrottle _throttle = new(MachineClock.Of(Context.System));

    public static Props Props(RaftShards shards) => Akka.Actor.Props.Create(() => new ShardRouter(shards));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Status: Unhandled(message); break;     // two actors must not send failures to and fro
            case SubscribeToChanges or SubscribeToLeadership when shards.Groups[0].Placed is not null:
                Refuse(new InvalidOperationException(
                    $"a subscription would cover only the shards on this host. {Leadership.FollowTheLeader}"));
                break;
            case SubscribeToChanges or SubscribeToLeadership or UnsubscribeFromGroup: Broadcast(message); break;
            default: Route(message, TypedRequests.ContentOf(message)); break;
        }
    }

    private void Broadcast(object message)
    {
        foreach (var group in shards.Groups.Where(group => !group.Stopped.IsCompleted))
            group.Node.Forward(message);
    }

    private void Route(object message, object request)
    {
        try
        {
            var route = shards.ForRequest(request);
            if (route.Actor is { } actor)
                actor.Forward(message);
            else
                Refuse(new InvalidOperationException($"this process's node of {route.Group.Name} has stopped"));
        }
        catch (Exception broken)
        {
            Refuse(new ArgumentException($"keyOf has no key for a {request.GetType().Name}: {broken.Message}"));
        }
    }

    private void Refuse(Exception problem)
    {
        if (_throttle.Allows(problem.GetType()))
            new PlainLog(Context.GetLogger()).Warning(
                "A message from {0} is refused: {1}", Sender.Path, problem.Message);
        Sender.Tell(new Status.Failure(problem));
    }
}
