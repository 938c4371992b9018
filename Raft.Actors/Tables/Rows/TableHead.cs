using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>The state of a <see cref="RaftTableMachine"/> without its rows, and the layout of those.</summary>
/// <param name="Rows">The size and the hash of all rows.</param>
/// <param name="Position">The position of the last result.</param>
/// <param name="Drift">The difference between <see cref="StateHash"/> and that hash. 0 until a wrong row.</param>
internal record struct TableHead(RowSum Rows, long Position, ulong Drift) : IRowHead<TableHead>
{
    /// <summary>See <see cref="MetaKind"/>. An image begins with these, so its reader has the catalog first.</summary>
    public static readonly RowTable Meta = new(0, "Meta", HasNames: true, HasLargeValues: true);

    /// <summary>The id of a table and the <see cref="KeyBytes"/> of a key: the <see cref="TableRow"/>.</summary>
    public static readonly RowTable Data = new(1, "Data", HasNames: true, HasLargeValues: true);

    /// <summary>The id of an index, its values and the row's key: the length of that key.</summary>
    public static readonly RowTable Entries = new(2, "Entries", HasNames: true);

    /// <summary>See <see cref="Machines.Receipts"/>.</summary>
    public static readonly RowTable Receipts = new(3, "Receipts", HasNames: true, HasLargeValues: true);

    private const int Format = 'T' | ('B' << 8) | ('L' << 16) | (1 << 24), FormatWithDrift = Format + (1 << 24);

    public static RowLayout Layout { get; } = new("tables", "tables-", [Meta, Data, Entries, Receipts], 256 << 20);

    /// <summary>
    /// The hash that members compare. It believes what results say about the rows that they replace. Each node checks
    /// that at a time of its own, so a correction must not change this hash: sound nodes would outvote each other.
    /// </summary>
    public readonly ulong StateHash => Rows.Hash + Drift;

    public static TableHead Read(BinaryReader reader) => reader.ReadInt32() switch
    {
        Format => new(new(reader.ReadInt64(), reader.ReadUInt64()), reader.ReadInt64(), 0),
        FormatWithDrift => new(new(reader.ReadInt64(), reader.ReadUInt64()), reader.ReadInt64(), reader.ReadUInt64()),
        _ => throw OtherMachine(),
    };

    public static InvalidDataException OtherMachine() => MissingClassException.Of(
        "no RaftTableMachine of this version has written it. The data is not damaged: start the previous release. To "
        + "move a group to tables, copy its data into a new one");

    public readonly TableHead CorrectedBy(RowSum correction) =>
        new(Rows + correction, Position, Drift - correction.Hash);

    public readonly void WriteTo(BinaryWriter writer)
    {
        writer.Write(Drift == 0 ? Format : FormatWithDrift);
        writer.Write(Rows.Bytes);
        writer.Write(Rows.Hash);
        writer.Write(Position);
        if (Drift != 0)
            writer.Write(Drift);
    }
}

/// <summary>The value of a row in a user's table.</summary>
/// <param name="Revision">
/// The catalog's revision when it was written. It has exactly the properties of that one.
/// </param>
/// <param name="Key">The JSON of its key.</param>
/// <param name="Json">The JSON of the row.</param>
internal readonly record struct TableRow(long Revision, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Json)
{
    /// <summary>The beginning of its key, for messages.</summary>
    public string KeyText => System.Text.Encoding.UTF8.GetString(Key.Span[..Math.Min(Key.Length, 100)]);

    public static TableRow Of(Row row) => Read(row.Value);

    public static TableRow Read(ReadOnlyMemory<byte> value)
    {
        var from = new CompactReader(value);
        return new(from.Number(), from.Blob(), from.Blob());
    }

    public ReadOnlyMemory<byte> Write() =>
        new CompactWriter(Key.Length + Json.Length + 8).Number(Revision).Blob(Key.Span).Blob(Json.Span).Written;
}

/// <summary>The first byte in the name of a row of <see cref="TableHead.Meta"/>.</summary>
internal enum MetaKind : byte
{
    Catalog = 0,
    Jobs = 1,

    /// <summary>The rows and the bytes of the table whose id is the row's number.</summary>
    Size = 2,

    /// <summary>The time up to which all receipts are removed.</summary>
    Expired = 3,

    /// <summary>The time of day, and the number of unhandled failures.</summary>
    Totals = 4,
    Failure = 5,
    Timer = 6,
    Effect = 7,

    /// <summary>See <see cref="CatalogFacts"/>. Version 0.7.0 keeps this row and the next, and ignores them.</summary>
    Facts = 8,

    /// <summary>The position of the last result that has confirmed the facts.</summary>
    FactsConfirmed = 9,

    /// <summary>
    /// See <see cref="FunctionPrints"/>. Version 0.8.0 keeps this row and the next, and ignores them.
    /// </summary>
    Function = 10,

    /// <summary>The shape of the replies in receipts whose hash is the row's number.</summary>
    ReplyShape = 11,

    /// <summary>
    /// The application's job whose id is the row's number. Nodes keep nothing in memory from this kind on.
    /// </summary>
    Job = 12,

    /// <summary>The length of a queue of jobs, or one of its entries.</summary>
    JobQueue = 13,

    /// <summary>A place in the ring of the ids of ended jobs.</summary>
    EndedJob = 14,
    JobTotals = 15,

    /// <summary>What the sequence of the table with the row's name knows. Version 0.8.0 keeps and ignores it.</summary>
    Sequence = 16,
}

/// <summary>The keys of <see cref="TableHead.Meta"/>.</summary>
internal static class MetaRows
{
    public static Row Key(MetaKind kind, long number = 0, ReadOnlySpan<byte> rest = default) =>
        Row.Key(TableHead.Meta, (byte[])[(byte)kind, .. rest], number);

    public static MetaKind? KindOf(Row row) =>
        row.Table.Number == TableHead.Meta.Number ? (MetaKind)row.Name.Span[0] : null;

    /// <summary>The row with this key and a value.</summary>
    public static Row With(this Row key, ReadOnlyMemory<byte> value) => new(key.Table, key.Name, key.Number, value);
}
