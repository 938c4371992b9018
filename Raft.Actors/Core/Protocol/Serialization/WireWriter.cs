using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>
/// Writes the wire format of Protocol Buffers into a pooled buffer. As in proto3, it does not write a field with its
/// default value.
/// </summary>
internal sealed class WireWriter : IDisposable
{
    private const int LargeBytes = 2048;

    private byte[] _buffer = RentedBytes.Rent(512);
    private int _length;
    private List<(int At, ReadOnlyMemory<byte> Bytes)>? _large;     // fields that belong between the buffer's bytes

    /// <summary>The number of written bytes.</summary>
    public int Length => checked(_length + (_large?.Sum(static one => one.Bytes.Length) ?? 0));

    /// <summary>Writes the fields 1, 2, 3 … of a message that has only numbers.</summary>
    public void Numbers(params ReadOnlySpan<long> values)
    {
        for (var i = 0; i < values.Length; i++)
            Number(i + 1, values[i]);
    }

    /// <summary>Writes an int64, an int32, an enum or a bool.</summary>
    public void Number(int field, long value)
    {
        if (value != 0)
            Write(field, WireKind.Varint, value);
    }

    /// <summary>
    /// Writes an <c>optional int64</c>. The field is absent if the value is null, and present if it is 0.
    /// </summary>
    public void NumberOrNull(int field, long? value)
    {
        if (value is { } number)
            Write(field, WireKind.Varint, number);
    }

    /// <summary>Writes a fixed32.</summary>
    public void Fixed32(int field, uint value)
    {
        if (value == 0)
            return;
        Tag(field, WireKind.Fixed32);
        BinaryPrimitives.WriteUInt32LittleEndian(Take(sizeof(uint)), value);
    }

    /// <summary>Writes an sfixed64.</summary>
    public void Fixed64(int field, long value)
    {
        if (value == 0)
            return;
        Tag(field, WireKind.Fixed64);
        BinaryPrimitives.WriteInt64LittleEndian(Take(sizeof(long)), value);
    }

    /// <summary>Writes a string.</summary>
    public void Text(int field, string value)
    {
        if (value.Length == 0)
            return;
        var length = Encoding.UTF8.GetByteCount(value);
        Write(field, WireKind.Delimited, length);
        Encoding.UTF8.GetBytes(value, Take(length));
    }

    /// <summary>Writes a node's name. It refuses an invalid name before the name is sent or stored.</summary>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    public void Node(int field, NodeId node)
    {
        if (!NodeId.IsValid(node.Value))
            throw new ArgumentException($"'{node}' is not a valid name of a node", nameof(node));
        Text(field, node.Value);
    }

    /// <summary>Writes bytes. They must not change afterwards, because large ones are not copied yet.</summary>
    public void Bytes(int field, ReadOnlyMemory<byte> value)
    {
        HeadOfBytes(field, value.Length);
        if (value.Length < LargeBytes)
            value.Span.CopyTo(Take(value.Length));
        else
            (_large ??= []).Add((_length, value));
    }

    /// <summary>Writes what comes before bytes of a given length.</summary>
    public void HeadOfBytes(int field, int length)
    {
        if (length > 0)
            Write(field, WireKind.Delimited, length);
    }

    /// <summary>Starts to write a message within the message.</summary>
    /// <returns>The argument for <see cref="Close"/>.</returns>
    public int Open(int field)
    {
        Tag(field, WireKind.Delimited);
        Take(1);
        return _length;
    }

    /// <summary>Ends a message within the message, and writes its length before it.</summary>
    public void Close(int start)
    {
        var large = CollectionsMarshal.AsSpan(_large);
        var (buffered, length, first) = (_length - start, _length - start, large.Length);
        while (first > 0 && large[first - 1].At > start)
            length = checked(length + large[--first].Bytes.Length);
        var more = Varint.SizeOf(length) - 1;
        if (more > 0)
        {
            Take(more);
            _buffer.AsSpan(start, buffered).CopyTo(_buffer.AsSpan(start + more));
            foreach (ref var inside in large[first..])
                inside.At += more;
        }

        Varint.Write(_buffer.AsSpan(start - 1), length);
    }

    /// <summary>Copies the written bytes. The target has room for <see cref="Length"/> of them.</summary>
    public void CopyTo(Span<byte> target)
    {
        var (from, shift) = (0, 0);
        foreach (var (at, large) in CollectionsMarshal.AsSpan(_large))
        {
            _buffer.AsSpan(from..at).CopyTo(target[(shift + from)..]);
            large.Span.CopyTo(target[(shift + at)..]);
            (from, shift) = (at, shift + large.Length);
        }

        _buffer.AsSpan(from.._length).CopyTo(target[(shift + from)..]);
    }

    /// <summary>Returns the written bytes, after <paramref name="room"/> free bytes for a header.</summary>
    public byte[] ToArray(int room = 0)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(checked(room + Length));
        CopyTo(bytes.AsSpan(room));
        return bytes;
    }

    public void Dispose()
    {
        RentedBytes.Return(_buffer);
        _buffer = [];
    }

    private void Tag(int field, WireKind kind)
    {
        Reserve(2 * Varint.MaxBytes);           // also for the number that follows
        _length += Varint.Write(_buffer.AsSpan(_length), ((long)field << 3) | (uint)kind);
    }

    private void Write(int field, WireKind kind, long number)
    {
        Tag(field, kind);
        _length += Varint.Write(_buffer.AsSpan(_length), number);
    }

    private Span<byte> Take(int count)
    {
        Reserve(count);
        var taken = _buffer.AsSpan(_length, count);
        _length += count;
        return taken;
    }

    private void Reserve(int count)
    {
        if (count > _buffer.Length - _length)
            Grow(count);
    }

    private void Grow(int count)
    {
        var wanted = (int)Math.Min(Array.MaxLength, Math.Max(2L * _buffer.Length, (long)_length + count));
        var larger = RentedBytes.Rent(wanted);
        _buffer.AsSpan(0, _length).CopyTo(larger);
        RentedBytes.Return(_buffer);
        _buffer = larger;
    }
}
