using System.Numerics;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>A property of each type of single value that can be stored.</summary>
internal sealed record EveryValue(
    bool Flag, char Letter, string Text, byte U8, sbyte I8, short I16, ushort U16, int I32, uint U32, long I64,
    ulong U64, Int128 I128, UInt128 U128, BigInteger Big, float Small, double Real, decimal Money, Guid Id,
    DateTime Time, DateTimeOffset Instant, DateOnly Day, TimeOnly Clock, TimeSpan Span, RaftBytes Bytes,
    DayOfWeek Choice, FileAccess Rights, DayOfWeek? MaybeChoice, TimeSpan? MaybeSpan, decimal? MaybeMoney)
{
    /// <summary>Its numbers are those that an export keeps exactly: 64-bit integers, or up to 15 digits.</summary>
    public static EveryValue Any(Random random)
    {
        var (bits, bytes) = (random.NextInt64(long.MinValue, long.MaxValue), new byte[16]);
        var time = new DateTime(random.NextInt64(TimeSpan.TicksPerDay, DateTime.MaxValue.Ticks), DateTimeKind.Utc);
        random.NextBytes(bytes);
        return new(
            bits > 0, (char)random.Next(1, 0xD800), Of("", "007", "1e5", "ä\"😀"), (byte)bits, (sbyte)bits, (short)bits,
            (ushort)bits, (int)bits, (uint)bits, bits, (ulong)random.NextInt64(), Digits() * (Int128)1e9,
            (UInt128)random.NextInt64(), Digits() * BigInteger.Pow(10, random.Next(12)),
            Of(random.NextSingle(), float.MaxValue, float.NegativeInfinity),
            Of(random.NextDouble(), double.Epsilon, double.PositiveInfinity, double.NaN), Of(Money(), Money(), bits),
            new Guid(bytes), time, new DateTimeOffset(time).ToOffset(TimeSpan.FromHours(-random.Next(12))),
            DateOnly.FromDateTime(time), TimeOnly.FromDateTime(time), new(Digits()), new(bytes.AsSpan(random.Next(17))),
            (DayOfWeek)random.Next(7), (FileAccess)random.Next(5), Of<DayOfWeek?>(null, DayOfWeek.Friday),
            Of<TimeSpan?>(null, TimeSpan.FromMinutes(5)), Of<decimal?>(null, Money()));

        T Of<T>(params T[] values) => values[random.Next(values.Length)];

        long Digits() => random.NextInt64(-999_999_999_999_999, 999_999_999_999_999) / (long)Math.Pow(10, Of(0, 1, 9));

        decimal Money() => Digits() / (decimal)Math.Pow(10, random.Next(12));
    }
}
