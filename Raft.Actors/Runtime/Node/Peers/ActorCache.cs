using Akka.Actor;

namespace Raft.Actors.Node;

/// <summary>
/// Remembers local actors by a name, because resolving a path takes as long as reading a small message. An actor counts
/// only until it ends, since another one can then take its path.
/// </summary>
internal sealed class ActorCache
{
    private const int MostActors = 8192;

    // The references are weak, so that an actor that has ended keeps nothing in memory.
    private readonly Dictionary<string, WeakReference> _actors = [];

    public IActorRef? Find(string name) =>
        _actors.GetValueOrDefault(name)?.Target is ActorRefWithCell { Underlying: ActorCell { IsTerminated: false } } it
            ? it
            : null;

    /// <summary>Returns the actor.</summary>
    public IActorRef Add(string name, IActorRef actor)
    {
        if (_actors.Count == MostActors)
            _actors.Clear();
        if (actor is ActorRefWithCell)
            _actors[name] = new(actor);
        return actor;
    }
}
