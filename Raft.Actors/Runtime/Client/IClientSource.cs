using System.ComponentModel;
using Akka.Actor;

namespace Raft.Actors.Client;

/// <summary>
/// What a <see cref="TypedClient{TCommand, TQuery, TAnswer}"/> needs from a group: its client and an actor system.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IClientSource
{
    /// <summary>The client of the group.</summary>
    RaftClient Client { get; }

    /// <summary>An actor system with the same serialization settings as the group's nodes.</summary>
    ActorSystem System { get; }
}
