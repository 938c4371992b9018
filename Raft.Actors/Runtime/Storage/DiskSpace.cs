using Raft.Actors.Threads;

namespace Raft.Actors.Storage;

/// <summary>The free space beside a file. Another thread measures it, because a disk that hangs blocks that.</summary>
/// <param name="file">The file.</param>
internal sealed class DiskSpace(string file)
{
    private const long IntervalMs = 2000, Unknown = -1;

    // Writes could take all of a small rest during the usual interval.
    private const long LowIntervalMs = 100, LowBytes = 1 << 30;

    private long _bytes = Unknown;
    private long _dueAtMs;

    /// <summary>The last measurement, or null if there is none. An old one starts the next.</summary>
    public long? Bytes()
    {
        var dueAt = Volatile.Read(ref _dueAtMs);
        if (Environment.TickCount64 >= dueAt
            && Interlocked.CompareExchange(ref _dueAtMs, long.MaxValue, dueAt) == dueAt)
            WorkerThreads.Background.Run(() =>
            {
                var free = Beside(file);
                Volatile.Write(ref _bytes, free ?? Unknown);
                Volatile.Write(ref _dueAtMs, Environment.TickCount64 + (free < LowBytes ? LowIntervalMs : IntervalMs));
            });
        return Volatile.Read(ref _bytes) is not Unknown and var bytes ? bytes : null;
    }

    /// <summary>Measures now, and may block. Returns null if the file system does not tell.</summary>
    public static long? Beside(string file)
    {
        try
        {
            // A file system without a limit can report zero for both.
            var drive = new DriveInfo(Path.GetDirectoryName(Path.GetFullPath(file))!);
            return drive.TotalSize > 0 ? drive.AvailableFreeSpace : null;
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
