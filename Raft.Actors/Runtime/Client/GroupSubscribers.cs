using Akka.Actor;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>The subscribers of a <see cref="GroupActor"/>: to the node's role and to its applied commands.</summary>
internal sealed class GroupSubscribers
{
    private readonly IActorContext _actor;
    private readonly ChangeFeed _feed;
    private readonly string _group;
    private readonly HashSet<IActorRef> _ofLeadership = [];
    private readonly HashSet<IActorRef> _ofChanges = [];
    private readonly Dictionary<IActorRef, SubscriberBacklog> _backlogs = [];
    private Func<ChangeFeed.Change, (object? Command, object? Answer)> _read =
        change => (change.Command.ToArray(), change.Answer.Result.ToArray());

    private LeadershipChanged? _role;
    private bool _awaitsRoom;

    public GroupSubscribers(IActorContext actor, ChangeFeed feed, Leadership leadership)
    {
        (_actor, _feed, _group) = (actor, feed, leadership.Group);
        leadership.Follow(actor.Self);
    }

    /// <summary>The state machine is typed, so subscribers get objects instead of bytes.</summary>
    public void Use(IObjectMachine machine) => _read = change => machine.Read(change.Command, change.Answer.Result);

    /// <summary>Handles a message if it concerns subscriptions.</summary>
    /// <param name="message">The message.</param>
    /// <param name="problem">The reason if a subscription is refused.</param>
    public bool Handle(object message, out string? problem)
    {
        problem = null;
        switch (message)
        {
            case SubscribeToLeadership one: problem = Add(_ofLeadership, one.Subscriber, _role); break;
            case SubscribeToChanges one: problem = Add(_ofChanges, one.Subscriber, Missed); break;
            case UnsubscribeFromGroup one: Remove(one.Subscriber); break;
            case Terminated ended: Remove(ended.ActorRef); break;
            case LeadershipChanged changed: Publish(changed); break;
            case ChangeFeed.Change change: Publish(change); break;
            case CheckRoom: EndGaps(); break;
            case ChangeFeed.Gap:
                _feed.TakenGap();
                Tell(_ofChanges, Missed);
                break;
            default: return false;
        }

        return true;
    }

    /// <summary>The node has stopped.</summary>
    public void Stop()
    {
        _feed.Reader = null;
        if (_role is not null)
            Publish(_role with { Role = NodeRole.Follower, Leader = null });
    }

    private ChangesMissed Missed => new(_group);

    private string? Add(HashSet<IActorRef> all, IActorRef? subscriber, object? first)
    {
        // Akka.Remote loses messages without a word, and a death watch can quarantine the other system.
        if (subscriber is null || subscriber.IsRemote())
            return "a subscriber must be an actor in the process of the node";
        all.Add(_actor.Watch(subscriber));
        _feed.Reader = _ofChanges.Count > 0 ? _actor.Self : null;
        if (first is not null)
            subscriber.Tell(first, _actor.Parent);
        return null;
    }

    private void Remove(IActorRef subscriber)
    {
        _backlogs.Remove(subscriber);
        if (_ofLeadership.Remove(subscriber) | _ofChanges.Remove(subscriber))
            _actor.Unwatch(subscriber);
        _feed.Reader = _ofChanges.Count > 0 ? _actor.Self : null;
    }

    private void Publish(LeadershipChanged changed)
    {
        if (changed == _role)
            return;
        _role = changed;
        Tell(_ofLeadership, changed);
    }

    private void Publish(ChangeFeed.Change change)
    {
        _feed.Taken(change);
        object message = _read(change) is ({ } command, { } answer)
            ? new CommandApplied(_group, change.Answer.Index, command, answer)
            : Missed;
        foreach (var subscriber in _ofChanges)
        {
            if (!_backlogs.TryGetValue(subscriber, out var backlog))
                _backlogs[subscriber] = backlog = new(subscriber);
            if (backlog.Admits(change.Bytes))
                subscriber.Tell(message, _actor.Parent);
            else if (!_awaitsRoom)
                AwaitRoom();
        }
    }

    // A mailbox does not tell when it has room again.
    private void AwaitRoom()
    {
        _awaitsRoom = true;
        _actor.System.Scheduler.ScheduleTellOnce(100, _actor.Self, new CheckRoom(), ActorRefs.NoSender);
    }

    private void EndGaps()
    {
        _awaitsRoom = false;
        foreach (var (subscriber, backlog) in _backlogs)
        {
            if (backlog.EndsGap())
                subscriber.Tell(Missed, _actor.Parent);
            else if (backlog.HasGap && !_awaitsRoom)
                AwaitRoom();
        }
    }

    private void Tell(HashSet<IActorRef> all, object message)
    {
        foreach (var subscriber in all)
            subscriber.Tell(message, _actor.Parent);
    }

    private sealed record CheckRoom : INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression;
}
