using System.Buffers.Binary;

namespace Raft.Actors.Machines;

/// <summary>
/// The image of a class that succeeds another begins with its version. That of a first class has no such mark, so a
/// release without successors can read it.
/// </summary>
internal sealed class VersionedImage(int version, IMachineImage state) : IMachineImage
{
    private const byte Mark = 0xE4;

    /// <summary>Reads the version, and returns it with the rest of the image.</summary>
    public static (int Version, Stream State) Open(Stream image)
    {
        var first = image.ReadByte();
        if (first != Mark)
            return (1, first < 0 ? image : new Rewound((byte)first, image));
        Span<byte> version = stackalloc byte[sizeof(int)];
        image.ReadExactly(version);
        return (BinaryPrimitives.ReadInt32LittleEndian(version), image);
    }

    public void WriteTo(Stream target)
    {
        if (version > 1)
            target.Write([Mark, (byte)version, (byte)(version >> 8), (byte)(version >> 16), (byte)(version >> 24)]);
        state.WriteTo(target);
    }

    /// <summary>A stream with the byte that was read from it, because not every image can seek.</summary>
    private sealed class Rewound(byte first, Stream rest) : Stream
    {
        private bool _hasBegun;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => Length; set => throw new NotSupportedException(); }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override int Read(Span<byte> buffer)
        {
            if (_hasBegun || buffer.IsEmpty)
                return rest.Read(buffer);
            (buffer[0], _hasBegun) = (first, true);
            return 1;
        }

        public override int ReadByte()
        {
            Span<byte> one = stackalloc byte[1];
            return Read(one) == 0 ? -1 : one[0];
        }

        public override void Flush()
        {
        }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
