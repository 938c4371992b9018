using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// Writes a large file with an fsync every few megabytes. The journal's fsync waits for any other on the same disk, so
/// a single one at the end would stop all commits until the whole file is written. It does not own the file.
/// </summary>
internal sealed class SyncedInSteps(FileStream file) : SimpleStream
{
    private const int StepBytes = 2 << 20;

    private long _unsynced;

    public override bool CanSeek => true;

    public override bool CanWrite => true;

    public override long Length => file.Length;

    public override long Position { get => file.Position; set => file.Position = value; }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        file.Write(buffer);
        if ((_unsynced += buffer.Length) < StepBytes)
            return;
        _unsynced = 0;
        DurableFile.WriteOut(file);
    }

    public override void Flush() => file.Flush();

    public override long Seek(long offset, SeekOrigin origin) => file.Seek(offset, origin);

    public override void SetLength(long value) => file.SetLength(value);
}
