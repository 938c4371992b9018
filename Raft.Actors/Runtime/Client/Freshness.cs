using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>How fresh the answer to a read must be.</summary>
/// <param name="Consistency">The consistency of the answer.</param>
/// <param name="MaxStaleness">
/// For stale reads: the largest staleness of the data, or null for no limit.
/// <see cref="ClientRead.MaxStalenessMs"/> explains when the data can be older.
/// </param>
public readonly record struct Freshness(ReadConsistency Consistency, TimeSpan? MaxStaleness = null)
{
    /// <summary>The read of a query with this freshness.</summary>
    internal ClientRead Query(ReadOnlyMemory<byte> query) => new(query, Consistency)
    {
        MaxStalenessMs = MaxStaleness is { } most ? (int)Math.Ceiling(most.TotalMilliseconds) : 0,
    };
}
