using System.Buffers.Binary;
using Raft.Actors.Protocol;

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
    private sealed class Rewound(byte first, Stream rest) : SimpleStream
    {
        private bool _hasBegun;

        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            if (_hasBegun || buffer.IsEmpty)
                return rest.Read(buffer);
            (buffer[0], _hasBegun) = (first, true);
            return 1;
        }
    }
}
