using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>Tables and SQLite get the same random rows and bounds, and must return the same rows.</summary>
public sealed class SqlRangeSpecs : TableBench, IDisposable
{
    private static readonly string[] Operators = [">=", ">", "<=", "<", "="];

    private readonly SqliteConnection _sql = new("Data Source=:memory:");
    private Random _random = new(0);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, SpecRun.Size(3, 30))];

    public void Dispose() => _sql.Dispose();

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_range_has_the_rows_that_SQL_selects(int seed)
    {
        _random = new(seed);
        var (items, tuples, records) = Fill();

        for (var round = 0; round < 20; round++)
        {
            var (a, b, c) = (Number(), Text(), Real());
            Same("A", "A IS NOT NULL", () => items.Seek<int?>(row => row.A), Number);
            Same("B", "B IS NOT NULL", () => items.Seek<string>(row => row.B), Text);
            Same("C", "1", () => items.Seek(row => row.C), Real);
            Same("A,B", "1", () => items.Seek(row => row.A, row => row.B), () => (Number(), Text()));
            Same("B,C,A", "1", Triples, () => (Text(), Real(), Number()));
            Same("C,A", $"B = '{b}'", () => Triples().Under(b), () => (Real(), Number()));
            Same("A", $"B = '{b}' AND C = {Literal(c)}", () => Triples().Under(b).Under(c), Number);
            Same("A,B", "1", () => items.Seek<Code>(row => row.Code), () => new Code(Number(), Text()));
            Same("A,B,Id", "1", tuples.Seek, () => (Number(), Text(), _random.Next(60)));
            Same("B,Id", $"A = {a}", () => tuples.Seek().Under(a), () => (Text(), _random.Next(60)));
            Same("C,A,B,Id", "1", records.Seek, () => new Key(Real(), new(Number(), Text()), _random.Next(60)));
        }

        RaftRange<(string?, double, int?), RaftItem<int, Item>> Triples() =>
            items.Seek(row => row.B, row => row.C, row => row.A);
    }

    [Fact]
    public void A_bound_that_names_a_null_or_NaN_itself_finds_it()
    {
        var items = Deploy<Item>();
        Load(items, 3, id => new(id, 1, id == 1 ? null : "a", id == 2 ? double.NaN : 0, new(1, "")));

        Assert.Equal([1], Keys(() => items.Seek(row => row.A, row => row.B).At((1, null))));
        Assert.Equal([1, 2, 3], Keys(() => items.Seek(row => row.A, row => row.B).From((1, null))));
        Assert.Equal([1], Keys(() => items.Seek(row => row.A, row => row.B).Through((1, null))));
        Assert.Equal([2], Keys(() => items.Seek(row => row.C).Through(double.NaN)));
    }

    // SQLite stores NaN as null, and reads 9e999 as infinity.
    private static string Literal(object? value) => value switch
    {
        null or double.NaN => "NULL",
        string text => $"'{text}'",
        double real when double.IsInfinity(real) => real < 0 ? "-9e999" : "9e999",
        ITuple tuple => string.Join(',', Enumerable.Range(0, tuple.Length).Select(at => Literal(tuple[at]))),
        Code code => Literal((code.A, code.B)),
        Key key => Literal((key.C, key.Code, key.Id)),
        _ => FormattableString.Invariant($"{value}"),
    };

    private T Pick<T>(params T[] values) => values[_random.Next(values.Length)];

    private int? Number() => Pick(-1, 0, 1, 300);

    private string Text() => Pick("", "a", "ab", "b");

    private double Real() => Pick(double.NegativeInfinity, -1.5, 0, 2.25, double.PositiveInfinity);

    private (RaftTable<int, Item>, RaftTable<(int?, string?, int), Item>, RaftTable<Key, Item>) Fill()
    {
        RaftTable<(int?, string?, int), Item> tuples = null!;
        RaftTable<Key, Item> records = null!;
        var items = Deploy<Item>((release, _) =>
            (tuples, records) = (release.Has<(int?, string?, int), Item>("tuples"), release.Has<Key, Item>("records")));
        _sql.Open();
        Select("CREATE TABLE items (Id INTEGER, A INTEGER, B TEXT, C REAL)");
        for (var id = 0; id < 60; id++)
        {
            var code = new Code(Pick(null, Number(), Number()), Pick(null, Text(), Text()));
            var row = new Item(id, code.A, code.B, Pick(double.NaN, Real(), Real()), code);
            Select($"INSERT INTO items VALUES ({Literal((id, code, row.C))})");
            Do(() =>
            {
                items.Set(id, row);
                tuples.Set((row.A, row.B, id), row);
                records.Set(new(row.C, code, id), row);
            });
        }

        return (items, tuples, records);
    }

    /// <summary>Adds up to three random bounds, a direction and pages to a range and to its SQL.</summary>
    private void Same<TBound, TKey>(
        string columns, string where, Func<RaftRange<TBound, RaftItem<TKey, Item>>> seek, Func<TBound> next)
    {
        var bounds = Enumerable.Range(0, _random.Next(4)).Select(_ => (Is: Pick(Operators), Value: next())).ToList();
        var (found, direction, token) = (new List<int>(), Pick("ASC", "DESC"), default(string));
        do
        {
            (var page, token) = Read(() => Range().Page(_random.Next(1, 30), token));
            found.AddRange(page.Select(item => item.Value.Id));
        }
        while (token is not null);

        var sql = $"SELECT Id FROM items WHERE {where}"
            + string.Concat(bounds.Select(bound => $" AND ({columns}) {bound.Is} ({Literal(bound.Value)})"))
            + $" ORDER BY {string.Join(',', $"{columns},Id".Split(',').Select(name => $"{name} {direction}"))}";
        Assert.Equal($"{sql}: {string.Join(' ', Select(sql))}", $"{sql}: {string.Join(' ', found)}");

        RaftRange<TBound, RaftItem<TKey, Item>> Range() => bounds.Aggregate(
            direction == "DESC" ? seek().Descending() : seek(), (range, bound) => bound.Is switch
            {
                ">=" => range.From(bound.Value),
                ">" => range.After(bound.Value),
                "<=" => range.Through(bound.Value),
                "<" => range.Before(bound.Value),
                _ => range.At(bound.Value),
            });
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA2100", Justification = "The spec writes the SQL")]
    private List<int> Select(string sql)
    {
        using var command = new SqliteCommand(sql, _sql);
        using var rows = command.ExecuteReader();
        var ids = new List<int>();
        while (rows.Read())
            ids.Add(rows.GetInt32(0));
        return ids;
    }

    private sealed record Code(int? A, string? B);

    private sealed record Key(double C, Code Code, int Id);

    [RaftIndex("A", "B")]
    [RaftIndex("B", "C", "A")]
    private sealed record Item(
        int Id, [RaftIndex] int? A, [RaftIndex] string? B, [RaftIndex] double C, [RaftIndex] Code Code);
}
