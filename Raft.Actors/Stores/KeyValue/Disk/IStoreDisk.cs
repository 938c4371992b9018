using Raft.Actors.Storage.State;

namespace Raft.Actors.Store;

/// <summary>The state of a store on the disk, as it was at one commit.</summary>
internal interface IStoreView : IItems, IDisposable
{
    /// <summary>The state without the items and the history; null before the first commit.</summary>
    StoreHead? Head { get; }

    /// <summary>The replicated history, the oldest change first.</summary>
    IEnumerable<ItemChange> History { get; }

    /// <summary>Opens a view that later commits do not change.</summary>
    IStoreView OpenView();
}

/// <summary>
/// The state of a store on the disk. One thread reads the last commit while another one writes the next.
/// </summary>
internal interface IStoreDisk : IStoreView, IStateFile
{
    /// <summary>The sum of the hashes of all items, or null if the last commit has not stored it.</summary>
    ulong? ItemsHash => null;

    /// <summary>Writes items of a state that is not whole yet.</summary>
    /// <param name="items">The items.</param>
    void Load(IEnumerable<StoredItem> items);

    /// <summary>Writes changes atomically. They are durable when this method returns.</summary>
    void Commit(StoreChanges changes);

    /// <summary>Returns all unused space to the file system.</summary>
    void Shrink();

    /// <summary>That unused space. Any thread may ask.</summary>
    long UnusedBytes => 0;
}
