using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Actors.Machines;

/// <summary>Writes the fields of commands and answers: bytes, variable-length integers, texts and blobs.</summary>
/// <param name="capacity">The expected number of bytes. The buffer grows if it needs more.</param>
internal sealed class CompactWriter(int capacity = 64)
{
    private byte[] _buffer = GC.AllocateUninitializedArray<byte>(capacity);
    private int _length;

    public ReadOnlyMemory<byte> Written => _buffer.AsMemory(0, _length);

    /// <summary>Begins again, with the same memory.</summary>
    public void Clear() => _length = 0;

    public CompactWriter Byte(byte value)
    {
        Take(1)[0] = value;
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
        Varint.Write(Take(Varint.SizeOf(value)), value);
        return this;
    }

    /// <summary>Writes any number with eight bytes.</summary>
    public CompactWriter Fixed(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(Take(sizeof(long)), value);
        return this;
    }

    public CompactWriter Checksum(uint value)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(Take(sizeof(uint)), value);
        return this;
    }

    public CompactWriter Blob(ReadOnlySpan<byte> value) => Number(value.Length).Raw(value);

    /// <summary>Writes bytes without their length.</summary>
    public CompactWriter Raw(ReadOnlySpan<byte> value)
    {
        value.CopyTo(Take(value.Length));
        return this;
    }

    public CompactWriter Text(string value)
    {
        var length = Encoding.UTF8.GetByteCount(value);
        Number(length);
        Encoding.UTF8.GetBytes(value, Take(length));
        return this;
    }

    /// <summary>Adds bytes that the caller fills.</summary>
    public Span<byte> Take(int count)
    {
        var end = checked(_length + count);
        if (end > _buffer.Length)
            Array.Resize(ref _buffer, Math.Max(end, (int)Math.Min(Array.MaxLength, 2L * _buffer.Length)));
        _length = end;
        return _buffer.AsSpan(end - count, count);
    }
}

/// <summary>
/// Reads the bytes of a <see cref="CompactWriter"/>. After the first invalid field the reader is <see cref="Broken"/>,
/// and all its results are empty.
/// </summary>
internal struct CompactReader(ReadOnlyMemory<byte> bytes)
{
    private int _at;

    public bool Broken { get; private set; }

    /// <summary>Whether all bytes were read and all fields were valid.</summary>
    public readonly bool Complete => !Broken && _at == bytes.Length;

    public byte Byte() => _at < bytes.Length ? bytes.Span[_at++] : Break<byte>();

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

    public uint Checksum() =>
        Take(sizeof(uint)) is { IsEmpty: false } value ? BinaryPrimitives.ReadUInt32LittleEndian(value.Span) : 0;

    public ReadOnlyMemory<byte> Blob() => Take(Number());

    private ReadOnlyMemory<byte> Take(long length)
    {
        if (length > bytes.Length - _at)
            return Break<ReadOnlyMemory<byte>>();
        var value = bytes.Slice(_at, (int)length);
        _at += (int)length;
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
        _at = bytes.Length;
        return default;
    }
}
