namespace Raft.Actors.Store;

/// <summary>The captured state of a store.</summary>
/// <param name="Items">The present items.</param>
/// <param name="Count">Their number.</param>
/// <param name="Index">
/// The position of the last change. Without a history it can also be that of the snapshot from which the store was
/// restored.
/// </param>
/// <param name="History">The replicated history, or null.</param>
internal sealed record StoreCapture(IItems Items, long Count, long Index, StoreHistory? History) : IDisposable
{
    /// <summary>The items in the order of lists and images: see <see cref="VersionedStore.Listed"/>.</summary>
    public IEnumerable<StoredItem> Listed => History is null ? TextOrder.From(Items, []) : Items.From([]);

    public void Dispose() => (Items as IDisposable)?.Dispose();
}

/// <summary>The replicated history of a store.</summary>
/// <param name="Compacted">The first revision that can be read.</param>
/// <param name="Leases">The leases.</param>
/// <param name="Count">The number of changes.</param>
/// <param name="Changes">The changes from that revision on, the oldest first.</param>
/// <param name="Marks">What it remembers of earlier changes, or null.</param>
internal sealed record StoreHistory(
    long Compacted, LeaseImage Leases, int Count, IEnumerable<ItemChange> Changes, HistoryMarks? Marks = null);
