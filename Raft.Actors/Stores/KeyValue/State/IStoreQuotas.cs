using Raft.Actors.Machines;

namespace Raft.Actors.Store;

/// <summary>The quotas of a state machine that contains a store. They are part of its replicated state.</summary>
internal interface IStoreQuotas
{
    /// <summary>Returns the answer to a command whose changes would exceed a quota, or null.</summary>
    KeyValueAnswer.OverQuota? Refuse(IEnumerable<KeyGrowth> changes);

    /// <summary>Counts a change that is written.</summary>
    void Count(KeyGrowth change);
}

/// <summary>By how many bytes a command changes a key and its value.</summary>
/// <param name="Item">An item with the key.</param>
/// <param name="Bytes">The bytes; negative if they become fewer.</param>
internal readonly record struct KeyGrowth(StoredItem Item, long Bytes)
{
    public KeyGrowth(StoredItem? before, StoredItem? after)
        : this((after ?? before)!, (after?.DataBytes ?? 0) - (before?.DataBytes ?? 0))
    {
    }

    /// <summary>The growth of a key that gets a value of some size.</summary>
    public static KeyGrowth OfPut(ReadOnlySpan<byte> key, int valueBytes, StoredItem? before) =>
        new(before ?? StoredItem.Deleted(key), key.Length + valueBytes - (before?.DataBytes ?? 0));
}
