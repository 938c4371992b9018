namespace Raft.Actors.Store;

/// <summary>
/// Reads numbers and items of images. A damaged image gives a <see cref="FormatException"/> or an
/// <see cref="EndOfStreamException"/>.
/// </summary>
internal sealed class ItemReader(BinaryReader reader)
{
    // The most bytes to reserve before they are read, because a damaged length can be very large.
    private const int ReadStep = 64 * 1024;

    private byte[] _keys = new byte[ReadStep];
    private byte[] _values = new byte[ReadStep];

    /// <summary>Reads a byte.</summary>
    public byte Byte() => reader.ReadByte();

    /// <summary>Reads a yes or no.</summary>
    public bool Flag() => reader.ReadBoolean();

    /// <summary>Reads a number, which is never negative.</summary>
    public long Number() => reader.Read7BitEncodedInt64() is >= 0 and var number
        ? number
        : throw new FormatException("negative number");

    /// <summary>Reads the id of a lease, which can be negative.</summary>
    public long Id() => reader.Read7BitEncodedInt64();

    /// <summary>Reads a key without a value.</summary>
    public ReadOnlySpan<byte> Key() => Blob(ref _keys);

    /// <summary>Reads an item with all its fields.</summary>
    public StoredItem Item() => StoredItem.Copy(
        Key(), Blob(ref _values), Number(), Number(), Number(), Number(), Id());

    /// <summary>Reads an item of an image without history.</summary>
    public StoredItem PlainItem() => StoredItem.Copy(Key(), Blob(ref _values), Number(), Number());

    /// <summary>Whether nothing follows.</summary>
    public bool IsAtEnd() => ByteOrEnd() is null;

    /// <summary>The next byte, or null at the end.</summary>
    public byte? ByteOrEnd() => reader.BaseStream.ReadByte() is >= 0 and var next ? (byte)next : null;

    /// <summary>Reads into a buffer that the next item uses again, because an image can be very large.</summary>
    private ReadOnlySpan<byte> Blob(ref byte[] buffer)
    {
        var length = reader.Read7BitEncodedInt();
        if (length < 0)
            throw new FormatException("negative length");
        for (var read = 0; read < length;)
        {
            var step = Math.Min(ReadStep, length - read);
            if (buffer.Length < read + step)
                Array.Resize(ref buffer, Math.Max(read + step, buffer.Length * 2));
            var got = reader.Read(buffer.AsSpan(read, step));
            read += got > 0 ? got : throw new EndOfStreamException();
        }

        return buffer.AsSpan(0, length);
    }
}
