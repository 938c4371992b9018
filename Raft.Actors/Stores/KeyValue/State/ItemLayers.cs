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
        if (Disk is null)
            return item;
        if (item is null or { KeepsValue: true } && Committing?.Find(key) is { } committing)
            item = item?.Over(committing) ?? committing;
        return Present(item is null ? Disk.Find(key) : item.KeepsValue ? item.Over(Disk.Find(key)) : item);
    }

    public IEnumerable<StoredItem> From(ReadOnlySpan<byte> key) =>
        Disk is null ? Changed.From(key)
            : Over(Disk.From(key), KeyRange.From(key.ToArray()), isBackwards: false).Where(IsPresent);

    public IEnumerable<StoredItem> Peek(KeyRange keys, bool isBackwards) =>
        Disk is null ? Changed.In(keys, isBackwards)
        : keys.End is not null ? WithDeleted(keys, isBackwards).Where(IsPresent)
        : Find(keys.Start.Span) is { } item ? [item] : [];

    /// <summary>The items of <see cref="Peek"/>, and the deleted ones between them.</summary>
    public IEnumerable<StoredItem> WithDeleted(KeyRange keys, bool isBackwards) =>
        Over(Disk!.Peek(keys, isBackwards), keys, isBackwards);

    private IEnumerable<StoredItem> Over(IEnumerable<StoredItem> items, KeyRange keys, bool isBackwards)
    {
        foreach (var layer in (ReadOnlySpan<ItemPages?>)[Committing, Changed])
        {
            if (layer is not null)
                items = Merge(layer.In(keys, isBackwards), items, isBackwards ? -1 : 1);
        }

        return items;
    }

    public IEnumerable<StoredItem> WithLease(long lease) => Disk is null
        ? Changed.WithLease(lease)
        : Changed.WithLease(lease).Concat((Committing?.WithLease(lease) ?? [])
            .Concat(Disk.WithLease(lease).Where(item => Committing?.Find(item.Key) is null))
            .Where(item => Changed.Find(item.Key) is null))
            .Select(item => item.KeepsValue ? WithDeleted(KeyRange.Of(item.Key.ToArray()), false).First() : item);

    /// <summary>A copy that later changes and commits do not change. It must be disposed.</summary>
    public ItemLayers Capture() => new(Changed.Copy(), Committing, Disk?.OpenView());

    public void Dispose() => Disk?.Dispose();

    private static StoredItem? Present(StoredItem? item) => item is { IsDeleted: true } ? null : item;

    private static bool IsPresent(StoredItem item) => !item.IsDeleted;

    private static IEnumerable<StoredItem> Merge(
        IEnumerable<StoredItem> above, IEnumerable<StoredItem> below, int direction)
    {
        using var one = above.GetEnumerator();
        using var other = below.GetEnumerator();
        var (hasOne, hasOther) = (one.MoveNext(), other.MoveNext());
        while (hasOne || hasOther)
        {
            var order = !hasOne ? 1 : !hasOther ? -1
                : direction * one.Current.Key.SequenceCompareTo(other.Current.Key);
            yield return order > 0 ? other.Current : one.Current.Over(order == 0 ? other.Current : null);
            if (order <= 0)
                hasOne = one.MoveNext();
            if (order >= 0)
                hasOther = other.MoveNext();
        }
    }
}
