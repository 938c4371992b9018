using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// The services that a <see cref="NodeDriver"/> offers to its helper classes. All callbacks run on the node's thread,
/// between two turns.
/// </summary>
internal interface INodeThread
{
    /// <summary>Runs long work on another thread. Its result waits in the queue like all other input.</summary>
    /// <param name="work">The work. It must not use the node.</param>
    /// <param name="next">Gets the exception or null. Returns a signal for the role, or null.</param>
    void Background(Action work, Func<Exception?, Signal?> next);

    /// <summary>
    /// Wraps a continuation as the completion callback of an effect. The continuation waits in the input queue, like
    /// all other input.
    /// </summary>
    Action<Exception?> Then(Func<Exception?, Signal?> next);

    /// <summary>Sets the node's only timer to the next time at which something is due.</summary>
    void Arm();

    /// <summary>Sends a message outside of a turn.</summary>
    void Send(NodeId to, PeerMessage message);

    /// <inheritdoc cref="TurnObserver.Progresses"/>
    void LogProgress(string text);

    /// <summary>Logs a problem with which the node continues.</summary>
    void Warn(string problem, Exception? cause);

    /// <summary>Logs damage that the node has found, or a step of its repair.</summary>
    void WarnOfRepair(string problem, Exception? cause) => Warn(problem, cause);

    /// <summary>
    /// Gives up the state between two turns, and gets it again from a leader. The only voter stops instead.
    /// </summary>
    /// <param name="reason">The reason, as a clause for the log.</param>
    /// <param name="isReset">Whether its files are sound, and only their content is unwanted.</param>
    void DiscardState(string reason, bool isReset = false);

    /// <summary>Begins a repair if a damaged file caused the failure. Returns false if it had another cause.</summary>
    bool Repairs(Exception failure);

    /// <summary>Stops the node. See <see cref="INodeEffects.Stop"/>.</summary>
    void Stop(string reason, Exception? cause);

    /// <summary>Stops the node, because nothing can repair its damaged data.</summary>
    void StopForDamage(string reason);

    /// <summary>Stops the node. See <see cref="INodeEffects.StopForStorage"/>.</summary>
    void StopForStorage(string reason);
}
