namespace Raft.Actors.Driver;

/// <summary>Where a node gets its state from, the best source first.</summary>
internal enum RecoverySource
{
    /// <summary>The latest snapshot.</summary>
    Latest,

    /// <summary>The second copy of its record.</summary>
    Copy,

    /// <summary>The snapshot before it, and the log between the two: <see cref="OlderSnapshot"/>.</summary>
    Older,

    /// <summary>A leader: <see cref="StateRepair"/>.</summary>
    Peer,

    /// <summary>None. The node stops, and keeps its files.</summary>
    Stop,
}

/// <summary>What a node cannot use.</summary>
internal enum Loss
{
    /// <summary>All is sound.</summary>
    None,

    /// <summary>The record of the latest snapshot.</summary>
    Record,

    /// <summary>The image of the latest snapshot, before the state machine has read it.</summary>
    Image,

    /// <summary>The state itself: it is damaged on the disk, or an operator has rejected it.</summary>
    State,
}

/// <summary>The order in which a node looks for what it has lost.</summary>
internal static class RecoveryOrder
{
    /// <summary>
    /// Returns the best available source for what was lost. A lost snapshot record can be replaced only by its second
    /// copy: no peer knows this node's term and vote, and the older snapshot does not show whether a leader has
    /// replaced the log since.
    /// </summary>
    /// <param name="loss">What the node cannot use.</param>
    /// <param name="isThere">Whether the node has a source. It can take long, so it is called only if needed.</param>
    public static RecoverySource Choose(Loss loss, Func<RecoverySource, bool> isThere) => loss switch
    {
        Loss.None => RecoverySource.Latest,
        Loss.Record when isThere(RecoverySource.Copy) => RecoverySource.Copy,
        Loss.Image when isThere(RecoverySource.Older) => RecoverySource.Older,
        Loss.Image or Loss.State when isThere(RecoverySource.Peer) => RecoverySource.Peer,
        _ => RecoverySource.Stop,
    };
}
