using System.Runtime.InteropServices;

namespace Raft.Actors.Protocol;

/// <summary>
/// The hash of some fields in their order. A set of items has the sum of their hashes, so a change costs the same in a
/// state of any size. Nodes of different versions compare these hashes, so the function never changes. It finds faults,
/// not forgeries.
/// </summary>
/// <param name="Value">The hash of the fields so far.</param>
internal readonly record struct FieldHash(ulong Value)
{
    /// <summary>The hash of no fields.</summary>
    public static FieldHash Empty => default;

    // The finalizer of SplitMix64. A CRC alone is linear, so the differences of two items could cancel in a sum.
    public FieldHash And(ulong number)
    {
        var mixed = (Value ^ number) + 0x9E3779B97F4A7C15;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return new FieldHash(mixed ^ (mixed >> 31));
    }

    public FieldHash And(long number) => And((ulong)number);

    public FieldHash And(bool flag) => And(flag ? 1L : 0L);

    public FieldHash And(ReadOnlySpan<byte> bytes) => And(((ulong)bytes.Length << 32) | Crc32C.Of(bytes));

    public FieldHash And(string? text) => text is null ? And(-1L) : And(MemoryMarshal.AsBytes(text.AsSpan()));

    /// <summary>The sum of the hashes of some items. Their order does not matter.</summary>
    public static ulong Sum<T>(IEnumerable<T> items, Func<T, ulong> hash)
    {
        var sum = 0UL;
        foreach (var item in items)
            sum += hash(item);
        return sum;
    }
}
