namespace Raft.Actors.Driver;

/// <summary>What a node does if it differs from a majority of the voters: <c>raft.on-divergence</c>.</summary>
public enum DivergenceAction
{
    /// <summary>
    /// The node reports the difference, refuses reads and commands, and does not lead. It still votes and stores
    /// entries.
    /// </summary>
    Stop,

    /// <summary>The node reports the difference, and continues. This is for a repair in which it is right.</summary>
    Report,
}
