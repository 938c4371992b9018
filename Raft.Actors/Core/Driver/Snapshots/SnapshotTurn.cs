using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Staggers the voters' snapshots. A snapshot occupies a CPU and the disk for a while, so the voters take theirs at
/// different indexes, and a majority always stays fast. Short intervals are not staggered, because the snapshots would
/// overlap anyway.
/// </summary>
/// <param name="Entries">The most entries between two snapshots.</param>
/// <param name="Phase">
/// The node takes snapshots where the index modulo the interval equals this; null for no fixed indexes.
/// </param>
/// <param name="Bytes">The most bytes between two snapshots.</param>
internal readonly record struct SnapshotTurn(long Entries, long? Phase, long Bytes)
{
    private const long LeastEntries = 10_000, LeastBytes = 16 << 20;

    // Caps the interval, so that sums cannot overflow if a program sets it to long.MaxValue.
    private const long MostEntries = 1L << 60;

    public static SnapshotTurn Of(NodeSettings settings, ClusterConfiguration members)
    {
        var (entries, bytes) = (Math.Min(settings.SnapshotEveryEntries, MostEntries), settings.SnapshotEveryBytes);
        var (rank, voters) = (members.Voters.IndexOf(settings.Node), members.Voters.Count);
        if (rank < 0 || voters == 1)
            return new(entries, null, bytes);
        // The byte interval cannot have a phase, because the nodes share no count of bytes. Instead each voter gets a
        // slightly different length, so that their snapshots rarely coincide.
        return new(
            entries, entries < LeastEntries ? null : entries / voters * rank,
            bytes < LeastBytes ? bytes : bytes - (bytes / 3 / voters * rank));
    }

    /// <summary>
    /// The index of the next snapshot. If the node's slot comes within a tenth of an interval after the last snapshot,
    /// it waits a whole interval instead.
    /// </summary>
    public long NextIndex(long last)
    {
        var wait = Phase is { } phase ? (((phase - last) % Entries) + Entries) % Entries : 0;
        return last + (wait > Entries / 10 ? wait : Entries);
    }
}
