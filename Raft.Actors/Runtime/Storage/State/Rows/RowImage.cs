using System.Collections.Immutable;
using System.Text;
using Raft.Actors.Machines;

namespace Raft.Actors.Storage.State;

/// <summary>The bytes of a whole state, or of its changes since a commit.</summary>
/// <param name="Since">The position of that commit, or 0.</param>
/// <param name="Head">The state without the rows.</param>
/// <param name="Rows">The rows. Those of an image that is being read can be used once.</param>
internal sealed record RowImage<THead>(long Since, THead Head, IEnumerable<Row> Rows) : IMachineImage
    where THead : struct, IRowHead<THead>
{
    private const byte Deleted = 0x80, HasFormer = 0x40, Range = 0x20, End = 0xFF;
    private const int BufferBytes = 32 << 10;

    /// <summary>The ranges that changes erase. They come before the rows.</summary>
    public ImmutableArray<ErasedRange> Erased { get; init; } = [];

    /// <exception cref="InvalidDataException">The bytes are not such an image. The rows can throw it too.</exception>
    public static void Read(Stream source, Action<RowImage<THead>> use)
    {
        try
        {
            using var reader = new BinaryReader(new BufferedStream(source, BufferBytes), Encoding.UTF8, true);
            var (head, since) = (THead.Read(reader), reader.Read7BitEncodedInt64());
            var (kind, erased) = (reader.ReadByte(), ImmutableArray<ErasedRange>.Empty);
            for (; since != 0 && (kind & (Deleted | Range)) == Range; kind = reader.ReadByte())
            {
                var range = new CompactReader(Blob(reader));
                erased = erased.Add(ErasedRange.Read(TableOf(kind & ~Range), ref range));
            }

            use(new(since, head, RowsIn(reader, kind, since == 0 ? head.Rows : null)) { Erased = erased });
        }
        catch (Exception broken) when (broken is EndOfStreamException or FormatException)
        {
            throw new InvalidDataException($"The image of the {THead.Layout.Name} is incomplete or damaged.", broken);
        }
    }

    public void WriteTo(Stream target)
    {
        using (var writer = new BinaryWriter(target, Encoding.UTF8, leaveOpen: true))
            Head.WriteTo(writer);
        var bytes = new CompactWriter().Number(Since);
        foreach (var range in Erased)
            bytes.Byte((byte)(range.Table.Number | Range)).Blob(range.WriteTo(new()).Written.Span);
        foreach (var row in Rows)
        {
            // After a crash, the commit of these changes must still be able to check what they replace.
            var hasFormer = Since != 0 && row.Former.IsKnown;
            bytes.Byte((byte)(row.Table.Number | (row.IsDeleted ? Deleted : 0) | (hasFormer ? HasFormer : 0)))
                .Blob(row.Name.Span).Number(row.Number).Blob(row.Value.Span);
            if (hasFormer)
                row.Former.WriteTo(bytes);
            if (bytes.Written.Length < BufferBytes)
                continue;
            target.Write(bytes.Written.Span);
            bytes.Clear();
        }

        target.Write(bytes.Byte(End).Written.Span);
    }

    private static IEnumerable<Row> RowsIn(BinaryReader reader, byte kind, RowSum? whole)
    {
        var sum = default(RowSum);
        for (; kind != End; kind = reader.ReadByte())
        {
            var table = TableOf(kind & ~(Deleted | HasFormer));
            var (name, number, value) = (Blob(reader), reader.Read7BitEncodedInt64(), Blob(reader));
            var row = kind >= Deleted ? Row.Key(table, name, number) : new Row(table, name, number, value);
            if ((kind & HasFormer) != 0)
                row = row.Over(FormerRow.Read(reader));
            sum += row.Sum;
            yield return row;
        }

        if (sum != (whole ?? sum) || reader.BaseStream.ReadByte() >= 0)
            throw new FormatException("other rows than the head counts");
    }

    private static RowTable TableOf(int number) =>
        number < THead.Layout.Tables.Count ? THead.Layout.Tables[number] : throw new FormatException("unknown table");

    private static byte[] Blob(BinaryReader reader)
    {
        var length = reader.Read7BitEncodedInt();
        if (length < 0 || length > THead.Layout.MaxFieldBytes)
            throw new FormatException("impossible length");
        return reader.ReadBytes(length) is var bytes && bytes.Length == length
            ? bytes
            : throw new EndOfStreamException();
    }
}
