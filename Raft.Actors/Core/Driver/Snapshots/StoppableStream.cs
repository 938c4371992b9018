namespace Raft.Actors.Driver;

/// <summary>An image whose reads fail when the node has stopped. That ends the restore of any state machine.</summary>
internal sealed class StoppableStream(Stream image, CancellationToken stopped) : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => image.CanSeek;

    public override bool CanWrite => false;

    public override long Length => image.Length;

    public override long Position
    {
        get => image.Position;
        set => image.Position = value;
    }

    private Stream Source
    {
        get
        {
            stopped.ThrowIfCancellationRequested();
            return image;
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => Source.Read(buffer, offset, count);

    public override int Read(Span<byte> buffer) => Source.Read(buffer);

    public override int ReadByte() => Source.ReadByte();

    public override long Seek(long offset, SeekOrigin origin) => image.Seek(offset, origin);

    public override void Flush() => image.Flush();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
