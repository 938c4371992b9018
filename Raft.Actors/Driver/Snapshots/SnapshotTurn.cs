using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// When a node takes its snapshots. A snapshot needs a processor and the disk for a while, so the voters take turns,
/// and a majority stays fast. Short intervals are the same on all nodes: there is no room for turns between them.
/// </summary>
/// <param name="Entries">The most entries between two snapshots.</param>
/// <param name="Phase">The remainder of the node's indexes when divided by that; null for any index.</param>
/// <param name="Bytes">The most bytes between two snapshots.</param>
internal readonly record struct SnapshotTurn(long Entries, long? Phase, long Bytes)
{
    private const long LeastEntries = 10_000, LeastBytes = 16 << 20;

    // Code can set an interval that never ends, and sums must not overflow.
    private const long MostEntries = 1L << 60;

    public static SnapshotTurn Of(NodeSettings settings, ClusterConfiguration members)
    {
        var (entries, bytes) = (Math.Min(settings.SnapshotEveryEntries, MostEntries), settings.SnapshotEveryBytes);
        var (rank, voters) = (members.Voters.IndexOf(settings.Node), members.Voters.Count);
        if (rank < 0 || voters == 1)
            return new(entries, null, bytes);
        // Nodes have no common count of bytes. With intervals of different lengths their snapshots seldom meet.
        return new(
            entries, entries < LeastEntries ? null : entries / voters * rank,
            bytes < LeastBytes ? bytes : bytes - (bytes / 3 / voters * rank));
    }

    /// <summary>The index of the next snapshot. A turn that comes right after the last one is left out.</summary>
    public long NextIndex(long last)
    {
        var wait = Phase is { } phase ? (((phase - last) % Entries) + Entries) % Entries : 0;
        return last + (wait > Entries / 10 ? wait : Entries);
    }
}
