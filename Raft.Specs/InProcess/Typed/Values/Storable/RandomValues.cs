using System.Collections.Immutable;
using System.Numerics;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>Random values of all storable types.</summary>
internal sealed partial class RandomValues(Random random)
{
    [Flags]
    public enum Colour { None = 0, Red = 1, Blue = 2 }

    /// <param name="size">The most items of the outer collections.</param>
    public Everything Next(int size) => new(
        NextAtoms(), NextTree(3, size), new(Some(size, () => KeyValuePair.Create(Text(), NextTree(1, 2)))),
        new(Some(3, () => KeyValuePair.Create(new Point(Int(), Text()), Some(size, Text).ToImmutableList()))),
        [.. Some(size, () => (Text(), Int()))], random.Next(9) == 0 ? default : [.. Some(size, NextAtoms)],
        [.. Some(size, () => random.Next(2) == 0 ? Int() : default(int?))], [.. Some(size, Text)])
    {
        Later = new decimal(10, 0, 0, false, (byte)random.Next(3)),
    };

    private Tree NextTree(int depth, int size) => random.Next(depth + 1) == 0
        ? new Leaf(random.Next(3) == 0 ? null : Text())
        : new Fork([.. Some(2, () => NextTree(depth - 1, size))], [.. Some(size, Text)]);

    private Atoms NextAtoms() => new(
        (Int() < 0, (byte)Int(), (sbyte)Int(), (short)Int(), (ushort)Int(), (uint)Int(), Long(), (ulong)Long()),
        (new((ulong)Long(), 1), new((ulong)Long(), 1), BigInteger.Pow(Long(), 3)),
        (float)Real(), Real(), new(Int(), Int(), Int(), Int() < 0, (byte)random.Next(29)), Char(),
        new(Int(), 1, 2, new byte[8]), (Colour)random.Next(6), new(Ticks(), (DateTimeKind)random.Next(3)),
        new(Ticks(), TimeSpan.FromMinutes(random.Next(-800, 800))), DateOnly.FromDateTime(new(Ticks())),
        new(Ticks() % TimeSpan.TicksPerDay), new(Long()));

    private List<T> Some<T>(int most, Func<T> one) =>
        [.. Enumerable.Range(0, random.Next(most + 1)).Select(_ => one())];

    private long Long() => random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64);

    private int Int() => (int)Long();

    private long Ticks() => random.NextInt64(TimeSpan.TicksPerDay, DateTime.MaxValue.Ticks - TimeSpan.TicksPerDay);

    private double Real() => random.GetItems(
        [double.NaN, double.NegativeInfinity, -0.0, BitConverter.Int64BitsToDouble(random.NextInt64())], 1)[0];

    private char Char() => random.Next(4) == 0 ? (char)Int() : random.GetItems<char>("aAä\"\\\0[{,$\uD800", 1)[0];

    private string Text() => string.Concat(Some(30, Char));

    public abstract record Tree;
    [RaftType("leaf")] public sealed record Leaf(string? Text) : Tree;
    [RaftType("fork")] public sealed record Fork(RaftList<Tree> Trees, RaftSet<string> Names) : Tree;
    public readonly record struct Point(int X, string Name);

    public sealed record Atoms(
        (bool, byte, sbyte, short, ushort, uint, long, ulong) Small, (Int128, UInt128, BigInteger) Large, float Short,
        double Real, decimal Money, char Letter, Guid Id, Colour Colour, DateTime Time, DateTimeOffset Moment,
        DateOnly Day, TimeOnly Hour, TimeSpan Span);

    public sealed record Everything(
        Atoms Atoms, Tree Tree, RaftMap<string, Tree> Map, RaftMap<Point, ImmutableList<string>> Lists,
        RaftSet<(string, int)> Set, ImmutableArray<Atoms> Array, ImmutableQueue<int?> Queue,
        ImmutableStack<string> Stack)
    {
        [Since(2)] public decimal Later { get; init; } = 1;
    }

    [JsonSourceGenerationOptions(IncludeFields = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(Everything))]
    public sealed partial class Generated : JsonSerializerContext;
}
