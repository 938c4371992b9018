namespace Raft.Actors.Store;

/// <summary>
/// A condition of a transaction. It must hold for each key of the range. An empty range counts as one missing key,
/// whose version, positions and lease are 0, and which fails every condition on the value.
/// </summary>
/// <param name="Keys">The keys.</param>
/// <param name="Target">What to compare.</param>
/// <param name="Order">What the result must be.</param>
/// <param name="Number">The number to compare with. Not for <see cref="ConditionTarget.Value"/>.</param>
/// <param name="Value">The value to compare with. Only for <see cref="ConditionTarget.Value"/>.</param>
public sealed record Condition(
    KeyRange Keys, ConditionTarget Target, ConditionOrder Order, long Number, ReadOnlyMemory<byte> Value = default)
{
    /// <summary>
    /// Creates the condition that a key was last written at an index; 0 means that the key must not exist.
    /// </summary>
    public static Condition IsAt(ReadOnlyMemory<byte> key, long position) =>
        new(KeyRange.Of(key), ConditionTarget.Modified, ConditionOrder.Equal, position);

    internal bool Holds(StoredItem? item)
    {
        if (Target == ConditionTarget.Value)
            return item is not null && Holds(item.Value.Span.SequenceCompareTo(Value.Span));
        var actual = Target switch
        {
            ConditionTarget.Version => item?.Version,
            ConditionTarget.Created => item?.Created,
            ConditionTarget.Modified => item?.Index,
            _ => item?.Lease,
        };
        return Holds((actual ?? 0).CompareTo(Number));
    }

    private bool Holds(int order) => Order switch
    {
        ConditionOrder.Equal => order == 0,
        ConditionOrder.Greater => order > 0,
        ConditionOrder.Less => order < 0,
        _ => order != 0,
    };
}

/// <summary>What a condition compares. Stored in logs, so the numbers never change.</summary>
public enum ConditionTarget
{
    /// <summary>The number of writes since the key was created.</summary>
    Version = 0,

    /// <summary>The position of the write that created the key.</summary>
    Created = 1,

    /// <summary>The position of the key's last write.</summary>
    Modified = 2,

    /// <summary>The value.</summary>
    Value = 3,

    /// <summary>The lease with which the key ends.</summary>
    Lease = 4,
}

/// <summary>
/// How a property of the key must compare with the operand of a condition. Stored in logs, so the numbers never change.
/// </summary>
public enum ConditionOrder
{
    /// <summary>The property equals the operand.</summary>
    Equal = 0,

    /// <summary>The property is greater than the operand.</summary>
    Greater = 1,

    /// <summary>The property is less than the operand.</summary>
    Less = 2,

    /// <summary>The property differs from the operand.</summary>
    NotEqual = 3,
}
