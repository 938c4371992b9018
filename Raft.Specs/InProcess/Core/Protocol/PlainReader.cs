using System.Buffers.Binary;
using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Raft.Specs.InProcess.Core.Protocol;

/// <summary>
/// Reads the formats without field numbers, as <c>raft.proto</c> describes them: field by field, in the order of the
/// schema.
/// </summary>
/// <param name="bytes">The bytes.</param>
/// <param name="isFixed">Whether the format is marked FIXED.</param>
internal sealed class PlainReader(byte[] bytes, bool isFixed)
{
    /// <summary>How many bytes were read.</summary>
    public int At { get; private set; }

    /// <summary>Reads a message.</summary>
    public IMessage Read(MessageDescriptor type)
    {
        var message = type.Parser.ParseFrom([]);
        foreach (var field in type.Fields.InDeclarationOrder())
        {
            if (field.RealContainingOneof is not { } choice)
                Read(field, message);
            else if (choice.Fields[0] == field)
                Read(type.FindFieldByNumber(bytes[At++]), message);
        }
        return message;
    }

    private void Read(FieldDescriptor field, IMessage message)
    {
        if (!field.IsRepeated)
        {
            field.Accessor.SetValue(message, Value(field));
            return;
        }
        var items = (IList)field.Accessor.GetValue(message);
        for (var left = Count(); left > 0; left--)
            items.Add(Value(field));
    }

    private object Value(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.UInt32 => (uint)bytes[At++],
        FieldType.Bool => bytes[At++] != 0,
        FieldType.Int64 => Varint(),
        FieldType.SFixed64 => BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long))),
        FieldType.Fixed64 => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(long))),
        FieldType.String => System.Text.Encoding.UTF8.GetString(Take((int)Varint())),
        FieldType.Bytes => ByteString.CopyFrom(Take(Count())),
        FieldType.Message => Read(field.MessageType),
        var other => throw new InvalidOperationException($"raft.proto does not say how {other} is written"),
    };

    // Of the reason of a failure, all bits are inverted.
    private int Count()
    {
        var count = isFixed ? BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int))) : (int)Varint();
        return count < 0 ? ~count : count;
    }

    private long Varint()
    {
        var value = 0L;
        for (var shift = 0; ; shift += 7)
        {
            var next = bytes[At++];
            value |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
                return value;
        }
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        At += count;
        return bytes.AsSpan(At - count, count);
    }
}
