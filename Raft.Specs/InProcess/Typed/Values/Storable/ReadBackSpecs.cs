using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Typed.Immutable;
using static Raft.Specs.InProcess.Typed.Immutable.Keeper;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>The snapshot of a RaftMachine replaces the log only if it reads back as the state.</summary>
public sealed class ReadBackSpecs
{
    private const int Many = 100_000;

    [Fact]
    public void A_node_keeps_its_log_if_a_converter_loses_something()
    {
        using var cluster = DiaryCluster.Of(() => new Keeper<Money>(new(1.5m)));

        var outcome = cluster.Wait(cluster.WaitForLeader().Group().Client.TakeSnapshot(DiaryCluster.Limit));

        Assert.Contains("Money.Amount has another value", Assert.IsType<CommandAnswer.Refused>(outcome).Reason);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Many - 1)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void One_changed_item_is_found_in_each_kind_of_large_collection(int at)
    {
        var all = Enumerable.Range(0, Many).Select(one => new Money(one == at ? one + 0.25m : one)).ToList();

        Assert.All(
            [
                Refusal<RaftList<Money>>([.. all]), Refusal<ImmutableList<Money>>([.. all]),
                Refusal<RaftSet<Money>>([.. all]), Refusal((1, ImmutableArray.CreateRange(all))),
                Refusal(new RaftMap<Money, int>(all.ToDictionary(one => one, _ => 0))),
                Refusal(new RaftMap<int, RaftList<Money>>([new(1, []), new(2, [.. all])])),
            ],
            reason => Assert.Contains("Amount has another value", reason));
    }

    [Fact]
    public void The_check_holds_only_a_part_of_the_items_at_a_time()
    {
        var items = Enumerable.Repeat(new Watched(0), Many * 3).ToImmutableList();

        ImageOf(new Keeper<RaftMap<int, ImmutableList<Watched>>>([new(1, items)]));

        Assert.True(WatchedConverter.WasDropped);
    }

    [Fact]
    public void Large_collections_pass_beside_a_callback_and_with_numbers_as_strings()
    {
        var state = new Counted([.. Enumerable.Range(0, Many)], new([.. Enumerable.Range(0, Many)]));

        Assert.Null(ValueComparer.OfAllFields(state, RoundTrip(state)));
    }

    [Fact]
    public void A_private_cache_does_not_count_if_Equals_ignores_it()
    {
        var path = new Route("a/b");

        Assert.Equal((2, path), (path.Depth, RoundTrip(path)));
    }

    [Fact]
    public void A_converter_may_lose_neither_an_ignored_property_nor_the_offset_of_a_time()
    {
        var noon = new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

        Assert.Equal(new Login(noon, null), RoundTrip(new Login(noon, null)));
        Assert.Contains("Login.Hash is lost", Refusal(new Login(noon, "secret")));
        Assert.Contains("Login.At has another value", Refusal(new Login(noon.ToOffset(TimeSpan.FromHours(2)), null)));
    }

    [Fact]
    public void What_a_converter_cannot_read_is_refused() =>
        Assert.Contains("cannot be read back: it is negative", Refusal(new Money(-1)));

    [Fact]
    public void Only_a_depth_that_all_versions_read_is_written()
    {
        Assert.Equal(Nested(63), RoundTrip(Nested(63)));
        Assert.Contains("depth", Refusal(Nested(64)));
    }

    [Fact]
    public void The_deepest_state_that_an_earlier_version_has_written_is_read()
    {
        var json = Enumerable.Range(0, 64).Aggregate(
            """{"Folders":{"Ordinal":[]}}""", (inner, _) => $$$"""{"Folders":{"Ordinal":[["a",{{{inner}}}]]}}""");

        var (read, _) = JsonFormat.OfStorable(null).Read("", Encoding.UTF8.GetBytes(json), typeof(Folder));

        Assert.Equal(Nested(64), read);
    }

    private static Folder Nested(int depth) => new(depth == 0 ? [] : [new("a", Nested(depth - 1))]);

    /// <summary>Its converter loses the cents, and cannot read debts.</summary>
    [JsonConverter(typeof(WholeMoney))]
    internal readonly record struct Money(decimal Amount);

    private sealed record Folder(RaftMap<string, Folder> Folders);

    [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
    private sealed record Counted(ImmutableList<int> Quoted, Validated Inner);

    private sealed record Validated(RaftList<int> Items) : IJsonOnDeserialized
    {
        public void OnDeserialized() => Assert.Equal(Many, Items.Count);
    }

    [JsonConverter(typeof(WatchedConverter))]
    private sealed record Watched(int Number);

    [JsonConverter(typeof(RouteConverter))]
    private sealed class Route(string text)
    {
        private string[]? _parts;

        public int Depth => (_parts ??= text.Split('/')).Length;

        public override bool Equals(object? obj) => obj?.ToString() == text;

        public override int GetHashCode() => text.Length;

        public override string ToString() => text;
    }

    [JsonConverter(typeof(UnixSeconds))]
    private sealed record Login(DateTimeOffset At, [property: JsonIgnore] string? Hash);

    private sealed class UnixSeconds : JsonConverter<Login>
    {
        public override Login Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(DateTimeOffset.FromUnixTimeSeconds(reader.GetInt64()), null);

        public override void Write(Utf8JsonWriter writer, Login value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.At.ToUnixTimeSeconds());
    }

    private sealed class WholeMoney : JsonConverter<Money>
    {
        public override Money Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetDecimal() is >= 0 and var amount ? new(amount) : throw new FormatException("it is negative");

        public override void Write(Utf8JsonWriter writer, Money value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(Math.Floor(value.Amount));
    }

    private sealed class RouteConverter : JsonConverter<Route>
    {
        public override Route Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Route value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }

    /// <summary>Looks whether the first item that it has read is garbage when it reads the last one.</summary>
    private sealed class WatchedConverter : JsonConverter<Watched>
    {
        private WeakReference? _first;
        private int _count;

        public static bool WasDropped { get; private set; }

        public override Watched Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var read = new Watched(reader.GetInt32());
            _first ??= new(read);
            if (++_count == Many * 3)
            {
                GC.Collect();
                WasDropped = !_first.IsAlive;
            }

            return read;
        }

        public override void Write(Utf8JsonWriter writer, Watched value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Number);
    }
}
