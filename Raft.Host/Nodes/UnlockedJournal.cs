using Raft.Host.Configuration;

namespace Raft.Host.Nodes;

/// <summary>
/// Notices a running node whose lock files somebody has deleted. A new lock file would keep nobody out, but SQLite
/// holds a lock on the journal itself for as long as it is open in WAL mode.
/// </summary>
internal static class UnlockedJournal
{
    // The page that SQLite reserves for its locks: https://www.sqlite.org/fileformat2.html#the_lock_byte_page
    private const long LockPage = 1L << 30, LockPageBytes = 512;
    private const int WouldBlock = 11;

    // A node that starts nearby reads the journal for a moment.
    private static readonly TimeSpan LongestLook = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Call this before the process opens the journal or creates its lock file: closing any handle of a file releases
    /// the process's own locks on it. Windows does not delete an open file, and .NET has no such locks on macOS.
    /// </summary>
    /// <exception cref="UsageException">The lock file is missing, and another process has the journal open.</exception>
    public static void RefuseIfOpen(string folder)
    {
        var journal = Path.Combine(folder, "journal.db");
        if (File.Exists(journal + ".lock") || SpinWait.SpinUntil(() => !IsOpen(journal), LongestLook))
            return;
        throw new UsageException(
            $"{journal} is in use by another node or program, although its lock file is missing: stop that process")
        {
            CanPass = true,
        };
    }

    private static bool IsOpen(string journal)
    {
        if (!OperatingSystem.IsLinux() || !File.Exists(journal))
            return false;
        try
        {
            using var file = new FileStream(journal, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            file.Lock(LockPage, LockPageBytes);
            return false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure.HResult == WouldBlock;   // whoever opens the journal next reports any other failure
        }
    }
}
