using System.Numerics;
using System.Text.Json.Serialization;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Migration;

/// <summary><c>raft export</c> on the backups of tables that have no node.</summary>
public sealed class ExportSpecs : ExportBench
{
    [Fact]
    public async Task Numbers_and_times_sort_in_SQL_as_in_the_application()
    {
        var random = new Random(107);
        var rows = Enumerable.Range(0, 300).Select(_ => new Measures(
            Any() / 100m, Any() * 9001, random.Next(20) == 0 ? double.NegativeInfinity : Any() / 7e20,
            Any() * BigInteger.Pow(10, 9), new DateTimeOffset(Time(), TimeSpan.FromHours(random.Next(-12, 12))),
            DateTime.SpecifyKind(Time(), (DateTimeKind)random.Next(2)), DateOnly.FromDateTime(Time()),
            TimeOnly.FromDateTime(Time()), new(Any()), Any())).ToList();
        Load(Deploy<Measures>(), rows.Count, key => rows[key - 1]);

        await Export();

        Assert.All(typeof(Measures).GetProperties(), property => Assert.Equal(
            rows.Index().OrderBy(row => property.GetValue(row.Item)).Select(row => $"{row.Index + 1}"),
            Sql($"SELECT _key FROM items ORDER BY {property.Name}, _key")));
        Assert.Equal(
            [$"{rows.Count(row => row.At.Ticks % TimeSpan.TicksPerSecond == 0)}"],
            Sql("SELECT count(*) FROM items WHERE At = datetime(At)"));

        long Any() => random.Next(-999, 999) * (long)Math.Pow(10, random.Next(12));

        DateTime Time() => new DateTime(2027, 1, 10).AddTicks(Any());
    }

    [Fact]
    public async Task Names_and_values_stay_text_and_names_that_collide_get_a_number()
    {
        string[] texts = ["", "007", "'); DROP TABLE _export; --", "a\0b\n\"\\", "<b>😀", "\uD800x"];
        RaftTable<string, Odd> table = null!;
        Deploy(release =>
        {
            table = release.Has<string, Odd>("_export");
            release.Has<int, long>("sqlite_master");
        });
        Do(() => Array.ForEach(texts, text => table.Set(text, new(text, 1, 2, 3, new([])))));

        await Export();

        Assert.Equal(
            texts.Order(StringComparer.Ordinal).Select(text => text.Replace('\uD800', '\uFFFD'))
                .Select(text => $"{text}|{text}|1|2|3|blob"),
            Sql("""SELECT _key, "x""); --", a, A_2, _json_2, typeof(Bytes) FROM _export_2"""));
        Assert.Contains("\"\\uD800\\u0078\"", Sql("SELECT _key_json FROM _export_2"));
        Assert.Equal(["row/A|Int32"], Sql("SELECT path, type FROM _columns WHERE name = 'A_2'"));
        Assert.Empty(Sql("SELECT Value FROM _sqlite_master"));
    }

    [Fact]
    public async Task The_command_names_the_columns_that_are_rounded_or_renamed()
    {
        Load(Deploy<Large>(), 1, _ => new(ulong.MaxValue, long.MaxValue, 1234567890123.45000m, 1));

        var warnings = (await Export()).Error.Split('\n').Where(line => line.Contains("items.")).ToList();

        Assert.Equal(2, warnings.Count);
        Assert.Contains("items._json is taken, so row/_json (Int32) is in _json_2", warnings[0]);
        Assert.Contains("items.Huge has rounded numbers", warnings[1]);
    }

    [Fact]
    public async Task Records_and_subclasses_become_columns_and_each_index_is_used()
    {
        RaftTable<(string, int), Parcel> table = null!;
        Deploy(release => table = release.Has<(string, int), Parcel>());
        Do(() =>
        {
            table.Set(("a", 1), new(new("Oslo", 150), DayOfWeek.Monday, new Card("007"), [1, 2], true));
            table.Set(("a", 2), new(null, DayOfWeek.Friday, new Cash(1.10m), [], false));
        });

        await Export();

        Assert.Equal(
            ["1|Oslo|Monday|card|007|NULL|[1,2]|1|\"007\"", "2|NULL|Friday|cash|NULL|1.1|[]|0|1.10"],
            Sql("""
                SELECT _key_Item2, To_City, Day, Paid_type, Paid_Value, Paid_Value_2, Stops, IsLate,
                    _json -> '$.Paid.Value' FROM items
                """));
        Assert.Contains("items:Day,To (Day=? AND To_City=?)", Plan("Day = 'Monday' AND To_City = 'Oslo'"));
        Assert.Contains("items by key", Plan("_key_Item1 = 'a'"));

        string Plan(string condition) => Sql($"EXPLAIN QUERY PLAN SELECT * FROM items WHERE {condition}")[0];
    }

