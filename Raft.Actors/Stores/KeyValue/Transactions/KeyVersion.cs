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

    /// <summary>What the items are sorted by, before the limit. Equal ones have the order of their keys.</summary>
    public RangeOrder SortBy { get; init; }

    /// <summary>Returns the largest item first.</summary>
    public bool Descending { get; init; }

    /// <summary>Leaves out the keys whose last write is before this position.</summary>
    public long MinModified { get; init; }

    /// <summary>Leaves out the keys whose last write is after this position. 0 leaves out none.</summary>
    public long MaxModified { get; init; }

    /// <summary>Leaves out the keys that were created before this position.</summary>
    public long MinCreated { get; init; }

    /// <summary>Leaves out the keys that were created after this position. 0 leaves out none.</summary>
    public long MaxCreated { get; init; }

    /// <summary>Whether it has neither an order nor a filter, as all reads below feature level 4.</summary>
    internal bool IsPlain =>
        SortBy == RangeOrder.Key && !Descending && (MinModified | MaxModified | MinCreated | MaxCreated) == 0;

    /// <summary>Whether the store visits the keys from the last one to the first one.</summary>
    internal bool IsBackwards => Descending && SortBy == RangeOrder.Key;

    internal bool IsValid => Revision >= 0 && Limit >= 0 && Enum.IsDefined(SortBy);

    /// <summary>Whether the filters let an item pass.</summary>
    internal bool Wants(long created, long modified) =>
        modified >= MinModified && (MaxModified == 0 || modified <= MaxModified)
        && created >= MinCreated && (MaxCreated == 0 || created <= MaxCreated);
}

/// <summary>What the items of a read are sorted by. Stored in logs, so the numbers never change.</summary>
public enum RangeOrder
{
    /// <summary>The bytes of the key. A read with a limit then visits only the keys that it returns.</summary>
    Key = 0,

    /// <summary>The number of writes since the key was created.</summary>
    Version = 1,

    /// <summary>The position of the write that created the key.</summary>
    Created = 2,

    /// <summary>The position of the key's last write.</summary>
    Modified = 3,

    /// <summary>The bytes of the value.</summary>
    Value = 4,
}

/// <summary>The keys of a range with their values.</summary>
/// <param name="Items">The items in the requested order.</param>
/// <param name="Count">The number of keys in the whole range, also beyond the limit and the filters.</param>
/// <param name="More">Whether the range has more items after these.</param>
public sealed record RangeResult(IReadOnlyList<KeyVersion> Items, long Count, bool More);
