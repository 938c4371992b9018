namespace Raft.Actors.Store;

/// <summary>
/// Items in layers. An item hides those with the same key in the layers below it, and a deleted one
/// (<see cref="StoredItem.Deleted"/>) hides them too. Without a disk there is only the first layer, and it has no
/// deleted items.
/// </summary>
/// <param name="Changed">The changes since the last capture.</param>
/// <param name="Committing">The changes that are being written to the disk, or null.</param>
/// <param name="Disk">The items on the disk, or null.</param>
internal sealed record ItemLayers(ItemPages Changed, ItemPages? Committing = null, IStoreView? Disk = null)
    : IItems, IDisposable
{
    public StoredItem? Find(ReadOnlySpan<byte> key)
    {
        var item = Changed.Find(key);
        return Disk is null ? item : Present(item ?? FindBelow(key));
    }

    /// <summary>Returns the item below the first layer, or null.</summary>
    public StoredItem? FindBelow(ReadOnlySpan<byte> key) => Present(Committing?.Find(key) ?? Disk?.Find(key));

    public IEnumerable<StoredItem> From(ReadOnlySpan<byte> key)
    {
        if (Disk is null)
            return Changed.From(key);
        var below = Disk.From(key);
        if (Committing is not null)
            below = Merge(Committing.From(key), below);
        return Merge(Changed.From(key), below).Where(item => !item.IsDeleted);
    }

    public IEnumerable<StoredItem> WithLease(long lease) => Disk is null
        ? Changed.WithLease(lease)
        : Changed.WithLease(lease).Concat(Committing?.WithLease(lease) ?? []).Concat(Disk.WithLease(lease))
            .Where(item => Find(item.Key)?.Index == item.Index)
            .Distinct(SameKey.Instance);

    /// <summary>A copy that later changes and commits do not change. It must be disposed.</summary>
    public ItemLayers Capture() => new(Changed.Copy(), Committing, Disk?.OpenView());

    public void Dispose() => Disk?.Dispose();

    /// <summary>The item, or null if it is a deleted one.</summary>
    public static StoredItem? Present(StoredItem? item) => item is { IsDeleted: true } ? null : item;

    private static IEnumerable<StoredItem> Merge(IEnumerable<StoredItem> above, IEnumerable<StoredItem> below)
    {
        using var one = above.GetEnumerator();
        using var other = below.GetEnumerator();
        var (hasOne, hasOther) = (one.MoveNext(), other.MoveNext());
        while (hasOne || hasOther)
        {
            var order = !hasOne ? 1 : !hasOther ? -1 : one.Current.Key.SequenceCompareTo(other.Current.Key);
            yield return order <= 0 ? one.Current : other.Current;
            if (order <= 0)
                hasOne = one.MoveNext();
            if (order >= 0)
                hasOther = other.MoveNext();
        }
    }
}
