using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Raft.Host.Etcd;

/// <summary>Counts the fields of a message of Protocol Buffers, before the parser creates an object for each.</summary>
internal static class MessageFields
{
    // The parser refuses a message that is nested more deeply.
    private const int MaxDepth = 100;

    /// <summary>Whether a message has more fields than a limit, over all nesting. It may be malformed.</summary>
    public static bool AreMore(ReadOnlySequence<byte> message, MessageDescriptor type, long most)
    {
        var left = most;
        if (message.Length > most)
            Count(message, type, depth: 0, ref left);
        return left < 0;
    }

    private static void Count(ReadOnlySequence<byte> message, MessageDescriptor type, int depth, ref long left)
    {
        var reader = new SequenceReader<byte>(message);
        while (!reader.End && --left >= 0)
        {
            var tag = (uint)Varint(ref reader);
            var wire = WireFormat.GetTagWireType(tag);
            var number = wire is WireFormat.WireType.Varint or WireFormat.WireType.LengthDelimited
                ? Varint(ref reader)
                : 0;
            var length = Math.Min(reader.Remaining, wire switch
            {
                WireFormat.WireType.LengthDelimited => (uint)number,
                WireFormat.WireType.Fixed64 => sizeof(long),
                WireFormat.WireType.Fixed32 => sizeof(int),
                _ => 0,
            });
            var field = wire == WireFormat.WireType.LengthDelimited
                ? type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag))
                : null;
            if (field is { FieldType: FieldType.Message } && depth < MaxDepth)
                Count(reader.UnreadSequence.Slice(0, length), field.MessageType, depth + 1, ref left);
            else if (field is { IsRepeated: true, FieldType: not (FieldType.String or FieldType.Bytes) })
                left -= length;                 // packed numbers
            reader.Advance(length);
        }
    }

    private static ulong Varint(ref SequenceReader<byte> reader)
    {
        var value = 0UL;
        for (var shift = 0; shift < 64 && reader.TryRead(out var next); shift += 7)
        {
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
                break;
        }

        return value;
    }
}
