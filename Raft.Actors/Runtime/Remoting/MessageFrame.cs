using System.Buffers;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Remoting;

/// <summary>
/// A frame of Akka.Remote with a message of <see cref="RaftSerializer"/>. It exchanges the message for its ticket of
/// <see cref="Parcels"/>, or the other way round, and keeps all other fields.
/// </summary>
internal sealed class MessageFrame
{
    private const int SerializerField = 2, ManifestField = 3;

    // In Akka's WireFormats.proto: the protocol's payload, its envelope, the message, and the bytes of the serializer.
    private static readonly int[] Path = [1, 2, 2, 1];

    private readonly (int LengthAt, int Start, int End)[] _fields = new (int, int, int)[Path.Length];
    private readonly ArraySegment<byte> _frame;
    private long _serializer;
    private string _manifest = "";

    private MessageFrame(ArraySegment<byte> frame) => _frame = frame;

    private ArraySegment<byte> Message => _frame[_fields[^1].Start.._fields[^1].End];

    private ArraySegment<byte> Tail => _frame[_fields[^1].End..];

    /// <summary>The pieces to send for a frame that has a ticket, or null.</summary>
    public static List<ReadOnlyMemory<byte>>? Expand(ReadOnlySpan<byte> sent, Parcels parcels)
    {
        if (parcels.IsEmpty || sent.Length >= Parcels.LeastBytes)
            return null;
        return Read(sent.ToArray()) is { } frame && parcels.Take(frame.Message) is { Pieces: { } pieces } parcel
            ? [frame.HeadFor(parcel.Bytes), .. pieces, frame.Tail]
            : null;
    }

    /// <summary>The frame with a ticket for a large message that has arrived, or null.</summary>
    public static byte[]? Reduce(ReadOnlySequence<byte> arrived, Parcels parcels)
    {
        if (arrived.Length is < Parcels.LeastBytes or > Parcels.MostBytes)
            return null;
        using var bytes = new RentedBytes((int)arrived.Length);
        arrived.CopyTo(bytes.Span);
        return Read(new(bytes.Array, 0, bytes.Span.Length)) is { } frame
            && parcels.Unpack(frame._manifest, frame.Message) is { } ticket
            ? [.. frame.HeadFor(ticket.Length), .. ticket, .. frame.Tail]
            : null;
    }

    private static MessageFrame? Read(ArraySegment<byte> bytes)
    {
        var frame = new MessageFrame(bytes);
        try
        {
            var from = new WireReader(bytes.Array!, 0, bytes.Count);
            for (var depth = 0; depth < Path.Length; depth++)
                from = frame.Enter(from, depth);
            return frame._serializer == RaftSerializer.SerializerId ? frame : null;
        }
        catch (Exception wrong) when (wrong is WireException or ArgumentException)
        {
            return null;                        // Akka.Remote reports it
        }
    }

    /// <summary>Returns a reader of the next field on the path. It is empty if that field is missing.</summary>
    private WireReader Enter(WireReader from, int depth)
    {
        var (inner, isLast) = (default(WireReader), depth == Path.Length - 1);
        while (from.Next())
        {
            var lengthAt = from.Position;
            if (from.Field == Path[depth])
            {
                inner = from.Message();
                _fields[depth] = (lengthAt, inner.Position, from.Position);
            }
            else if (isLast && from.Field == SerializerField)
                _serializer = from.Number();
            else if (isLast && from.Field == ManifestField)
                _manifest = from.Text();
            else
                from.Skip();
        }

        return inner;
    }

    /// <summary>The bytes before the message, with the lengths for a message of another size.</summary>
    private byte[] HeadFor(int messageBytes)
    {
        var (head, growth, next) = (Array.Empty<byte>(), messageBytes - Message.Count, _fields[^1].Start);
        Span<byte> length = stackalloc byte[Varint.MaxBytes];
        foreach (var (lengthAt, start, end) in Enumerable.Reverse(_fields))
        {
            var size = Varint.Write(length, end - start + growth);
            head = [.. length[..size], .. _frame[start..next], .. head];
            (growth, next) = (growth + size - (start - lengthAt), lengthAt);
        }

        return [.. _frame[..next], .. head];
    }
}
