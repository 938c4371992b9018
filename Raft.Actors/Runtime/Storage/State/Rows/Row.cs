using System.Numerics;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage.State;

/// <summary>
/// Journals and tables keep rows of this one form, so that one piece of code stores, verifies and copies them. The key
/// is the table, the name and the number. The checksum covers the key too: damage cannot move a row out of a range.
/// It is immutable, so layers, views and results can share it.
/// </summary>
internal sealed class Row
{
    public const int Forward = 1, Backward = -1;

    /// <summary>About the bytes that a row needs on the disk beside its name and its value.</summary>
    private const int Overhead = 20;

    public Row(RowTable table, ReadOnlyMemory<byte> name, long number, ReadOnlyMemory<byte> value)
    {
        (Table, Name, Number, Value) = (table, name, number, value);
        var key = BitOperations.Crc32C(((uint)name.Length << 8) | ((uint)table.Number + 1), (ulong)number);
        Checksum = Crc32C.Append(Crc32C.Append(key, name.Span), value.Span);
    }

    private Row(RowTable table, ReadOnlyMemory<byte> name, long number) =>
        (Table, Name, Number, IsDeleted) = (table, name, number, true);

    private Row(Row same) => (Table, Name, Number, Value, Checksum, IsDeleted) =
        (same.Table, same.Name, same.Number, same.Value, same.Checksum, same.IsDeleted);

    /// <summary>The order within a table. SQLite has the same.</summary>
    public static IComparer<Row> Order { get; } = Comparer<Row>.Create(Compare);

    public RowTable Table { get; }

    public ReadOnlyMemory<byte> Name { get; }

    public long Number { get; }

    public ReadOnlyMemory<byte> Value { get; }

    public uint Checksum { get; }

    /// <summary>Whether it is only a key. In a <see cref="RowLayer"/> it hides the older row with that key.</summary>
    public bool IsDeleted { get; }

    /// <summary>Whether it hides no row below its <see cref="RowLayer"/>.</summary>
    public bool IsNew { get; init; }

    /// <summary>
    /// In a result: the row that it replaces. In a <see cref="RowLayer"/>: the row that it hides, unless this node has
    /// read that itself.
    /// </summary>
    public FormerRow Former { get; init; }

    /// <summary>What the row adds to the state.</summary>
    public RowSum Sum => SumWith(Value.Length, Checksum);

    public static Row Key(RowTable table, ReadOnlyMemory<byte> name = default, long number = 0) =>
        new(table, name, number);

    /// <summary>What a row adds to the state, given the size of its name and its value.</summary>
    public static RowSum SumOf(long bytes, long number, uint checksum) =>
        new(bytes + Overhead, FieldHash.Empty.And(number).And(checksum).Value);

    /// <summary>The same row in the place of another, as a result or a layer has it.</summary>
    public Row Over(FormerRow former, bool isNew = false) =>
        former == Former && isNew == IsNew ? this : new(this) { Former = former, IsNew = isNew };

    /// <summary>Its key, for a bound that outlasts the row and must not keep a large value in memory.</summary>
    public Row CopyKey() => new(Table, Name.ToArray(), Number);

    /// <summary>What another row with its key adds to the state.</summary>
    public RowSum SumWith(int valueBytes, uint checksum) => SumOf(Name.Length + valueBytes, Number, checksum);

    /// <summary>Whether it is from one key up to, and not including, another.</summary>
    public bool IsBetween(Row low, Row high) => Compare(this, low) >= 0 && Compare(this, high) < 0;

    /// <inheritdoc cref="Order"/>
    public static int Compare(Row one, Row other) =>
        one.Name.Span.SequenceCompareTo(other.Name.Span) is not 0 and var order
            ? order
            : one.Number.CompareTo(other.Number);
}

/// <summary>The size and the hash of a set of rows. A missing or an outdated row changes it.</summary>
internal readonly record struct RowSum(long Bytes, ulong Hash)
{
    public static RowSum operator +(RowSum one, RowSum other) => new(one.Bytes + other.Bytes, one.Hash + other.Hash);

    public static RowSum operator -(RowSum one, RowSum other) => new(one.Bytes - other.Bytes, one.Hash - other.Hash);
}
