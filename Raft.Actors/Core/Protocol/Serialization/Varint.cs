using System.Numerics;
using System.Runtime.CompilerServices;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>Numbers with seven bits per byte, the lowest first, as in Protocol Buffers and BinaryWriter.</summary>
internal static class Varint
{
    /// <summary>The size of a negative number, which is the largest.</summary>
    public const int MaxBytes = 10;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int SizeOf(long number) => (ulong)number < 0x80 ? 1 : (BitOperations.Log2((ulong)number) / 7) + 1;

    /// <summary>Writes a number, and returns its size.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Write(Span<byte> target, long number)
    {
        var (at, rest) = (0, (ulong)number);
        for (; rest >= 0x80; rest >>= 7)
            target[at++] = (byte)(rest | 0x80);
        target[at++] = (byte)rest;
        return at;
    }

    /// <summary>Writes a few numbers at once. The writer's own method calls its stream for each byte.</summary>
    public static void WriteNumbers(this BinaryWriter writer, params ReadOnlySpan<long> numbers)
    {
        Span<byte> bytes = stackalloc byte[numbers.Length * MaxBytes];
        var at = 0;
        foreach (var number in numbers)
            at += Write(bytes[at..], number);
        writer.Write(bytes[..at]);
    }
}
