using Raft.Actors.Protocol;

namespace Raft.Actors.Client;

/// <summary>A part of a file, for reading. It shares the position of the file.</summary>
internal sealed class FileSection(Stream file, long start, long length, bool ownsFile = true) : SimpleStream
{
    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override long Length => length;

    public override long Position
    {
        get => file.Position - start;
        set => file.Position = start + value;
    }

    public override int Read(Span<byte> buffer) =>
        file.Read(buffer[..(int)Math.Clamp(length - Position, 0, buffer.Length)]);

    public override long Seek(long offset, SeekOrigin origin) => Position = origin switch
    {
        SeekOrigin.Begin => offset,
        SeekOrigin.Current => Position + offset,
        _ => Length + offset,
    };

    protected override void Dispose(bool disposing)
    {
        if (ownsFile)
            file.Dispose();
        base.Dispose(disposing);
    }
}
