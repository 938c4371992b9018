using System.Collections.Immutable;
using System.Numerics;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Raft.Actors.Client;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>All types that can be stored pass through requests and responses.</summary>
public sealed partial class HttpJsonSpecs
{
    private static readonly JsonSerializerOptions Web =
        new JsonSerializerOptions(JsonSerializerOptions.Web).AddRaftTypes();

    private static readonly Card Visa = new(12.5m, "4242");

    [Fact]
    public void Every_single_value_comes_back_as_it_was_written()
    {
        var random = new Random(129);
        var atoms = (HashSet<Type>)typeof(StorableTypes)
            .GetField("Atoms", BindingFlags.Static | BindingFlags.NonPublic)!.GetValue(null)!;

        Assert.Empty(atoms.Except(typeof(EveryValue).GetProperties().Select(property => property.PropertyType)));
        Assert.All(
            Enumerable.Range(0, 200).Select(_ => EveryValue.Any(random)),
            value => Assert.Equal(value, Read<EveryValue>(JsonSerializer.Serialize(value, Web))));
    }

    [Fact]
    public void Collections_tuples_and_subclasses_have_the_JSON_of_the_manual()
    {
        Passes<RaftList<int>>([2, 1], "[2,1]");
        Passes<RaftSet<(int, string)>>([(1, "a"), (2, "b")], """[{"item1":1,"item2":"a"},{"item1":2,"item2":"b"}]""");
        Passes(Map("Ana", double.NaN), """{"Ana":"NaN"}""");
        Passes(Map(BigInteger.Pow(10, 20), BigInteger.MinusOne), """{"100000000000000000000":"-1"}""");
        Passes(Map(DateTime.UnixEpoch, 1), """{"1970-01-01T00:00:00Z":1}""");
        Passes(Map(("ana", 7), 1), """[{"key":{"item1":"ana","item2":7},"value":1}]""");
        Passes<RaftList<Payment>>([Visa], """[{"$type":"card","last4":"4242","amount":12.5}]""");
        Passes<RaftList<IPet>>([new Dog(3), new Cat()], """[{"kind":1,"size":3},{"kind":"cat"}]""");
        Assert.Equal(2, Read<ImmutableStack<int>>(JsonSerializer.Serialize(ImmutableStack.Create(1, 2), Web)).Peek());
        Assert.Equal(Visa, Read<Payment>("""{"amount":12.5,"last4":"4242","$type":"card"}"""));
        Assert.Equal([7], Read<RaftList<int>>("""["7"]"""));

        static void Passes<T>(T value, string json) =>
            Assert.Equal((json, value), (JsonSerializer.Serialize(value, Web), Read<T>(json)));
    }

    [Theory]
    [InlineData("2027-01-02T12:00:00+03:00", 9, DateTimeKind.Utc)]
    [InlineData("2027-01-02T12:00:00Z", 12, DateTimeKind.Utc)]
    [InlineData("2027-01-02T12:00:00", 12, DateTimeKind.Unspecified)]
    public void A_time_with_an_offset_becomes_UTC(string text, int hour, DateTimeKind kind) => Assert.All(
        [Read<DateTime?>($"\"{text}\"")!.Value, Read<RaftMap<DateTime, int>>($"{{\"{text}\":1}}").Keys.Single()],
        time => Assert.Equal((hour, kind), (time.Hour, time.Kind)));

    [Fact]
    public void Bad_input_is_a_JsonException_which_ASP_NET_Core_answers_with_400()
    {
        Assert.Equal(BigInteger.Pow(10, 30), Read<BigInteger>($"1{new string('0', 30)}"));
        foreach (var json in (string[])["1.5", "\"x\"", "null", "{}", $"\"{new string('9', 100_001)}\""])
            Assert.Throws<JsonException>(() => Read<BigInteger>(json));
        Assert.Throws<JsonException>(() => Read<DateTime>("\"today\""));
        Assert.Throws<JsonException>(() => Read<RaftMap<Card, int>>("""[{"value":1}]"""));
        Assert.Throws<JsonException>(() => Read<Payment>("""{"$type":"cheque"}"""));
        Assert.Throws<JsonException>(() => Read<Payment>("""{"amount":1}"""));
    }

    [Fact]
    public void A_tree_can_be_as_deep_as_in_storage()
    {
        var tree = Enumerable.Range(0, 120).Aggregate(new Tree([]), (child, _) => new([child]));

        Assert.Equal(tree, Read<Tree>(JsonSerializer.Serialize(tree, Web)));
    }

    [Fact]
    public void A_schema_describes_the_items_of_collections() => Assert.Contains(
        "last4", Web.GetJsonSchemaAsNode(typeof(RaftMap<string, RaftList<Payment>>)).ToJsonString());

