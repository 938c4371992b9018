using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace Raft.Actors.Machines;

/// <summary>Writes the fields of commands and answers: bytes, variable-length integers, texts and blobs.</summary>
internal sealed class CompactWriter
{
    private readonly ArrayBufferWriter<byte> _buffer;

    /// <param name="capacity">The expected number of bytes. The buffer grows if it needs more.</param>
    public CompactWriter(int capacity = 64) => _buffer = new ArrayBufferWriter<byte>(Math.Max(capacity, 16));

    public ReadOnlyMemory<byte> Written => _buffer.WrittenMemory;

    /// <summary>Begins again, with the same memory.</summary>
    public void Clear() => _buffer.ResetWrittenCount();

    public CompactWriter Byte(byte value)
    {
        _buffer.GetSpan(1)[0] = value;
        _buffer.Advance(1);
        return this;
    }

    public CompactWriter Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    /// <summary>Writes a number with seven bits per byte, the lowest first. The number must not be negative.</summary>
    public CompactWriter Number(long value)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        return Signed(value);
    }

    /// <summary>Writes any number. One that is not negative has the bytes of <see cref="Number"/>.</summary>
    public CompactWriter Signed(long value)
    {
        var rest = (ulong)value;
        for (; rest >= 0x80; rest >>= 7)
            Byte((byte)(rest | 0x80));
        return Byte((byte)rest);
    }

    /// <summary>Writes any number with eight bytes.</summary>
    public CompactWriter Fixed(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.GetSpan(sizeof(long)), value);
        _buffer.Advance(sizeof(long));
        return this;
    }

    public CompactWriter Blob(ReadOnlySpan<byte> value)
    {
        Number(value.Length);
        _buffer.Write(value);
        return this;
    }

    public CompactWriter Text(string value)
    {
        var length = Encoding.UTF8.GetByteCount(value);
        Number(length);
        Encoding.UTF8.GetBytes(value, _buffer.GetSpan(length));
        _buffer.Advance(length);
        return this;
    }
}

/// <summary>
/// Reads the bytes of a <see cref="CompactWriter"/>. After the first invalid field the reader is <see cref="Broken"/>,
/// and all its results are empty.
/// </summary>
internal struct CompactReader(ReadOnlyMemory<byte> bytes)
{
    private ReadOnlyMemory<byte> _rest = bytes;

    public bool Broken { get; private set; }

    /// <summary>Whether all bytes were read and all fields were valid.</summary>
    public readonly bool Complete => !Broken && _rest.IsEmpty;

    public byte Byte()
    {
        if (_rest.IsEmpty)
            return Break<byte>();
        var value = _rest.Span[0];
        _rest = _rest[1..];
        return value;
    }

    public bool Flag() => Byte() switch
    {
        0 => false,
        1 => true,
        _ => Break<bool>(),
    };

    /// <summary>Reads a byte that is at most <paramref name="most"/>.</summary>
    public byte UpTo(byte most) => Byte() is var value && value <= most ? value : Break<byte>();

    /// <summary>Makes the reader <see cref="Broken"/> and returns <paramref name="instead"/>.</summary>
    public T Fail<T>(T instead)
    {
        Break<T>();
        return instead;
    }

    public long Number() => Bits(63);

    public long Signed() => Bits(64);

    private long Bits(int most)
    {
        var value = 0UL;
        for (var shift = 0; shift < most; shift += 7)
        {
            var next = Byte();
            value |= (ulong)(next & 0x7F) << shift;
            // Only a negative number has a tenth byte.
            if (next < 0x80)
                return Broken || (shift == 63 && next != 1) ? Break<long>() : (long)value;
        }
        return Break<long>();
    }

    public long Fixed()
    {
        var value = Take(sizeof(long));
        return value.IsEmpty ? 0 : BinaryPrimitives.ReadInt64LittleEndian(value.Span);
    }

    public ReadOnlyMemory<byte> Blob() => Take(Number());

    private ReadOnlyMemory<byte> Take(long length)
    {
        if (length > _rest.Length)
            return Break<ReadOnlyMemory<byte>>();
        var value = _rest[..(int)length];
        _rest = _rest[(int)length..];
        return value;
    }

    public string Text() => Encoding.UTF8.GetString(Utf8Text().Span);

    /// <summary>Reads a text as bytes of valid UTF-8.</summary>
    public ReadOnlyMemory<byte> Utf8Text()
    {
        var text = Blob();
        return Utf8.IsValid(text.Span) ? text : Break<ReadOnlyMemory<byte>>();
    }

    private T? Break<T>()
    {
        Broken = true;
        _rest = default;
        return default;
    }
}
