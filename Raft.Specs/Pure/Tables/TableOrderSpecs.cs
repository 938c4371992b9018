using System.Numerics;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Keys and indexes of every supported type sort, compare and page as in a <c>RaftMap</c>.</summary>
/// <remarks>Upper bounds differ for a null or NaN, so <see cref="SqlRangeSpecs"/> has those.</remarks>
public sealed class TableOrderSpecs : TableBench
{
    private readonly Random _random = new(2027);
    private int _tables;

    private enum Colour { Red, [JsonStringEnumMemberName("azure")] Blue, Green, GreenIsh }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void Numbers()
    {
        Compare(Integer<byte>);
        Compare(Integer<sbyte>);
        Compare(Integer<short>);
        Compare(Integer<ushort>);
        Compare(Integer<int>);
        Compare(Integer<uint>);
        Compare(Integer<long>);
        Compare(Integer<ulong>);
        Compare(Integer<Int128>);
        Compare(Integer<UInt128>);
        Compare(() => Integer<BigInteger>() << Pick(0, 0, 900, 1000, 2100));
        Compare(Real, hasNulls: true);
        Compare(() => (float)Real(), hasNulls: true);
        Compare(() => Real() is var real && double.IsNaN(real) ? 0 : real);
        Compare(() => Pick(
            decimal.MinValue, decimal.MaxValue, 1.0m, 1.00m, 0m, -0.0m, 9m, 10.5m, Integer<long>() / 1000m,
            new decimal(_random.Next(), _random.Next(), 0, _random.Next(2) == 0, (byte)_random.Next(29))));
    }

    [Fact]
    public void Texts_bytes_and_names()
    {
        Compare(Text);
        Compare(Character);
        Compare(() => Pick(true, false));
        Compare(() => Pick(Enum.GetValues<Colour>()));
        Compare(() => new RaftBytes(Bytes(_random.Next(4)).AsSpan()));
        Compare(() => new Guid(Bytes(16)));
    }

    [Fact]
    public void Dates_and_times()
    {
        Compare(() => new DateTime(Ticks(), Pick(DateTimeKind.Utc, DateTimeKind.Unspecified)));
        Compare(() => new DateTimeOffset(Ticks(), TimeSpan.FromHours(_random.Next(-3, 4))));
        Compare(() => DateOnly.FromDayNumber(Integer<ushort>()));
        Compare(() => new TimeOnly(Integer<uint>()));
        Compare(() => new TimeSpan(Integer<long>()));
    }

    [Fact]
    public void Tuples_and_records_with_nulls()
    {
        Compare(() => (Pick(Text(), null), Pick<int?>(null, -1, 1)), hasNulls: true);
        Compare(() => new Code(Pick(null, "", "a"), Pick<(int, bool)?>(null, (1, true), (1, false))), hasNulls: true);
    }

    [Fact]
    public void Prefixes_of_texts_and_of_tuples()
    {
        var (table, map) = Fill(() => (_random.Next(2), Pick(Enum.GetValues<Colour>()), Text()));

        foreach (var (number, colour, text) in map.Keys)
        {
            Same(table.Seek, map.Seek(), all => all.Under(number).At((colour, text)));
            Same(table.Seek, map.Seek(), all => all.Under(number).Under(colour).Before(text));
            Same(table.Seek, map.Seek(), all =>
                all.Under(number).Under(colour).StartingWith(text[..(text.Length / 2)]));
        }
    }

    [Theory]
    [InlineData("String", "\"aé\"", "016280E900")]
    [InlineData("Int64", "-2", "017EFE")]
    [InlineData("Int32", "256", "01820100")]
    [InlineData("Decimal", "1.0", "018C204FCE5E3E25026110000000")]
    [InlineData("Double", "1", "01883FF0000000000000")]
    [InlineData("DateOnly", "\"0001-01-03\"", "018102")]
    [InlineData("Guid", "null", "00")]
    public void The_stored_bytes_of_a_key_never_change(string type, string json, string bytes)
    {
        var key = new CompactWriter().Key(System.Text.Json.JsonElement.Parse(json), new("", ShapeKind.Atom, type, []));

        Assert.Equal(bytes, Convert.ToHexString(key.Written.Span));
    }

