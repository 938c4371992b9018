using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Raft.Actors.Protocol;
using Raft.Actors.Store;

namespace Raft.Host.Store;

/// <summary>
/// The items of one result in a temporary file, each with a checksum. It is never synced, so a client that reads soon
/// gets them from the system's cache.
/// </summary>
internal sealed class SpoolFile : IDisposable
{
    /// <summary>How much a reader loads at a time, unless an item has more.</summary>
    public const int BlockBytes = 32 * 1024;

    private const int HeadBytes = 56, ComparedBytes = 4096;

    private readonly SpoolFolder _folder;
    private readonly FileStream _stream;
    private readonly SafeFileHandle _file;
    private readonly MemoryBudget.Share _room;
    private readonly Timer _idle;
    private volatile bool _isUsed = true;

    public SpoolFile(SpoolFolder folder, FileStream file, MemoryBudget.Share room)
    {
        (_folder, _stream, _file, _room) = (folder, file, file.SafeFileHandle, room);
        _idle = new Timer(_ => CloseIfIdle(), null, folder.IdleTime, folder.IdleTime);
    }

    /// <summary>The offset of the next item.</summary>
    public long Length { get; private set; }

    /// <summary>The size of the largest item.</summary>
    public int LargestBytes { get; private set; }

    /// <summary>The size of an item in the file.</summary>
    public static int SizeOf(KeyVersion item) => HeadBytes + item.Key.Length + item.Value.Length;

    /// <summary>Appends items.</summary>
    /// <exception cref="RefusalException">The disk has no room for them.</exception>
    public void Append(IReadOnlyList<KeyVersion> items)
    {
        _isUsed = true;
        try
        {
            if (!_room.Resize(Length + items.Sum(item => (long)SizeOf(item))) || !_folder.HasRoom)
                throw RefusalException.Of(Limit.ResponseDisk);
            using var block = new MemoryStream();
            foreach (var item in items)
            {
                Append(item, block);
                if (block.Length >= BlockBytes)
                    Write(block);
            }

            Write(block);
        }
        catch (IOException)
        {
            throw RefusalException.Of(Limit.ResponseDisk);
        }
    }

    /// <summary>Reads items that follow each other.</summary>
    /// <exception cref="IOException">The file is damaged, or was idle for too long.</exception>
    public IEnumerable<KeyVersion> Read(long offset, int count)
    {
        for (var block = Load(offset, HeadBytes); count > 0; count--)
        {
            block = block.Length < HeadBytes ? Load(offset, BlockBytes) : block;
            var head = HeadOf(block.Span);
            if (block.Length < head.Size)
                block = Load(offset, Math.Max(count == 1 ? 0 : BlockBytes, head.Size + HeadBytes));
            var item = new KeyVersion(
                block.Slice(HeadBytes, head.KeyBytes), block.Slice(HeadBytes + head.KeyBytes, head.ValueBytes),
                head.Created, head.Modified, head.Term, head.Version, head.Lease);
            yield return Head.Of(item) == head ? item : throw Damaged();
            block = block[head.Size..];
            offset += head.Size;
        }
    }

    /// <summary>Compares the values of two items, and reads them only as far as they are equal.</summary>
    public int CompareValues(long one, long other)
    {
        var (first, second) = (HeadOf(Load(one, HeadBytes).Span), HeadOf(Load(other, HeadBytes).Span));
        var both = Math.Min(first.ValueBytes, second.ValueBytes);
        for (var at = 0; at < both; at += ComparedBytes)
        {
            var count = Math.Min(ComparedBytes, both - at);
            var order = Load(one + HeadBytes + first.KeyBytes + at, count).Span
                .SequenceCompareTo(Load(other + HeadBytes + second.KeyBytes + at, count).Span);
            if (order != 0)
                return order;
        }

        return first.ValueBytes.CompareTo(second.ValueBytes);
    }

    public void Dispose()
    {
        _idle.Dispose();
        _stream.Dispose();
        _room.Dispose();
    }

    private static IOException Damaged() => new("The temporary file of a response is damaged.");

    private Head HeadOf(ReadOnlySpan<byte> bytes) =>
        MemoryMarshal.TryRead<Head>(bytes, out var head) && (head.KeyBytes | head.ValueBytes | head.Size) >= 0
        && head.Size <= LargestBytes ? head : throw Damaged();

    private void Append(KeyVersion item, MemoryStream block)
    {
        LargestBytes = Math.Max(LargestBytes, SizeOf(item));
        block.Write(MemoryMarshal.AsBytes([Head.Of(item)]));
        block.Write(item.Key.Span);
        if (item.Value.Length < BlockBytes)
        {
            block.Write(item.Value.Span);
            return;
        }

        Write(block);
        Write(item.Value.Span);
    }

    private void Write(MemoryStream block)
    {
        Write(block.GetBuffer().AsSpan(0, (int)block.Length));
        block.SetLength(0);
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        RandomAccess.Write(_file, bytes, Length);
        Length += bytes.Length;
    }

    private ReadOnlyMemory<byte> Load(long offset, int most)
    {
        _isUsed = true;
        if (_file.IsClosed)
            throw new IOException("The client has not read its response for too long.");
        var bytes = GC.AllocateUninitializedArray<byte>((int)Math.Min(most, Length - offset));
        for (var at = 0; at < bytes.Length;)
            at += RandomAccess.Read(_file, bytes.AsSpan(at), offset + at) is > 0 and var read ? read : throw Damaged();
        return bytes;
    }

    private void CloseIfIdle()
    {
        if (!_isUsed)
            Dispose();
        _isUsed = false;
    }

    [StructLayout(LayoutKind.Sequential, Size = HeadBytes)]
    private readonly record struct Head(
        int KeyBytes, int ValueBytes, long Created, long Modified, long Term, long Version, long Lease, long Checksum)
    {
        public int Size => HeadBytes + KeyBytes + ValueBytes;

        public static Head Of(KeyVersion item)
        {
            var head = new Head(
                item.Key.Length, item.Value.Length, item.Created, item.Modified, item.Term, item.Version, item.Lease,
                Crc32C.Append(Crc32C.Of(item.Key.Span), item.Value.Span));
            return head with { Checksum = Crc32C.Of(MemoryMarshal.AsBytes([head])) };
        }
    }
}
