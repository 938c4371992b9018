using Raft.Actors.Storage.State;

namespace Raft.Actors.Store.Disk;

/// <summary>The files of a store.</summary>
/// <param name="folder">The folder. It may not exist.</param>
/// <param name="memoryBytes">The memory for the state. A part of it is for pages of the file.</param>
internal sealed class StoreFolder(string folder, long memoryBytes) : StateFolder<IStoreDisk>(
    folder, "store-", path => SqliteStore.Open(path, memoryBytes / CacheShare))
{
    private const int CacheShare = 4;
}
