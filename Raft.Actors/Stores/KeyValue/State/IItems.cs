namespace Raft.Actors.Store;

/// <summary>Items in the order of their keys' bytes.</summary>
internal interface IItems
{
    /// <summary>Returns the item with a key, or null.</summary>
    StoredItem? Find(ReadOnlySpan<byte> key);

    /// <summary>Returns the items in order, from the given key on.</summary>
    IEnumerable<StoredItem> From(ReadOnlySpan<byte> key);

    /// <summary>
    /// Returns the items of a range, and touches no others. Large ones can be <see cref="StoredItem.Unloaded"/>.
    /// </summary>
    IEnumerable<StoredItem> Peek(KeyRange keys, bool isBackwards);

    /// <summary>Returns the items that have a lease, in any order. Large ones can be unloaded.</summary>
    IEnumerable<StoredItem> WithLease(long lease);
}
