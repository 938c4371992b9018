using System.Buffers.Binary;
using System.Text;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>The wire types of Protocol Buffers.</summary>
internal enum WireKind
{
    Varint = 0,
    Fixed64 = 1,
    Delimited = 2,
    Fixed32 = 5,
}

/// <summary>A problem in the bytes of a message. <see cref="RaftCodec"/> adds the name of the message.</summary>
internal sealed class WireException(string message) : Exception(message);

/// <summary>
/// Reads the wire format of Protocol Buffers. It returns bytes as slices of the array, unless the array is
/// rented. It checks each length before it uses it, so invalid bytes only cause an exception.
/// </summary>
internal struct WireReader(byte[] bytes, int start, int end, bool isRented = false)
{
    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);
    private int _at = start;
    private WireKind _kind;

    /// <summary>The number of the field that <see cref="Next"/> moved to.</summary>
    public int Field { get; private set; }

    /// <summary>Moves to the next field. Read or skip its value afterwards.</summary>
    public bool Next()
    {
        if (_at == end)
            return false;
        var tag = ReadVarint();
        _kind = (WireKind)(tag & 7);
        if (tag >> 3 is 0 or > int.MaxValue >> 2)
            throw new WireException($"{tag >> 3} is not a field number");
        Field = (int)(tag >> 3);
        return true;
    }

    /// <summary>Reads a message that has only numbers. The value of field n is at index n.</summary>
    public void Numbers(Span<long> values)
    {
        while (Next())
        {
            if (Field < values.Length)
                values[Field] = Number();
            else
                Skip();
        }
    }

    public long Number()
    {
        Expect(WireKind.Varint);
        return (long)ReadVarint();
    }

    public bool Flag() => Number() != 0;

    public int SmallNumber() => Number() is >= int.MinValue and <= int.MaxValue and var value
        ? (int)value
        : throw new WireException($"field {Field} is too large for 32 bits");

    public uint Fixed32()
    {
        Expect(WireKind.Fixed32);
        return BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint)));
    }

    public long Fixed64()
    {
        Expect(WireKind.Fixed64);
        return BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long)));
    }

    /// <param name="leastCopied">From this length on, the bytes get an array of their own.</param>
    public ReadOnlyMemory<byte> Bytes(int leastCopied = int.MaxValue)
    {
        var length = Length();
        var slice = bytes.AsMemory(_at, length);
        _at += length;
        if (length < leastCopied && !isRented)
            return slice;
        var own = GC.AllocateUninitializedArray<byte>(length);
        slice.CopyTo(own);
        return own;
    }

    public string Text() => StrictUtf8.GetString(Take(Length()));

    public NodeId Node() => Text() is var name && NodeId.IsValid(name)
        ? new NodeId(name)
        : throw new WireException($"field {Field} is not the name of a node");

    /// <summary>Returns a reader of a message within the message.</summary>
    public WireReader Message()
    {
        var length = Length();
        _at += length;
        return new WireReader(bytes, _at - length, _at, isRented);
    }

    /// <summary>Skips a field that this version does not know.</summary>
    public void Skip()
    {
        switch (_kind)
        {
            case WireKind.Varint: ReadVarint(); break;
            case WireKind.Fixed64: Take(sizeof(long)); break;
            case WireKind.Delimited: Take(Length()); break;
            case WireKind.Fixed32: Take(sizeof(uint)); break;
            default: throw new WireException($"field {Field} has the unknown wire type {(int)_kind}");
        }
    }

    private readonly void Expect(WireKind kind)
    {
        if (_kind != kind)
            throw new WireException($"field {Field} has the wire type {_kind} and not {kind}");
    }

    private int Length()
    {
        Expect(WireKind.Delimited);
        var length = ReadVarint();
        return length <= (ulong)(end - _at)
            ? (int)length
            : throw new WireException($"field {Field} has the length {length}, but only {end - _at} bytes follow");
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > end - _at)
            throw new WireException($"the end of field {Field} is missing");
        _at += count;
        return bytes.AsSpan(_at - count, count);
    }

    private ulong ReadVarint()
    {
        var value = 0UL;
        for (var shift = 0; shift < 64; shift += 7)
        {
            if (_at == end)
                throw new WireException("the end of a number is missing");
            var part = bytes[_at++];
            if (shift == 63 && part > 1)
                break;
            value |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
                return value;
        }

        throw new WireException("a number has more than 64 bits");
    }
}
