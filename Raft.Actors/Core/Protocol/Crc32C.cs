using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Raft.Actors.Protocol;

/// <summary>
/// CRC-32C (Castagnoli), the checksum of journal records, snapshots and their chunks. Processors have an instruction
/// for it.
/// </summary>
internal static class Crc32C
{
    private const int LaneBytes = 512, LaneWords = LaneBytes / sizeof(ulong);

    private const uint Polynomial = 0x82F63B78, XToThe8 = 1u << 23;     // the highest bit stands for 1

    // The factors by which 1, 2, 4 … bytes of zeros multiply a checksum.
    private static readonly uint[] Zeros = [.. Squares(XToThe8).Take(63)];

    // What a lane of zeros makes of each byte of a checksum.
    private static readonly uint[] Shifts =
        [.. Enumerable.Range(0, 4 * 256).Select(i => Rebase(0, (uint)(i % 256) << (i / 256 * 8), LaneBytes))];

    /// <summary>
    /// Adds eight bytes to a CRC. Code that is compiled ahead does not know the processor, so
    /// <see cref="BitOperations"/> asks for it at each word, which takes most of the time.
    /// </summary>
    internal interface IInstruction
    {
        static abstract uint Add(uint crc, ulong word);
    }

    /// <summary>Computes the checksum of <paramref name="bytes"/>.</summary>
    public static uint Of(ReadOnlySpan<byte> bytes) => Append(0, bytes);

    /// <summary>Computes the checksum of a stream, from its position to its end.</summary>
    public static uint Of(Stream bytes)
    {
        var buffer = new byte[64 << 10];
        var checksum = 0u;
        for (int read; (read = bytes.Read(buffer)) > 0;)
            checksum = Append(checksum, buffer.AsSpan(0, read));
        return checksum;
    }

    /// <summary>
    /// Continues a checksum: computes the checksum of the earlier bytes followed by <paramref name="bytes"/>.
    /// </summary>
    public static uint Append(uint checksum, ReadOnlySpan<byte> bytes) =>
        Sse42.X64.IsSupported ? Append<OnX64>(checksum, bytes) : Append<Anywhere>(checksum, bytes);

    /// <summary>The same with a given instruction.</summary>
    internal static uint Append<T>(uint checksum, ReadOnlySpan<byte> bytes)
        where T : struct, IInstruction
    {
        // The instruction takes three cycles, and the processor can begin one in each. So three lanes run side by side.
        // A CRC is linear: each lane's result is shifted past the next lane, and added to it.
        var crc = ~checksum;
        for (; bytes.Length >= 3 * LaneBytes; bytes = bytes[(3 * LaneBytes)..])
        {
            var words = MemoryMarshal.Cast<byte, ulong>(bytes[..(3 * LaneBytes)]);
            uint second = 0, third = 0;
            for (var at = 0; at < LaneWords; at++)
            {
                crc = T.Add(crc, words[at]);
                second = T.Add(second, words[at + LaneWords]);
                third = T.Add(third, words[at + (2 * LaneWords)]);
            }

            crc = Shift(Shift(crc) ^ second) ^ third;
        }

        return ~Serial<T>(crc, bytes);
    }

    /// <summary>
    /// What <see cref="Append"/> would give after another checksum, without reading the bytes again. A CRC is linear,
    /// so the difference of the two checksums only has to pass as many zeros.
    /// </summary>
    /// <param name="appended">What it gave.</param>
    /// <param name="difference">The exclusive or of the two earlier checksums.</param>
    /// <param name="length">The number of the bytes.</param>
    public static uint Rebase(uint appended, uint difference, long length)
    {
        for (; length > 0; length &= length - 1)
            difference = Times(difference, Zeros[BitOperations.TrailingZeroCount(length)]);
        return appended ^ difference;
    }

    private static uint Times(uint one, uint other)
    {
        var product = 0u;
        for (; one != 0; one <<= 1)
            (product, other) = (product ^ (other * (one >> 31)), (other >> 1) ^ (Polynomial * (other & 1)));
        return product;
    }

    private static IEnumerable<uint> Squares(uint factor)
    {
        for (; ; factor = Times(factor, factor))
            yield return factor;
    }

    private static uint Shift(uint crc) =>
        Shifts[(byte)crc] ^ Shifts[256 + (byte)(crc >> 8)]
        ^ Shifts[512 + (byte)(crc >> 16)] ^ Shifts[768 + (crc >> 24)];

    private static uint Serial<T>(uint crc, ReadOnlySpan<byte> bytes)
        where T : struct, IInstruction
    {
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(bytes))
            crc = T.Add(crc, word);
        foreach (var single in bytes[^(bytes.Length % sizeof(ulong))..])
            crc = BitOperations.Crc32C(crc, single);
        return crc;
    }

    /// <summary>The instruction of any processor, or a table if it has none.</summary>
    internal readonly struct Anywhere : IInstruction
    {
        public static uint Add(uint crc, ulong word) =>
            BitOperations.Crc32C(crc, BitConverter.IsLittleEndian ? word : BinaryPrimitives.ReverseEndianness(word));
    }

    private readonly struct OnX64 : IInstruction
    {
        public static uint Add(uint crc, ulong word) => (uint)Sse42.X64.Crc32(crc, word);
    }
}
