using System.Numerics;
using Raft.Actors.Protocol;

namespace Raft.Persistence.Machine;

/// <summary>The tables of a journal, each with its key and its value. The numbers and the names are stored.</summary>
internal enum RowTable : byte
{
    /// <summary>An offset: the <see cref="JournalEvent"/>.</summary>
    Events,

    /// <summary>A number: a part of a snapshot or of an upload.</summary>
    Parts,

    /// <summary>The offset of an id's first event: the id.</summary>
    Ids,

    /// <summary>The number of a first part: the <see cref="Upload"/> that is in progress.</summary>
    Uploads,

    /// <summary>An id: its <see cref="EntityHead"/>.</summary>
    Entities,

    /// <summary>An id and a sequence number: the offset of the event.</summary>
    Numbers,

    /// <summary>A tag and an offset: nothing.</summary>
    Tags,

    /// <summary>An id and a sequence number: the <see cref="SnapshotEntry"/>.</summary>
    Snapshots,

    /// <summary>
    /// An id whose delete still has rows to remove: the number up to which its events are gone. It also has the place
    /// of the sweep of <see cref="JournalIds"/>.
    /// </summary>
    Purges,
}

/// <summary>
/// All data of a journal is rows of this one form, so that one piece of code stores, verifies and copies it. The key
/// is the table, the name and the number. The checksum covers the key too: damage cannot move a row out of a range.
/// </summary>
internal sealed class Row
{
    /// <summary>About the bytes that a row needs on the disk beside its name and its value.</summary>
    private const int Overhead = 20;

    public Row(RowTable table, ReadOnlyMemory<byte> name, long number, ReadOnlyMemory<byte> value)
    {
        (Table, Name, Number, Value) = (table, name, number, value);
        var key = BitOperations.Crc32C(((uint)name.Length << 8) | ((uint)table + 1), (ulong)number);
        Checksum = Crc32C.Append(Crc32C.Append(key, name.Span), value.Span);
    }

    private Row(RowTable table, ReadOnlyMemory<byte> name, long number) =>
        (Table, Name, Number, IsDeleted) = (table, name, number, true);

    /// <summary>All tables, in the order of images.</summary>
    public static IReadOnlyList<RowTable> Tables { get; } = Enum.GetValues<RowTable>();

    /// <summary>The order within a table. SQLite has the same.</summary>
    public static IComparer<Row> Order { get; } = new KeyOrder();

    public RowTable Table { get; }

    public ReadOnlyMemory<byte> Name { get; }

    public long Number { get; }

    public ReadOnlyMemory<byte> Value { get; }

    public uint Checksum { get; }

    /// <summary>Whether it is only a key. In a <see cref="RowLayer"/> it hides the older row with that key.</summary>
    public bool IsDeleted { get; }

    /// <summary>Whether it hides no row below its <see cref="RowLayer"/>. Only that class uses it.</summary>
    public bool IsNew { get; set; }

    /// <summary>What the row adds to the state.</summary>
    public RowSum Sum => new(Name.Length + Value.Length + Overhead, FieldHash.Empty.And(Number).And(Checksum).Value);

    public static Row Key(RowTable table, ReadOnlyMemory<byte> name = default, long number = 0) =>
        new(table, name, number);

    private sealed class KeyOrder : IComparer<Row>
    {
        public int Compare(Row? x, Row? y) =>
            !x!.Name.Equals(y!.Name) && x.Name.Span.SequenceCompareTo(y.Name.Span) is not 0 and var order
                ? order
                : x.Number.CompareTo(y.Number);
    }
}

/// <summary>The size and the hash of a set of rows. A missing or an outdated row changes it.</summary>
internal readonly record struct RowSum(long Bytes, ulong Hash)
{
    public static RowSum operator +(RowSum one, RowSum other) => new(one.Bytes + other.Bytes, one.Hash + other.Hash);

    public static RowSum operator -(RowSum one, RowSum other) => new(one.Bytes - other.Bytes, one.Hash - other.Hash);
}
