using Raft.Actors.Protocol;

namespace Raft.Actors.Consensus;

/// <summary>
/// The progress of an image that a leader sends. The bytes themselves are on the disk. It accepts only the next missing
/// chunk, so repeated and late chunks do no harm.
/// </summary>
/// <param name="header">The snapshot.</param>
/// <param name="stored">The number of bytes that are on the disk already.</param>
/// <param name="checksum">The CRC-32C of those bytes.</param>
internal sealed class SnapshotAssembly(SnapshotHeader header, long stored = 0, uint checksum = 0)
{
    private uint _checksum = checksum;

    /// <summary>The snapshot.</summary>
    public SnapshotHeader Header => header;

    /// <summary>The position of the first byte that has not arrived.</summary>
    public long NextOffset { get; private set; } = stored;

    /// <summary>The position of the first byte that is not on the disk.</summary>
    public long Stored { get; private set; } = stored;

    /// <summary>The term and the round of the last chunk.</summary>
    public (long Term, long Round) LastChunk { get; set; }

    /// <summary>Whether the whole image is on the disk.</summary>
    public bool IsComplete => Stored == header.SizeBytes;

    /// <summary>Whether the whole image has the checksum in the leader's header.</summary>
    public bool IsSound => _checksum == header.Checksum;

    /// <summary>
    /// Accepts a chunk and returns the part to store. Returns null if the chunk is damaged or is not the next one.
    /// </summary>
    public ImagePart? Take(InstallSnapshot chunk)
    {
        if (chunk.Offset != NextOffset || chunk.Offset + chunk.Data.Length > header.SizeBytes
            || Crc32C.Of(chunk.Data.Span) != chunk.Checksum)
            return null;
        NextOffset += chunk.Data.Length;
        _checksum = Crc32C.Append(_checksum, chunk.Data.Span);
        return new ImagePart(header, chunk.Offset, _checksum, chunk.Data);
    }

    /// <summary>Records that all bytes before <paramref name="offset"/> are on the disk.</summary>
    public void StoredTo(long offset) => Stored = Math.Max(Stored, offset);
}
