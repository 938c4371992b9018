using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>The collections in an application's requests and responses, with the application's own options.</summary>
public sealed partial class PlainJsonSpecs
{
    private const string Json = """{"lines":[{"sku":"b"},{"sku":"a"}],"tags":["x","y"],"sizes":{"A":[1],"b":[]}}""";

    private static readonly Order Sample = new([new("b"), new("a")], ["y", "x"], [new("b", []), new("A", [1])]);

    private static readonly JsonSerializerOptions Web =
        new(JsonSerializerDefaults.Web) { Converters = { new RaftCollectionConverter() } };

    private static readonly JsonSerializerOptions WithIds = new() { ReferenceHandler = ReferenceHandler.Preserve };

    [Fact]
    public void Without_the_converter_they_are_written_like_any_collection()
    {
        Assert.Equal(Json, JsonSerializer.Serialize(Sample, JsonSerializerOptions.Web));
        Assert.Equal(
            """{"List":["1"],"Set":["2"],"Map":{"a":"3"}}""",
            JsonSerializer.Serialize(new Quoted([1], [2], [new("a", 3)])));
        Assert.Equal(
            """{"$id":"1","Folders":{"$id":"2","$values":[]}}""", JsonSerializer.Serialize(new Folder([]), WithIds));
        Assert.NotNull(OrderJson.Default.GetTypeInfo(typeof(Line)));
    }

    [Fact]
    public void Lists_and_sets_are_arrays_and_maps_are_objects()
    {
        RoundTrip(Sample, Json);
        RoundTrip<RaftMap<int, string?>>([new(1, null)], """{"1":null}""");
        RoundTrip<RaftMap<DayOfWeek, int>>([new(DayOfWeek.Monday, 1)], """{"Monday":1}""");
        RoundTrip<RaftMap<RaftBytes, int>>([new([1], 1)], """{"AQ==":1}""");
        RoundTrip(new Folder([new([])]), """{"folders":[{"folders":[]}]}""");
        RoundTrip(new RaftPage<RaftItem<int, int>>([new(1, 2)], "t"), """{"items":[{"key":1,"value":2}],"next":"t"}""");
    }

    [Fact]
    public void A_map_whose_keys_cannot_be_names_is_an_array_of_pairs_and_tuples_keep_their_parts()
    {
        RoundTrip<RaftMap<Line, int>>([new(new("a"), 1)], """[{"key":{"sku":"a"},"value":1}]""");
        RoundTrip<RaftMap<(int, int), int>>([new((1, 2), 3)], """[{"key":{"item1":1,"item2":2},"value":3}]""");
        RoundTrip<RaftList<RaftItem<(int, int), int>>>(
            [new((1, 2), 3)], """[{"key":{"item1":1,"item2":2},"value":3}]""");
    }

    [Fact]
    public void A_wrong_body_throws_the_exception_that_ASP_NET_Core_answers_with_400()
    {
        Refuses<RaftList<int>>("0");
        Refuses<RaftSet<int>>("[null]");
        Refuses<RaftMap<int, int>>("""{"a":1}""");
        Refuses<RaftMap<RaftBytes, int>>("""{"?":1}""");
        Refuses<RaftMap<Line, int>>("[{}]");
        Refuses<Folder>(string.Concat(Enumerable.Repeat("""{"folders":[""", 10_000)));

        static void Refuses<T>(string json) =>
            Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<T>(json, Web));
    }

    [Fact]
    public void A_generated_context_does_not_need_to_list_the_items()
    {
        var bytes = TypedBytes.ForJson(OrderJson.Default.Options);

        Assert.Equal(Json, JsonSerializer.Serialize(Sample, OrderJson.Default.Order));
        Assert.Equal(Sample, JsonSerializer.Deserialize(Json, OrderJson.Default.Order));
        Assert.Equal(Sample, bytes.Read(bytes.WriteAnswer(Sample, typeof(Order), asJson: true), typeof(Order)).Value);
    }

    [Fact]
    public void The_stored_format_does_not_use_this_converter()
    {
        var format = JsonFormat.OfStorable(new() { Converters = { new RaftCollectionConverter() } });
        var stored = new System.Buffers.ArrayBufferWriter<byte>();

        format.Write(Sample.Sizes, Sample.Sizes.GetType(), stored);

        Assert.Equal("""{"Ordinal":[["A",[1]],["b",[]]]}"""u8, stored.WrittenSpan);
        Assert.False(format.HasConverter(typeof(Order)));
        Assert.Throws<InvalidOperationException>(() => format.Check(typeof(RaftList<int[]>)));
        Assert.Contains("HTTP", Assert.Throws<InvalidOperationException>(() => format.Check(typeof(Marked))).Message);
    }

    private static void RoundTrip<T>(T value, string json)
    {
        Assert.Equal(json, JsonSerializer.Serialize(value, Web));
        Assert.Equal(value, JsonSerializer.Deserialize<T>(json, Web));
    }

    private sealed record Line(string Sku);

    private sealed record Order(RaftList<Line> Lines, RaftSet<string> Tags, RaftMap<string, RaftList<int>> Sizes);

    private sealed record Marked([property: JsonConverter(typeof(RaftCollectionConverter))] RaftList<int> Items);

    private sealed record Folder(RaftList<Folder> Folders);

    [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
    private sealed record Quoted(RaftList<long> List, RaftSet<long> Set, RaftMap<string, long> Map);

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(RaftCollectionConverter)])]
    [JsonSerializable(typeof(Order))]
    private sealed partial class OrderJson : JsonSerializerContext;
}