    [Fact]
    public void A_generated_context_and_the_converters_of_the_application_stay_in_use()
    {
        var options = new JsonSerializerOptions { TypeInfoResolver = BillJson.Default };
        options.Converters.Add(new JsonStringEnumConverter());
        options.AddRaftTypes().AddRaftTypes();
        var bill = new Bill([Visa], (1, DayOfWeek.Friday));

        var json = JsonSerializer.Serialize(bill, options);

        Assert.Equal(bill, JsonSerializer.Deserialize<Bill>(json, options));
        Assert.Contains("Friday", json, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2030-01-02T09:00:00Z", true)]
    [InlineData("2030-01-02T08:00:00-01:00", true)]
    [InlineData("2030-01-02T09:00:00", false)]
    [InlineData("2030-01-02", false)]
    public void A_time_with_an_offset_must_arrive_with_one(string text, bool isRead)
    {
        var options = new JsonSerializerOptions().AddRaftTypes();
        Func<DateTimeOffset>[] ways =
        [
            () => JsonSerializer.Deserialize<DateTimeOffset?>($"\"{text}\"", options)!.Value,
            () => JsonSerializer.Deserialize<Dictionary<DateTimeOffset, int>>($"{{\"{text}\":1}}", options)!
                .Keys.Single(),
        ];

        Assert.All(ways, read =>
        {
            if (isRead)
                Assert.Equal(new DateTimeOffset(2030, 1, 2, 9, 0, 0, TimeSpan.Zero), read());
            else
                Assert.Throws<JsonException>(() => read());
        });
    }

    [Fact]
    public void Without_the_call_a_message_with_a_tuple_is_refused_and_other_types_stay_as_they_are()
    {
        using var provider =
            new ServiceCollection().AddOptions().AddRaftClient<Shop.Bank>("bank").BuildServiceProvider();
        var options = provider.GetRequiredService<IOptions<Microsoft.AspNetCore.Http.Json.JsonOptions>>().Value
            .SerializerOptions;

        var refusal = Assert.Throws<InvalidOperationException>(
            () => JsonSerializer.Deserialize<MoveTo>("""{"place":{"item1":7,"item2":3}}""", options));

        Assert.Contains("AddRaftTypes", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(default, JsonSerializer.Deserialize<(Half, Half, Half)>("""{"item1":7}""", options));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_response_has_the_whole_reply_with_or_without_the_call(bool isCalled)
    {
        var services = new ServiceCollection().AddLogging();
        if (isCalled)
            services.ConfigureHttpJsonOptions(json => json.SerializerOptions.AddRaftTypes());
        await using var provider = services.BuildServiceProvider();
        var named = isCalled ? "\"$type\":\"card\"," : "";

        Assert.Equal("""{"item1":7,"item2":3}""", await Body((7, 3)));
        Assert.Equal("""["10"]""", await Body(new[] { new BigInteger(10) }));
        Assert.Equal($$"""{{{named}}"last4":"4242","amount":12.5}""", await Body<Payment>(Visa));
        Assert.Equal(
            """{"items":[{"$type":"card","last4":"4242","amount":12.5}],"next":null}""",
            await Body(new RaftPage<Payment>([Visa], null)));

        async Task<string> Body<T>(T reply)
        {
            using var body = new MemoryStream();
            var http = new DefaultHttpContext { RequestServices = provider, Response = { Body = body } };
            var answer = new TypedReadAnswer<T>(new ReadAnswer.Value(default, 1), reply);
            await (await Task.FromResult(answer).ToHttpResult()).ExecuteAsync(http);
            return Encoding.UTF8.GetString(body.ToArray());
        }
    }

    private static T Read<T>(string json) => JsonSerializer.Deserialize<T>(json, Web)!;

    private static RaftMap<TKey, TValue> Map<TKey, TValue>(TKey key, TValue value)
        where TKey : notnull => new([KeyValuePair.Create(key, value)]);

    private sealed record Tree(RaftList<Tree> Children);

    private abstract record Payment(decimal Amount);

    [RaftType("card")]
    private sealed record Card(decimal Amount, string Last4) : Payment(Amount);

    private sealed record Bill(RaftList<Payment> Payments, (int, DayOfWeek) Due);

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Dog), 1)]
    private interface IPet;

    [RaftType("dog")]
    private sealed record Dog(int Size) : IPet;

    [RaftType("cat")]
    private sealed record Cat : IPet;

    [JsonSerializable(typeof(Bill))]
    private sealed partial class BillJson : JsonSerializerContext;

    [RaftType("move-to")]
    private sealed record MoveTo((int X, int Y) Place) : IRaftCommand;
}
