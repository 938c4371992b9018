namespace Raft.Actors.Store;

/// <summary>A key with a value that it has, or had.</summary>
/// <param name="Key">The key: any bytes.</param>
/// <param name="Value">The value. Empty if only keys were requested.</param>
/// <param name="Created">The position of the write that created the key.</param>
/// <param name="Modified">The position of the write that stored this value.</param>
/// <param name="Term">The term of that write.</param>
/// <param name="Version">The number of writes since the key was created, from 1.</param>
/// <param name="Lease">The lease with which the key ends, or 0.</param>
public sealed record KeyVersion(
    ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, long Created, long Modified, long Term, long Version,
    long Lease);

/// <summary>What to read.</summary>
/// <param name="Keys">The keys.</param>
public sealed record RangeRead(KeyRange Keys)
{
    /// <summary>Reads the store as it was at this revision. 0 reads its present state.</summary>
    public long Revision { get; init; }

    /// <summary>The most items, or 0 for no limit.</summary>
    public long Limit { get; init; }

    /// <summary>Leaves out the values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Only counts the keys.</summary>
    public bool CountOnly { get; init; }
}

/// <summary>The keys of a range with their values.</summary>
/// <param name="Items">The items in the order of their keys.</param>
/// <param name="Count">The number of keys in the whole range, also beyond the limit.</param>
/// <param name="More">Whether the range has more items after these.</param>
public sealed record RangeResult(IReadOnlyList<KeyVersion> Items, long Count, bool More);
