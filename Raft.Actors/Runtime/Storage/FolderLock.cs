namespace Raft.Actors.Storage;

/// <summary>
/// The lock of a folder within this process. A thread of a stopped node can still write there when the next node
/// starts. <see cref="FileLock"/> keeps other processes out.
/// </summary>
internal sealed class FolderLock : IDisposable
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);
    private static readonly System.Collections.Concurrent.ConcurrentDictionary<string, FolderLock> Held = new();

    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _folder;

    private FolderLock(string folder) => _folder = Path.GetFullPath(folder);

    /// <summary>Takes the lock, or waits for it.</summary>
    /// <exception cref="IOException">The holder has not released it in time.</exception>
    /// <exception cref="OperationCanceledException">The wait was ended.</exception>
    public static FolderLock Take(string folder, CancellationToken stopped)
    {
        var own = new FolderLock(folder);
        while (Held.GetOrAdd(own._folder, own) is var holder && holder != own)
        {
            if (!holder._released.Task.Wait(LongestWait, stopped))
                throw new IOException(
                    $"an earlier node of this process still uses {folder}. Start the node later, or restart the "
                    + "process");
        }

        return own;
    }

    public void Dispose()
    {
        Held.TryRemove(KeyValuePair.Create(_folder, this));
        _released.TrySetResult();
    }
}
