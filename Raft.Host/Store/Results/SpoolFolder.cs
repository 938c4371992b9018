using System.Net;
using Raft.Actors.Security;

namespace Raft.Host.Store;

/// <summary>The room on the disk for results that wait for their clients. The node's own files come first.</summary>
/// <param name="folder">The folder.</param>
/// <param name="mostBytes">The most bytes of all results.</param>
internal sealed class SpoolFolder(string folder, long mostBytes)
{
    private const long LeastFreeBytes = 64 << 20;

    /// <summary>The bytes of the files.</summary>
    public MemoryBudget Budget { get; } = new(mostBytes);

    /// <summary>A result is deleted if its client reads nothing of it for this time.</summary>
    public TimeSpan IdleTime { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Returns the free bytes of the disk.</summary>
    public Func<long> FreeBytes { get; init; } = () => new DriveInfo(folder).AvailableFreeSpace;

    /// <summary>Whether the results leave as much space as they use.</summary>
    public bool HasRoom => mostBytes > 0 && FreeBytes() > Math.Max(LeastFreeBytes, Budget.Used);

    /// <summary>Creates a file that ends with the process at the latest. Returns null if it cannot.</summary>
    public SpoolFile? Create(IPAddress? from)
    {
        var path = Path.Combine(folder, $"response-{Guid.NewGuid():n}.tmp");
        FileStream? file = null;
        try
        {
            if (!HasRoom)
                return null;
            file = OwnFile.Open(path, FileMode.CreateNew, FileShare.Delete);
            File.Delete(path);
            return new SpoolFile(this, file, Budget.For(from));
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or ArgumentException)
        {
            file?.Dispose();
            return null;
        }
    }
}
