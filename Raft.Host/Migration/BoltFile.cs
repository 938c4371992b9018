using System.Collections;
using System.Security.Cryptography;
using System.Text;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Raft.Host.Migration;

/// <summary>A key of a bucket, and the place of its value in the file.</summary>
internal readonly record struct BoltEntry(byte[] Key, long ValueAt, long ValueBytes, bool IsBucket);

/// <summary>
/// Reads a database of bbolt, the format of etcd's snapshots: buckets of sorted keys, each a tree of pages. It trusts
/// no number in the file. A page belongs to one place in a tree and elements do not overlap, so reading a bucket takes
/// at most the time of reading the file. Damage is an <see cref="InvalidDataException"/>.
/// </summary>
internal sealed class BoltFile
{
    /// <summary>The most levels of a tree. A branch has two children or more, so no file needs as many.</summary>
    public const int MaxDepth = 32;

    /// <summary>The longest key that bbolt writes.</summary>
    public const int MaxKeyBytes = 32 << 10;

    // 1 TiB with the usual pages. Reading a bucket needs one bit for each page.
    private const long MaxPages = 1 << 28;
    private const int MinPageBytes = 512, MaxPageBytes = 64 << 10;
    private const int HeadBytes = 16, ElementBytes = 16, BucketBytes = 16, MetaBytes = 64, MetaPages = 2;
    private const ushort Branch = 1, Leaf = 2;
    private const uint Magic = 0xED0CDAED, Version = 2;

    private readonly Stream _file;
    private readonly int _pageBytes;
    private readonly long _pages, _root;

    private BoltFile(Stream file, long length)
    {
        _file = file;
        var first = ReadMeta(0, length);
        var second = ReadMeta(first.PageBytes, length);
        // bbolt would use the other page if one is damaged. That is an earlier state, so this reader does not.
        (_pageBytes, _root, _pages, _) = second.Transaction > first.Transaction ? second : first;
        if (first.PageBytes != second.PageBytes)
            throw Damaged("its two first pages have different page sizes");
        if (_pages is < MetaPages or > MaxPages)
            throw Damaged($"it says that it has {_pages} pages, and the limit is {MaxPages}");
        if (_pages * _pageBytes > length)
            throw Damaged($"its end is missing: it has {length} of {_pages * _pageBytes} bytes");
    }

    /// <summary>The SHA-256 of the database.</summary>
    public required byte[] Digest { get; init; }

    /// <summary>Whether the file has that hash at its end.</summary>
    public required bool HasHash { get; init; }

    /// <summary>Whether a file begins like a database. It is at its start again afterwards.</summary>
    public static bool Begins(Stream file)
    {
        Span<byte> start = stackalloc byte[HeadBytes + sizeof(uint)];
        var read = file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        file.Position = 0;
        var magic = ReadUInt32LittleEndian(start[HeadBytes..]);
        return read == start.Length && (magic == Magic || ReverseEndianness(magic) == Magic);
    }

    /// <summary>Opens a file, and checks the hash that <c>etcdctl snapshot save</c> has after the database.</summary>
    /// <param name="file">The file. It must be able to seek.</param>
    /// <param name="needsHash">Whether a file without a hash is refused.</param>
    /// <param name="progress">Gets the bytes that are read.</param>
    public static BoltFile Open(Stream file, bool needsHash, StepProgress progress)
    {
        var rest = file.Length % MinPageBytes;
        var hasHash = rest == SHA256.HashSizeInBytes;
        if (rest != 0 && !hasHash)
            throw Damaged("its end is missing, or more bytes follow it");
        if (needsHash && !hasHash)
            throw new InvalidDataException(
                "this snapshot of etcd has no hash, so its end may be missing. Use a file of etcdctl snapshot save, "
                + "or add --skip-hash-check for a copy of member/snap/db");
        var length = file.Length - rest;
        var digest = HashOf(file, length, progress);
        if (hasHash && !Read(file, length, digest.Length).AsSpan().SequenceEqual(digest))
            throw Damaged("its SHA-256 is wrong");
        return new BoltFile(file, length) { Digest = digest, HasHash = hasHash };
    }

    /// <summary>The error for a damaged file.</summary>
    public static InvalidDataException Damaged(string reason) => new($"the snapshot of etcd is damaged: {reason}");

    /// <summary>The entries of a bucket in the order of their keys, or null if there is no such bucket.</summary>
    public IEnumerable<BoltEntry>? Bucket(string name)
    {
        var key = Encoding.UTF8.GetBytes(name);
        var found = Entries(_root, null).Where(entry => entry.Key.AsSpan().SequenceEqual(key)).ToList();
        if (found is not [var bucket])
            return null;
        if (!bucket.IsBucket || bucket.ValueBytes < BucketBytes)
            throw Damaged($"'{name}' is not a bucket");
        // A small bucket has its only page in the value.
        var root = ReadInt64LittleEndian(Read(_file, bucket.ValueAt, BucketBytes));
        return Entries(root, root == 0 ? (bucket.ValueAt + BucketBytes, bucket.ValueAt + bucket.ValueBytes) : null);
    }

    /// <summary>Reads bytes of a value. The caller limits their number.</summary>
    public byte[] Read(long at, int bytes) => Read(_file, at, bytes);

