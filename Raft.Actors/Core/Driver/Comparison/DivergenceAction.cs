namespace Raft.Actors.Driver;

/// <summary>What a node does if it differs from a majority of the voters: <c>raft.on-divergence</c>.</summary>
public enum DivergenceAction
{
    /// <summary><see cref="Stop"/> for the key-value store and the collections, else <see cref="Report"/>.</summary>
    Auto,

    /// <summary>The node reports the difference, and continues.</summary>
    Report,

    /// <summary>
    /// The node reports the difference, refuses reads and commands, and does not lead. It still votes and stores
    /// entries.
    /// </summary>
    Stop,
}
