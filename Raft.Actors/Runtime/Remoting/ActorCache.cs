using System.Collections.Concurrent;
using Akka.Actor;

namespace Raft.Actors.Remoting;

/// <summary>
/// Remembers actors by a name, because resolving a path takes as long as reading a small message. A local actor counts
/// only until it ends, since another one can then take its path. Any thread may use this class.
/// </summary>
internal sealed class ActorCache
{
    private const int MostActors = 8192;

    // The reference to a local actor is weak, so that one that has ended keeps nothing in memory.
    private readonly ConcurrentDictionary<string, (IActorRef? Remote, WeakReference? Local)> _actors = [];
    private int _added;

    public IActorRef? Find(ReadOnlySpan<char> name) =>
        !_actors.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var known) ? null
        : known.Local?.Target is ActorRefWithCell { Underlying: ActorCell { IsTerminated: false } } local ? local
        : known.Remote;

    /// <summary>Returns the actor.</summary>
    public IActorRef Add(string name, IActorRef actor)
    {
        if (actor is not (ActorRefWithCell or IActorRefScope { IsLocal: false }))
            return actor;
        if (Interlocked.Increment(ref _added) % MostActors == 0)
            _actors.Clear();
        _actors[name] = actor is ActorRefWithCell ? (null, new(actor)) : (actor, null);
        return actor;
    }
}