    [Fact]
    public async Task An_older_row_gets_its_default_and_what_was_dropped_is_left_out_before_it_is_erased()
    {
        RaftTable<int, string> notes = null!;
        Load(Deploy<First>((release, _) => notes = release.Has<int, string>("notes")), 1, _ => new("ana", "secret"));
        Load(notes, 1, _ => "secret");
        Deploy<Second>((release, _) =>
        {
            release.Drops("notes");
            release.Drops("items.Note");
        });
        Activate();
        ActivateFills(3, "items.Vat");

        var run = await Export();

        Assert.True(Stores("secret"));
        Assert.DoesNotContain("secret", await File.ReadAllTextAsync(Output), StringComparison.Ordinal);
        Assert.Equal(["""1|1|ana|19|1|{"Name":"ana","Vat":19}"""], Sql("SELECT * FROM items"));
        Assert.Contains("fill of items.Vat is not complete", run.Error);
    }

    [Fact]
    public async Task Shards_with_different_catalogs_share_a_table_and_each_has_its_position()
    {
        Load(Deploy<First>(), 1, _ => new("ana"));
        await using (var file = File.Create(Source))
        {
            var set = new SetBackup.Writer(file, "shop", 2);
            await set.Add(Taken("shop-1"), default);
            Deploy<Second>((release, _) => release.Lacks("items.Note"));
            await set.Add(Taken("shop-2"), default);
        }

        Assert.Contains("only some shards know items.Vat", (await Run(0)).Error);
        Assert.Equal(["1|ana|NULL", "2|ana|19"], Sql("SELECT _shard, Name, Vat FROM items"));
        Assert.Equal(["1|2|shop-1|2", "2|2|shop-2|3"], Sql("SELECT shard, shards, name, position FROM _export"));
        Assert.Contains("already exists", (await Run(2)).Error);
        File.Delete(Output);
        Assert.Contains("and not bank", (await Run(2, "--group", "bank")).Error);
        await Run(0, "--group", "shop-2");
        Assert.Equal(["2"], Sql("SELECT _shard FROM items"));
    }

    [Fact]
    public async Task Shards_on_both_sides_of_a_switch_are_exported_only_one_by_one()
    {
        Load(Deploy<int>(), 1, _ => 5);
        await using (var file = File.Create(Source))
        {
            var set = new SetBackup.Writer(file, "shop", 2);
            Deploy<int>((release, items) => release.Migrates(items, (int euros) => euros * 100, cents => cents / 100));
            await set.Add(Taken("shop-1"), default);
            Activate();
            FinishChores();
            await set.Add(Taken("shop-2"), default);
        }

        Assert.Contains("have items in different forms", (await Run(2)).Error);
        foreach (var (shard, value) in ((string, string)[])[("shop-1", "5"), ("shop-2", "500")])
        {
            File.Delete(Output);
            await Run(0, "--group", shard);
            Assert.Equal([value], Sql("SELECT Value FROM items"));
        }
    }

    [Fact]
    public async Task A_backup_with_a_flipped_bit_or_without_its_end_leaves_no_file()
    {
        Load(Deploy<First>(), 5, key => new($"name {key}"));
        await Taken("shop").SaveTo(Source);
        var (whole, random) = (await File.ReadAllBytesAsync(Source), new Random(107));

        for (var at = 0; at < whole.Length; at += random.Next(1, SpecRun.Size(16, 3)))
        {
            var bytes = whole.ToArray();
            bytes[at] ^= (byte)(1 << random.Next(8));
            await File.WriteAllBytesAsync(Source, random.Next(5) == 0 ? whole[..at] : bytes);
            await Run(2);
            Assert.Equal([Source], Directory.GetFiles(Folder));
        }
    }

    [Theory]
    [InlineData("0.0.1/backup.raft")]
    [InlineData("0.6.0/backup.raft")]
    [InlineData("0.6.0/shards.raft")]
    public async Task Only_tables_can_be_exported(string backup)
    {
        File.Copy(Path.Combine(Repository.Root, "Raft.Specs", "Released", backup), Source);

        Assert.Contains("only tables can be exported", (await Run(2)).Error);
        Assert.Equal([Source], Directory.GetFiles(Folder));
    }

    private sealed record Measures(
        decimal Money, long Whole, double Ratio, BigInteger Huge, DateTimeOffset At, DateTime Wall, DateOnly Day,
        TimeOnly Clock, TimeSpan Span,
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
        long Quoted);

    private sealed record Large(ulong Huge, ulong Exact, decimal Money, [property: JsonPropertyName("_json")] int Json);

    private sealed record Odd(
        [RaftIndex][property: JsonPropertyName("x\"); --")] string Text, [property: JsonPropertyName("a")] int Small,
        int A, [property: JsonPropertyName("_json")] int Json, RaftBytes Bytes);

    [RaftIndex(nameof(Day), nameof(To))]
    private sealed record Parcel(Town? To, DayOfWeek Day, Means Paid, RaftList<int> Stops, bool IsLate);

    private sealed record Town(string City, int Code);

    private abstract record Means;

    [RaftType("card")]
    private sealed record Card(string Value) : Means;

    [RaftType("cash")]
    private sealed record Cash(decimal Value) : Means;

    private sealed record First(string Name, string Note = "");

    private sealed record Second(string Name, int Vat = 19);
}
