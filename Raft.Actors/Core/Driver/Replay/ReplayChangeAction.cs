namespace Raft.Actors.Driver;

/// <summary>
/// What a node does if replaying its log gives other results than it had before: <c>raft.replay.on-change</c>.
/// </summary>
public enum ReplayChangeAction
{
    /// <summary>The node does not start. Its data stays as it is, so the previous release can continue.</summary>
    Stop,

    /// <summary>
    /// The node reports the problem <c>replay-differs</c>, and serves the changed state. This is the way out of a
    /// refused rollback.
    /// </summary>
    Report,
}

/// <summary>The cause with which a node stops for <see cref="ReplayChangeAction.Stop"/>.</summary>
internal sealed class ReplayRefusedException(Exception? cause)
    : Exception("This release does not reproduce the node's past", cause);