    private T Pick<T>(params T[] values) => values[_random.Next(values.Length)];

    private byte[] Bytes(int count) => _random.GetItems<byte>([0, 0, 1, 0x7E, 0x7F, 0x80, 0xFF], count);

    private T Integer<T>()
        where T : INumber<T> => T.CreateTruncating(new BigInteger(Bytes(_random.Next(17))));

    private double Real() => Pick(
        double.NaN, double.NegativeInfinity, double.PositiveInfinity, 0.0, -0.0, double.Epsilon, Integer<int>() / 7.0,
        BitConverter.Int64BitsToDouble(Integer<long>()));

    private char Character() => Pick("\0a\"~\u007F\u0080\u00FF\u3FFF\u4000\uD83D\uDE00\uE000\uFFFF".ToCharArray());

    private string Text() => string.Concat(Enumerable.Range(0, _random.Next(4)).Select(_ => Character()));

    private long Ticks() => (_random.Next(24, 30) * TimeSpan.TicksPerHour) + Pick(0, 0, 1, Integer<uint>() * 1000L);

    private (RaftTable<T, Indexed<T>>, RaftMap<T, Indexed<T>>) Fill<T>(Func<T> next)
        where T : notnull
    {
        RaftTable<T, Indexed<T>> table = null!;
        Deploy(release =>
        {
            Enumerable.Range(0, _tables).ToList().ForEach(earlier => release.Lacks($"t{earlier}"));
            table = release.Has<T, Indexed<T>>($"t{_tables++}");
        });
        var rows = Enumerable.Range(0, 60).Select(id => KeyValuePair.Create(next(), new Indexed<T>(id, id % 2, next())))
            .ToList();
        Do(() => rows.ForEach(row => table.Set(row.Key, row.Value)));
        return (table, new(rows));
    }

    private void Compare<T>(Func<T> next, bool hasNulls = false)
        where T : notnull
    {
        var (table, map) = Fill(next);
        for (var round = 0; round < SpecRun.MutantSize(6, 12); round++)
        {
            var (bound, kind) = (next(), round % (KeyOrder.HasEnum(typeof(T)) ? 2 : hasNulls ? 4 : 6));
            Same(table.Seek, map.Seek(), Narrow);
            Same(() => table.Seek<T>(row => row.Value), map.Seek<T, Indexed<T>, T>(row => row.Value), Narrow);
            Same(
                () => table.Seek(row => row.Half, row => row.Value), map.Seek(row => row.Half, row => row.Value),
                all => Narrow(all.Under(1)));

            RaftRange<T, RaftItem<T, Indexed<T>>> Narrow(RaftRange<T, RaftItem<T, Indexed<T>>> all) => kind switch
            {
                0 => all,
                1 => all.At(bound),
                2 => all.From(bound),
                3 => all.After(bound),
                4 => all.Through(bound),
                _ => all.Before(bound),
            };
        }
    }

    private void Same<TWhole, TBound, TItem>(
        Func<RaftRange<TWhole, TItem>> table, RaftRange<TWhole, TItem> map,
        Func<RaftRange<TWhole, TItem>, RaftRange<TBound, TItem>> narrow)
    {
        var (found, isDescending, token) = (new List<TItem>(), Pick(true, false), default(string));
        do
        {
            (var items, token) = Read(() => Range(table()).Page(_random.Next(1, 30), token));
            found.AddRange(items);
        }
        while (token is not null);
        Assert.True(Range(map).SequenceEqual(found), $"{TypeNames.Show(typeof(TWhole))} has another order");

        RaftRange<TBound, TItem> Range(RaftRange<TWhole, TItem> all) =>
            isDescending ? narrow(all).Descending() : narrow(all);
    }

    private sealed record Code(string? Name, (int, bool)? Part);

    [RaftIndex("Half", "Value")]
    private sealed record Indexed<T>(int Id, int Half, [RaftIndex] T Value);
}
