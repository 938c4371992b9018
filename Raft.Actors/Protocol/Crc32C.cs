using System.Buffers.Binary;
using System.Numerics;

namespace Raft.Actors.Protocol;

/// <summary>
/// CRC-32C (Castagnoli), the checksum of journal records, snapshots and their chunks. Processors have an instruction
/// for it.
/// </summary>
internal static class Crc32C
{
    private const int LaneBytes = 512;

    // What a lane of zeros makes of each byte of a checksum.
    private static readonly uint[] Shifts =
        [.. Enumerable.Range(0, 4 * 256).Select(i => Serial((uint)(i % 256) << (i / 256 * 8), new byte[LaneBytes]))];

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
    public static uint Append(uint checksum, ReadOnlySpan<byte> bytes)
    {
        // The instruction takes three cycles, and the processor can begin one in each. So three lanes run side by side.
        // A CRC is linear: each lane's result is shifted past the next lane, and added to it.
        var crc = ~checksum;
        for (; bytes.Length >= 3 * LaneBytes; bytes = bytes[(3 * LaneBytes)..])
        {
            var lanes = bytes[..(3 * LaneBytes)];
            uint second = 0, third = 0;
            for (var at = 0; at < LaneBytes; at += sizeof(ulong))
            {
                crc = BitOperations.Crc32C(crc, WordAt(lanes, at));
                second = BitOperations.Crc32C(second, WordAt(lanes, at + LaneBytes));
                third = BitOperations.Crc32C(third, WordAt(lanes, at + (2 * LaneBytes)));
            }

            crc = Shift(Shift(crc) ^ second) ^ third;
        }

        return ~Serial(crc, bytes);
    }

    private static ulong WordAt(ReadOnlySpan<byte> bytes, int at) =>
        BinaryPrimitives.ReadUInt64LittleEndian(bytes.Slice(at, sizeof(ulong)));

    private static uint Shift(uint crc) =>
        Shifts[(byte)crc] ^ Shifts[256 + (byte)(crc >> 8)]
        ^ Shifts[512 + (byte)(crc >> 16)] ^ Shifts[768 + (crc >> 24)];

    private static uint Serial(uint crc, ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length >= sizeof(ulong))
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[sizeof(ulong)..];
        }

        foreach (var single in bytes)
            crc = BitOperations.Crc32C(crc, single);
        return crc;
    }
}
