using System.Security.Cryptography;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary>Writes databases of bbolt, with trees of random shapes. <c>EtcdMoveSpecs</c> has files of etcd.</summary>
/// <param name="random">Decides the shapes.</param>
/// <param name="pageBytes">The page size.</param>
internal sealed class BoltWriter(Random random, int pageBytes = 512)
{
    private const int Head = 16, Element = 16;

    private readonly List<byte[]> _pages = [];
    private long _next = 2;

    /// <summary>The most entries of a leaf, and children of a branch.</summary>
    public int Width { get; init; } = random.Next(2, 9);

    /// <summary>A database with its hash, as <c>etcdctl snapshot save</c> writes it.</summary>
    public static byte[] WithHash(byte[] database) => [.. database, .. SHA256.HashData(database)];

    /// <summary>Writes the entries of a bucket. Returns its value in the root.</summary>
    public byte[] Bucket(IEnumerable<(byte[] Key, byte[] Value)> entries)
    {
        var sorted = Sorted(entries);
        return sorted.Count <= Width && random.Next(2) == 0
            ? [.. new byte[16], .. Leaf(sorted, 0)]
            : BucketAt(Tree(sorted, 0));
    }

    /// <summary>The value of a bucket with this root.</summary>
    public static byte[] BucketAt(long root) => [.. BitConverter.GetBytes(root), .. new byte[8]];

    /// <summary>Writes a branch. Returns its page.</summary>
    public long Branch(params long[] children)
    {
        var page = NewPage(1, children.Length, 0);
        for (var at = 0; at < children.Length; at++)
            WriteInt64LittleEndian(page.AsSpan(Head + (at * Element) + 8), children[at]);
        return Add(page);
    }

    /// <summary>Writes a tree. Returns its root.</summary>
    public long Tree(IReadOnlyList<(byte[] Key, byte[] Value)> entries, int flags)
    {
        var level = entries.Chunk(Width).DefaultIfEmpty([]).Select(some => Add(Leaf(some, flags))).ToList();
        while (level.Count > 1)
            level = [.. level.Chunk(Width).Select(Branch)];
        return level[0];
    }

    /// <summary>The database with these buckets.</summary>
    public byte[] Finish(params (string Name, byte[] Bucket)[] buckets)
    {
        var root = Tree(Sorted(buckets.Select(one => (System.Text.Encoding.UTF8.GetBytes(one.Name), one.Bucket))), 1);
        var isFirstNewer = random.Next(2) == 0;
        // The older of the two first pages is of a state without buckets.
        var older = Tree([], 1);
        return
        [
            .. Meta(isFirstNewer ? root : older, isFirstNewer ? 8 : 7),
            .. Meta(isFirstNewer ? older : root, isFirstNewer ? 7 : 8), .. _pages.SelectMany(page => page),
        ];
    }

    private static List<(byte[] Key, byte[] Value)> Sorted(IEnumerable<(byte[] Key, byte[] Value)> entries) =>
        [.. entries.OrderBy(entry => Convert.ToHexString(entry.Key), StringComparer.Ordinal)];

    private static byte[] NewPage(ushort kind, int count, int dataBytes)
    {
        var page = new byte[Head + (count * Element) + dataBytes];
        WriteUInt16LittleEndian(page.AsSpan(8), kind);
        WriteUInt16LittleEndian(page.AsSpan(10), (ushort)count);
        return page;
    }

    private static byte[] Leaf(IReadOnlyList<(byte[] Key, byte[] Value)> entries, int flags)
    {
        var page = NewPage(2, entries.Count, entries.Sum(entry => entry.Key.Length + entry.Value.Length));
        var (element, data) = (Head, Head + (entries.Count * Element));
        foreach (var (key, value) in entries)
        {
            int[] fields = [flags, data - element, key.Length, value.Length];
            Buffer.BlockCopy(fields, 0, page, element, Element);
            key.CopyTo(page, data);
            value.CopyTo(page, data + key.Length);
            (element, data) = (element + Element, data + key.Length + value.Length);
        }

        return page;
    }

    private long Add(byte[] page)
    {
        var (id, count) = (_next, ((page.Length - 1) / pageBytes) + 1);
        Array.Resize(ref page, count * pageBytes);
        WriteInt64LittleEndian(page, id);
        WriteInt32LittleEndian(page.AsSpan(12), count - 1);
        _pages.Add(page);
        _next += count;
        return id;
    }

    private byte[] Meta(long root, long transaction)
    {
        var page = new byte[pageBytes];
        long[] fields = [0xED0CDAED | (2L << 32), pageBytes, root, 0, -1, _next, transaction];
        Buffer.BlockCopy(fields, 0, page, Head, 56);
        var checksum = page.Skip(Head).Take(56)
            .Aggregate(0xCBF29CE484222325, (sum, one) => (sum ^ one) * 0x100000001B3);
        WriteUInt64LittleEndian(page.AsSpan(Head + 56), checksum);
        return page;
    }
}
