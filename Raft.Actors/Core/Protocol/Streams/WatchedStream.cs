namespace Raft.Actors.Protocol;

/// <summary>Passes everything on to another stream, and reports the bytes of each read and write.</summary>
/// <param name="inner">The other stream.</param>
/// <param name="report">Gets the count after a read, and before a write. It can throw to end the work.</param>
/// <param name="ownsInner">Whether to dispose the other stream with this one.</param>
internal sealed class WatchedStream(Stream inner, Action<int> report, bool ownsInner = false) : SimpleStream
{
    public override bool CanRead => inner.CanRead;

    public override bool CanSeek => inner.CanSeek;

    public override bool CanWrite => inner.CanWrite;

    public override long Length => inner.Length;

    public override long Position { get => inner.Position; set => inner.Position = value; }

    public override int Read(Span<byte> buffer)
    {
        var count = inner.Read(buffer);
        report(count);
        return count;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        report(buffer.Length);
        inner.Write(buffer);
    }

    public override long Seek(long offset, SeekOrigin origin) => inner.Seek(offset, origin);

    public override void SetLength(long value) => inner.SetLength(value);

    public override void Flush() => inner.Flush();

    protected override void Dispose(bool disposing)
    {
        if (disposing && ownsInner)
            inner.Dispose();
        base.Dispose(disposing);
    }
}
