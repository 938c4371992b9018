using System.Runtime.InteropServices;

namespace Raft.Actors.Store;

/// <summary>The items of each lease.</summary>
internal sealed class LeasedItems
{
    // One item, or a set of them. Each key with a TTL has a lease of its own, and a set would double its memory.
    private readonly Dictionary<long, object> _items = [];

    /// <summary>The items of a lease.</summary>
    public IEnumerable<StoredItem> Of(long lease) => _items.GetValueOrDefault(lease) switch
    {
        HashSet<StoredItem> many => many,
        StoredItem one => [one],
        _ => [],
    };

    /// <summary>Moves a key from the lease of its old item to that of its new one.</summary>
    public void Move(StoredItem? before, StoredItem? after)
    {
        if (before is { Lease: not 0 } && _items.TryGetValue(before.Lease, out var old))
        {
            if (old is HashSet<StoredItem> { Count: > 1 } many)
                many.Remove(before);
            else
                _items.Remove(before.Lease);
        }

        if (after is not { Lease: not 0 })
            return;
        ref var items = ref CollectionsMarshal.GetValueRefOrAddDefault(_items, after.Lease, out _);
        if (items is HashSet<StoredItem> others)
            others.Add(after);
        else
            items = items is StoredItem first ? new HashSet<StoredItem>(SameKey.Instance) { first, after } : after;
    }
}
