using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations.Schema;
using System.Numerics;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.AspNetCore;
using Reporting;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary>What the readers that the manual recommends get from the columns of an export.</summary>
public sealed class ExportedValueSpecs : ExportBench
{
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task EF_Core_reads_every_single_value_with_the_context_of_the_manual()
    {
        var random = new Random(129);
        var rows = Enumerable.Range(0, 500).Select(_ => EveryValue.Any(random)).ToList();
        Load(Deploy<EveryValue>(), rows.Count, key => rows[key - 1]);

        Assert.DoesNotContain("rounded", (await Export()).Error, StringComparison.Ordinal);

        await using var reports = new ReportsOf<ValueRow>(Output);
        var read = reports.Rows.OrderBy(row => EF.Property<int>(row, "_key")).ToList();
        Assert.All(typeof(EveryValue).GetProperties(), property => Assert.Equal(
            rows.Select(row => AsDeclared(property.GetValue(row))),
            read.Select(typeof(ValueRow).GetProperty(property.Name)!.GetValue)));
        var (all, day, wait) = (reports.Rows, rows[0].Choice, rows[0].Span);
        Assert.Equal(rows.Count(row => row.Choice == day), all.Count(row => row.Choice == day));
        Assert.Equal(rows.Count(row => row.Span <= wait), all.Count(row => row.Span <= wait));

        // EF Core sends a decimal with a fraction, so SQLite compares it as a double even if it is a longer integer.
        Assert.All(
            rows.Select(row => row.Money).Where(money => Math.Abs(money) < 1e15m),
            money => Assert.Equal(rows.Count(row => row.Money == money), all.Count(row => row.Money == money)));

        static object? AsDeclared(object? value) => value switch
        {
            Int128 wide => (decimal)wide,
            UInt128 wide => (decimal)wide,
            BigInteger wide => (decimal)wide,
            RaftBytes bytes => bytes.ToArray(),
            double.NaN => null,
            _ => value,
        };
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task EF_Core_reads_records_subclasses_and_collections_as_the_manual_says()
    {
        Load(Deploy<Whole>(), 1, _ => new(
            new Leaf("a", ["x"]), (7, "b"), ["new", "vip"], [3, long.MaxValue], Map(("tea", 2))));

        await Export();

        await using var reports = new ReportsOf<WholeRow>(Output);
        var row = reports.Rows.Single();
        Assert.Equal(("leaf", "a", 7), (row.Kind, row.Name, row.First));
        Assert.Equal(["new", "vip"], row.Tags);
        Assert.Equal([3, long.MaxValue], row.List);
        Assert.Equal(new() { ["tea"] = 2 }, JsonSerializer.Deserialize<Dictionary<string, int>>(row.Map));
    }

    [Fact]
    public async Task Sets_and_maps_are_plain_JSON_at_any_depth_and_the_whole_row_stays_as_it_is_stored()
    {
        var tree = new Tree(["a"], new(["b"], null, []), [new Leaf("c", ["d"]), new Fork([new Leaf("e", [])])]);
        Load(Deploy<Nested>(), 1, _ => new(
            ["\"", "\uD800"], Map((7, "x"), (8, "y")), Map((DayOfWeek.Friday, Map(("a", (RaftSet<string>)["b"])))),
            Map((("a", 1), true)), [[], ["a"]], ImmutableStack.Create(1, 2), null, tree));

        await Export();

        Assert.Equal(
            [
                """["\"","\uD800"]""", """{"7":"x","8":"y"}""", """{"Friday":{"a":["b"]}}""",
                """[{"key":{"Item1":"a","Item2":1},"value":true}]""", """[[],["a"]]""", "[2,1]", "NULL", """["a"]""",
                """{"Tags":["b"],"Next":null,"Parts":[]}""",
                """[{"$type":"leaf","Name":"c","Tags":["d"]},"""
                    + """{"$type":2,"Parts":[{"$type":"leaf","Name":"e","Tags":[]}]}]""",
            ],
            Sql("""
                SELECT Tags, ByNumber, ByDay, ByPair, Sets, Stack, Absent, Tree_Tags, Tree_Next, Tree_Parts FROM items
                """).Single().Split('|'));
        Assert.Equal(["7|x", "8|y"], Sql("SELECT item.key, item.value FROM items, json_each(ByNumber) item"));
        Assert.Equal(["""{"Ordinal":["a"]}"""], Sql("SELECT _json -> '$.Tree.Tags' FROM items"));
    }

    [Fact]
    public async Task The_whole_row_has_every_digit_of_a_rounded_column()
    {
        Load(Deploy<(decimal, int)>(), 1, _ => (1234567890123456.78m, 0));

        Assert.Contains("items.Item1 has rounded numbers", (await Export()).Error, StringComparison.Ordinal);

        Assert.Equal(["1234567890123456.78"], Sql("SELECT _json -> '$.Item1' FROM items"));
    }

    [Fact]
    public async Task A_duration_that_loses_ticks_is_reported()
    {
        Load(Deploy<TimeSpan>(), 1, _ => TimeSpan.FromDays(100_000) + TimeSpan.FromTicks(1));

        Assert.Contains("items.Value has rounded numbers", (await Export()).Error, StringComparison.Ordinal);
    }

    private static RaftMap<TKey, TValue> Map<TKey, TValue>(params (TKey Key, TValue Value)[] items)
        where TKey : notnull => new(items.Select(item => KeyValuePair.Create(item.Key, item.Value)));

    /// <summary>The context of the manual, with another row.</summary>
    private sealed class ReportsOf<TRow>(string file) : DbContext
        where TRow : class
    {
        public IQueryable<TRow> Rows => Set<TRow>().AsNoTracking();

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            AsInManual(nameof(OnConfiguring), optionsBuilder);

        protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder) =>
            AsInManual(nameof(ConfigureConventions), configurationBuilder);

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<TRow>().ToTable("items").Property<int>("_key");
            modelBuilder.Entity<TRow>().HasKey("_key");
        }

