namespace Raft.Actors.Driver;

/// <summary>
/// The disk space of a node with tables, by the size of their state. The checklist, the problem <c>disk-low</c> and
/// placement share it. Other kinds of group have been released without these rules, so only the last reserve,
/// <see cref="FreeForGrowth"/>, applies to them. The sizes are those of all nodes on a <see cref="SharedDisk"/>.
/// </summary>
internal static class DiskPlan
{
    /// <summary>A node's disk should have this many times its state.</summary>
    public const int Factor = Measured + Spare;

    /// <summary>The largest <see cref="FreeForGrowth"/>.</summary>
    public const long MostForGrowth = 1 << 30;

    /// <summary>
    /// The most that <c>./raft measure large-tables</c> shows, rounded up: the state's file, the archive, a whole
    /// image, and SQLite's log while that is written.
    /// </summary>
    private const int Measured = 4;

    /// <summary>For a second image while the first is still read, or the damaged file that a repair keeps.</summary>
    private const int Spare = 2;

    /// <summary>The most that rows take in SQLite, as a multiple of their size: a page may be half empty.</summary>
    private const int InFile = 2;

    private const long LeastReserve = 8 << 20, LeastChanges = 1 << 20;

    /// <summary>The free space that a node at rest needs for a backup, or to send or receive the state.</summary>
    public static long FreeAtRest(long stateBytes) => (Spare * stateBytes) + Reserve(stateBytes);

    /// <summary>The changes that wait in memory go into an image, SQLite's log and the file.</summary>
    public static long ForChanges(long changedBytes) => (1 + InFile + InFile) * changedBytes;

    /// <summary>The most that new rows add to the state's file.</summary>
    public static long ForRows(long bytes) => InFile * bytes;

    /// <summary>The free space below which builds and migrations pause. They go on until the next measurement.</summary>
    public static long FreeForWork(long stateBytes, long changedBytes) =>
        Reserve(stateBytes) + ForChanges(changedBytes) + (8 * LeastReserve);

    /// <summary>
    /// The free space below which a state must not grow, because deletions need the rest. It has no minimum, so that a
    /// small state goes on working on a small volume.
    /// </summary>
    public static long FreeForGrowth(long stateBytes) =>
        Math.Max(Math.Min(stateBytes / 2, 4 * LeastReserve), Math.Min(stateBytes / 16, MostForGrowth));

    /// <summary>Whether the changes in memory must be saved now, because more of them would take that space.</summary>
    public static bool ChangesFillDisk(long? freeBytes, long stateBytes, long changedBytes) =>
        freeBytes < FreeForGrowth(stateBytes) + ForChanges(changedBytes);

    /// <summary>Whether the changes of one of the nodes on a disk are worth a snapshot that only makes room.</summary>
    public static bool AreWorthSaving(long ownChangedBytes, int nodes) => ownChangedBytes > LeastChanges / nodes;

    /// <summary>Whether only the changes in memory hold up that work, so that a snapshot may let it go on.</summary>
    public static bool WorkAwaitsSnapshot(long? freeBytes, long stateBytes, long changedBytes) =>
        freeBytes < FreeForWork(stateBytes, changedBytes) && freeBytes >= FreeForWork(stateBytes, LeastChanges);

    /// <summary>Ends the writing of a whole image before it, or the log that its view keeps, fills the disk.</summary>
    /// <exception cref="IOException">There is no room for the rest.</exception>
    public static void CheckWriting(long? freeBytes, long stateBytes, long writtenBytes, bool takesWrites = true) =>
        Check(freeBytes, Math.Max(0, stateBytes - writtenBytes) + (takesWrites ? Reserve(stateBytes) : LeastReserve));

    /// <summary>Why a backup must not even begin with its snapshot, or null.</summary>
    public static IOException? RefusalOfBackup(long? freeBytes, long changedBytes) =>
        Refusal(freeBytes, ForChanges(changedBytes) + (2 * LeastReserve));

    /// <summary>Refuses a leader's image unless it fits, and also the file that replaces the node's own.</summary>
    /// <exception cref="IOException">There is no room for them.</exception>
    public static void CheckReceiving(long? freeBytes, long imageBytes, long receivedBytes, long ownBytes) => Check(
        freeBytes, imageBytes - receivedBytes + Math.Max(0, (imageBytes * InFile) - ownBytes) + LeastReserve);

    /// <summary>What writes need meanwhile. A snapshot of scattered rows can put that into SQLite's log.</summary>
    private static long Reserve(long stateBytes) => (2 * LeastReserve) + Math.Min(stateBytes, 1 << 30);

    private static void Check(long? freeBytes, long neededBytes)
    {
        if (Refusal(freeBytes, neededBytes) is { } full)
            throw full;
    }

    private static IOException? Refusal(long? freeBytes, long neededBytes) => freeBytes < neededBytes
        ? new(FormattableString.Invariant(
                $"the disk has {freeBytes >> 20} MiB free, and the rest of this work needs {neededBytes >> 20} MiB. ")
            + "Free some space, or enlarge the disk")
        : null;
}
