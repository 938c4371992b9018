using System.Collections.Concurrent;
using Akka.Actor;

namespace Raft.Actors.Node;

/// <summary>
/// Passes a group's <see cref="LeadershipChanged"/> to the library's actors of that group. Through the event stream,
/// the actors of a thousand groups would each get the events of all of them.
/// </summary>
internal sealed class GroupEvents : IExtension
{
    private readonly ConcurrentDictionary<string, IActorRef[]> _subscribers = new(StringComparer.Ordinal);
    private readonly Lock _changing = new();

    public static GroupEvents Of(ActorSystem system) => Provider.Instance.Apply(system);

    public void Subscribe(string group, IActorRef actor)
    {
        lock (_changing)
            _subscribers[group] = [.. Without(group, actor), actor];
    }

    /// <summary>A subscriber must call this when it stops.</summary>
    public void Unsubscribe(string group, IActorRef actor)
    {
        lock (_changing)
        {
            if (Without(group, actor) is [_, ..] others)
                _subscribers[group] = others;
            else
                _subscribers.TryRemove(group, out _);
        }
    }

    public void Publish(LeadershipChanged changed)
    {
        foreach (var actor in _subscribers.GetValueOrDefault(changed.Group, []))
            actor.Tell(changed);
    }

    private IActorRef[] Without(string group, IActorRef actor) =>
        Array.FindAll(_subscribers.GetValueOrDefault(group, []), other => !other.Equals(actor));

    private sealed class Provider : ExtensionIdProvider<GroupEvents>
    {
        public static readonly Provider Instance = new();

        public override GroupEvents CreateExtension(ExtendedActorSystem system) => new();
    }
}