        private void AsInManual(string method, object builder)
        {
            using var manual = new Reports(file);
            typeof(Reports).GetMethod(method, BindingFlags.Instance | BindingFlags.NonPublic)!
                .Invoke(manual, [builder]);
        }
    }

    private sealed record ValueRow(
        bool Flag, char Letter, string Text, byte U8, sbyte I8, short I16, ushort U16, int I32, uint U32, long I64,
        ulong U64, decimal I128, decimal U128, decimal Big, float Small, double? Real, decimal Money, Guid Id,
        DateTime Time, DateTimeOffset Instant, DateOnly Day, TimeOnly Clock, TimeSpan Span, byte[] Bytes,
        DayOfWeek Choice, FileAccess Rights, DayOfWeek? MaybeChoice, TimeSpan? MaybeSpan, decimal? MaybeMoney);

    private sealed record WholeRow(
        [property: Column("Part_type")] string Kind, [property: Column("Part_Name")] string Name,
        [property: Column("Pair_Item1")] int First, List<string> Tags, List<long> List, string Map);

    private sealed record Whole(
        Part Part, (int, string) Pair, RaftSet<string> Tags, RaftList<long> List, RaftMap<string, int> Map);

    private sealed record Nested(
        RaftSet<string> Tags, RaftMap<int, string> ByNumber, RaftMap<DayOfWeek, RaftMap<string, RaftSet<string>>> ByDay,
        RaftMap<(string, int), bool> ByPair, RaftList<RaftSet<string>> Sets, ImmutableStack<int> Stack,
        RaftSet<string>? Absent, Tree Tree);

    private sealed record Tree(RaftSet<string> Tags, Tree? Next, RaftList<Part> Parts);

    [JsonDerivedType(typeof(Fork), 2)]
    private abstract record Part;

    [RaftType("leaf")]
    private sealed record Leaf(string Name, RaftSet<string> Tags) : Part;

    [RaftType("fork")]
    private sealed record Fork(RaftList<Part> Parts) : Part;
}
