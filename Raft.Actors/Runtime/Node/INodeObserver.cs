using Raft.Actors.Driver;

namespace Raft.Actors.Node;

/// <summary>
/// Observes the turns of a node, for a dashboard or a trace. The node's thread calls it, so it must be fast and must
/// not throw.
/// </summary>
internal interface INodeObserver
{
    /// <summary>Whether somebody reads the pictures. If not, a turn only costs this check.</summary>
    bool IsWatched { get; }

    /// <summary>A turn has ended: its events are durable and its messages are sent.</summary>
    /// <param name="picture">The state of the node after the turn.</param>
    void TurnEnded(TurnRecord picture);
}