    private static byte[] Read(Stream file, long at, int count)
    {
        var bytes = new byte[count];
        file.Position = at;
        return file.ReadAtLeast(bytes, count, throwOnEndOfStream: false) == count
            ? bytes
            : throw Damaged("its end is missing");
    }

    private static byte[] HashOf(Stream file, long length, StepProgress progress)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        progress.Begin("checking the hash", length);
        for (var at = 0L; at < length; at += MaxPageBytes)
        {
            var part = Read(file, at, (int)Math.Min(MaxPageBytes, length - at));
            hash.AppendData(part);
            progress.Add(part.Length);
        }

        return hash.GetHashAndReset();
    }

    private static ulong Fnv1A(ReadOnlySpan<byte> bytes)
    {
        var hash = 14695981039346656037;
        foreach (var one in bytes)
            hash = (hash ^ one) * 1099511628211;
        return hash;
    }

    private (int PageBytes, long Root, long Pages, ulong Transaction) ReadMeta(long at, long length)
    {
        if (at + HeadBytes + MetaBytes > length)
            throw Damaged("its end is missing");
        var meta = Read(at + HeadBytes, MetaBytes).AsSpan();
        if (ReadUInt32BigEndian(meta) == Magic)
            throw new InvalidDataException(
                "snapshots of etcd from big-endian machines are not supported. Copy the keys with etcdctl make-mirror");
        if (ReadUInt32LittleEndian(meta) != Magic || ReadUInt64LittleEndian(meta[56..]) != Fnv1A(meta[..56]))
            throw Damaged($"the checksum of the page at byte {at} is wrong");
        if (ReadUInt32LittleEndian(meta[4..]) is not Version and var version)
            throw new InvalidDataException($"this snapshot of etcd has bbolt's format {version}, and not {Version}");
        var pageBytes = ReadInt32LittleEndian(meta[8..]);
        return pageBytes is >= MinPageBytes and <= MaxPageBytes && int.IsPow2(pageBytes)
            ? (pageBytes, ReadInt64LittleEndian(meta[16..]), ReadInt64LittleEndian(meta[40..]),
                ReadUInt64LittleEndian(meta[48..]))
            : throw Damaged($"its page size is {pageBytes}");
    }

    private IEnumerable<BoltEntry> Entries(long root, (long Start, long End)? inline)
    {
        var used = new BitArray((int)_pages);
        byte[]? last = null;
        foreach (var entry in Below(inline ?? Claim(root, used), 1, used))
        {
            if (last is not null && last.AsSpan().SequenceCompareTo(entry.Key) >= 0)
                throw Damaged($"the key before byte {entry.ValueAt} is not in order");
            last = entry.Key;
            yield return entry;
        }
    }

    /// <summary>The place of a page, with the pages that continue it.</summary>
    private (long Start, long End) Claim(long page, BitArray used)
    {
        if (page < MetaPages || page >= _pages)
            throw Damaged($"it refers to page {page}, and has {_pages}");
        var head = Read(page * _pageBytes, HeadBytes).AsSpan();
        var end = page + 1 + ReadUInt32LittleEndian(head[12..]);
        if (ReadInt64LittleEndian(head) != page || end > _pages)
            throw Damaged($"the header of page {page} is wrong");
        for (var one = (int)page; one < end; one++)
            used[one] = !used[one] ? true : throw Damaged($"page {one} is used twice");
        return (page * _pageBytes, end * _pageBytes);
    }

    private IEnumerable<BoltEntry> Below((long Start, long End) page, int depth, BitArray used)
    {
        if (depth > MaxDepth)
            throw Damaged($"a tree has more than {MaxDepth} levels");
        var (kind, elements) = ElementsOf(page);
        var free = page.Start + HeadBytes + elements.Length;
        for (var at = 0; at < elements.Length; at += ElementBytes)
        {
            if (kind == Branch)
            {
                var child = Claim(ReadInt64LittleEndian(elements.AsSpan(at + 8)), used);
                foreach (var entry in Below(child, depth + 1, used))
                    yield return entry;
                continue;
            }

            long Field(int number) => ReadUInt32LittleEndian(elements.AsSpan(at + (number * sizeof(uint))));
            var (keyAt, keyBytes, valueBytes) = (page.Start + HeadBytes + at + Field(1), Field(2), Field(3));
            if (keyAt < free || keyBytes is 0 or > MaxKeyBytes || keyAt + keyBytes + valueBytes > page.End)
                throw Damaged($"element {at / ElementBytes} of the page at byte {page.Start} is not in its place");
            free = keyAt + keyBytes + valueBytes;
            yield return new BoltEntry(Read(keyAt, (int)keyBytes), keyAt + keyBytes, valueBytes, (Field(0) & 1) != 0);
        }
    }

    private (ushort Kind, byte[] Elements) ElementsOf((long Start, long End) page)
    {
        var head = Read(page.Start, HeadBytes).AsSpan();
        var (kind, bytes) = (ReadUInt16LittleEndian(head[8..]), ReadUInt16LittleEndian(head[10..]) * ElementBytes);
        return (kind == Leaf || (kind == Branch && bytes > 0)) && page.Start + HeadBytes + bytes <= page.End
            ? (kind, Read(page.Start + HeadBytes, bytes))
            : throw Damaged($"the page at byte {page.Start} is neither a branch nor a leaf");
    }
}
