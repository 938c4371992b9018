namespace Raft.Actors.Driver;

/// <summary>Logs how far the reading or writing of a large image has come. It does not own the image.</summary>
/// <param name="image">The image.</param>
/// <param name="thread">Gets the progress.</param>
/// <param name="work">What the node is doing.</param>
/// <param name="totalBytes">The expected size.</param>
internal sealed class ProgressStream(Stream image, INodeThread thread, string work, long totalBytes) : Stream
{
    private const long CheckEveryBytes = 4 << 20, ReportEveryBytes = 256 << 20;

    private long _done;

    /// <summary>Gets the bytes so far, at the beginning and then every few megabytes. It may throw.</summary>
    public Action<long>? Check { get; init; }

    public override bool CanRead => image.CanRead;

    public override bool CanSeek => image.CanSeek;

    public override bool CanWrite => image.CanWrite;

    public override long Length => image.Length;

    public override long Position { get => image.Position; set => image.Position = value; }

    public static void Report(INodeThread thread, string work, long before, long done, long totalBytes)
    {
        if (before / ReportEveryBytes != done / ReportEveryBytes)
            thread.LogProgress(FormattableString.Invariant($"{work}: {done >> 20} of about {totalBytes >> 20} MiB"));
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer) => Count(image.Read(buffer));

    public override int ReadByte() => image.ReadByte();

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer) => image.Write(buffer[..Count(buffer.Length)]);

    public override long Seek(long offset, SeekOrigin origin) => image.Seek(offset, origin);

    public override void Flush() => image.Flush();

    public override void SetLength(long value) => image.SetLength(value);

    private int Count(int bytes)
    {
        if (_done == 0 || _done / CheckEveryBytes != (_done + bytes) / CheckEveryBytes)
            Check?.Invoke(_done);
        Report(thread, work, _done, _done + bytes, totalBytes);
        _done += bytes;
        return bytes;
    }
}
