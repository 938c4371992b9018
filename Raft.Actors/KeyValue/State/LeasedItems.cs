using System.Runtime.InteropServices;

namespace Raft.Actors.Store;

/// <summary>The items of each lease.</summary>
internal sealed class LeasedItems
{
    private readonly Dictionary<long, HashSet<StoredItem>> _items = [];

    /// <summary>The items of a lease.</summary>
    public IEnumerable<StoredItem> Of(long lease) => _items.TryGetValue(lease, out var items) ? items : [];

    /// <summary>Moves a key from the lease of its old item to that of its new one.</summary>
    public void Move(StoredItem? before, StoredItem? after)
    {
        if (before is { Lease: not 0 } && _items.TryGetValue(before.Lease, out var old))
        {
            old.Remove(before);
            if (old.Count == 0)
                _items.Remove(before.Lease);
        }

        if (after is { Lease: not 0 })
        {
            ref var items = ref CollectionsMarshal.GetValueRefOrAddDefault(_items, after.Lease, out _);
            (items ??= new HashSet<StoredItem>(SameKey.Instance)).Add(after);
        }
    }
}
