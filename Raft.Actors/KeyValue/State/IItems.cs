namespace Raft.Actors.Store;

/// <summary>Items in the order of their keys' bytes.</summary>
internal interface IItems
{
    /// <summary>Returns the item with a key, or null.</summary>
    StoredItem? Find(ReadOnlySpan<byte> key);

    /// <summary>Returns the items in order, from the given key on.</summary>
    IEnumerable<StoredItem> From(ReadOnlySpan<byte> key);

    /// <summary>Returns the items before a key, the last one first. An empty key is after all items.</summary>
    IEnumerable<StoredItem> Below(ReadOnlySpan<byte> key);

    /// <summary>Returns the items that have a lease, in any order.</summary>
    IEnumerable<StoredItem> WithLease(long lease);
}
