using System.Buffers.Binary;

namespace Raft.Actors.Store;

/// <summary>
/// The lowest key that belongs to a page of <see cref="ItemPages"/>, whether it exists or not. It has the beginning of
/// that key within itself, because a search spends most of its time on memory that is not in the processor's cache.
/// </summary>
internal readonly struct PageStart(ReadOnlySpan<byte> key)
{
    private const int PrefixBytes = 16;

    private readonly UInt128 _prefix = PrefixOf(key);
    private readonly byte[] _key = key.ToArray();

    /// <summary>The page of a key: the last one that begins at the key or before it, or else the first one.</summary>
    public static int Find(ReadOnlySpan<PageStart> starts, ReadOnlySpan<byte> key)
    {
        var (low, high, prefix) = (1, starts.Length, PrefixOf(key));
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = starts[middle].IsAfter(key, prefix) ? (low, middle) : (middle + 1, high);
        }

        return low - 1;
    }

    /// <summary>The beginning of a key as a number. Keys with different numbers are in the order of these.</summary>
    private static UInt128 PrefixOf(ReadOnlySpan<byte> key)
    {
        Span<byte> padded = stackalloc byte[PrefixBytes];
        padded.Clear();
        key[..Math.Min(key.Length, PrefixBytes)].CopyTo(padded);
        return BinaryPrimitives.ReadUInt128BigEndian(padded);
    }

    /// <summary>Whether the page begins after a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="prefix">Its <see cref="PrefixOf"/>.</param>
    private bool IsAfter(ReadOnlySpan<byte> key, UInt128 prefix) =>
        _prefix == prefix ? _key.AsSpan().SequenceCompareTo(key) > 0 : _prefix > prefix;
}
