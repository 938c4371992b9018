using Raft.Actors.Consensus;

namespace Raft.Actors.Driver;

/// <summary>The one timer of a node, which serves all its deadlines.</summary>
internal sealed class NodeTimer(INodeState node, INodeEffects effects)
{
    /// <summary>The time for which it is set. Zero means at once.</summary>
    public TimeSpan DueAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>It has fired, or was cancelled.</summary>
    public void Forget() => DueAt = TimeSpan.MaxValue;

    /// <summary>Makes it fire no later than at a time.</summary>
    public void Set(TimeSpan at)
    {
        // A timer can be several milliseconds late, and a batch that is due should not wait for it.
        if (at > TimeSpan.Zero && at <= node.Now)
            at = TimeSpan.Zero;
        if (at >= DueAt && !MovesTo(at))
            return;
        DueAt = at;
        effects.WakeAt(at);
    }

    // Letting a timer fire too early is cheaper than moving it, except among many idle followers.
    private bool MovesTo(TimeSpan at) =>
        node.Role is Follower { Replica.LoadScaling.IsMany: true } && at == node.Role.Wake.At
        && at - DueAt > node.Settings.Consensus.ElectionTimeoutMin && DueAt > TimeSpan.Zero;
}
