using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>Logs were written and read by the serializer alone, so the quicker ways must agree with it.</summary>
public sealed class FlatRecordSpecs
{
    private static readonly string[] Texts = ["", "plain", "\"\\\n\0", "é<€>😀", "\ud800"];

    private static readonly JsonSerializerOptions Options =
        JsonFormat.OfStorable(null).MembersOf(typeof(Order))[0].Options;

    [Fact]
    public void Whatever_is_read_without_the_serializer_is_what_that_reads()
    {
        const string Typos = "\"\\{}[],:.-eE01 ntu/";
        var flat = FlatRecord.Of(Options.GetTypeInfo<Order>())!;
        for (var seed = 1; seed <= 2000; seed++)
        {
            var random = new Random(seed);
            var order = Draw(random);
            var json = JsonSerializer.Serialize(order, Options);
            Assert.Equal(order, flat.Read(Encoding.UTF8.GetBytes(json)));

            var at = random.Next(json.Length + 1);
            var edited = Encoding.UTF8.GetBytes(json.Remove(at, Math.Min(random.Next(3), json.Length - at))
                .Insert(at, $"{Typos[random.Next(Typos.Length)]}"));
            if (flat.Read(edited) is { } read)
                Assert.Equal(JsonSerializer.Deserialize<Order>(edited, Options), read);
        }
    }

    [Fact]
    public void Single_values_have_the_bytes_of_the_serializer()
    {
        for (var seed = 1; seed <= 100; seed++)
        {
            var (text, count, number, isPaid, price, id, at) = Draw(new Random(seed));
            foreach (var value in (object[])[text, count, number, isPaid, price, id, at])
            {
                var contract = Options.GetTypeInfo(value.GetType());
                Assert.Equal(
                    Written(to => JsonSerializer.Serialize(to, value, contract)),
                    Written(to => JsonAtom.Of(contract)!.Write(to, value)));
                var json = JsonSerializer.SerializeToUtf8Bytes(value, contract);
                Assert.Equal(value, JsonAtom.Of(contract)!.Read(json));
                Assert.Null(JsonAtom.Of(contract)!.Read([.. json, .. ",1"u8]));
            }
        }

        var write = JsonAtom.WriterOf(Options.GetTypeInfo<string?>());
        Assert.Equal("null", Written(to => write(to, null)));
    }

    [Theory]
    [InlineData(typeof(Quoted))]
    [InlineData(typeof(Nested))]
    [InlineData(typeof(Notified))]
    [InlineData(typeof(string))]
    public void Other_types_are_left_to_the_serializer(Type type) =>
        Assert.Null(FlatRecord.Of(Options.GetTypeInfo(type)));

    private static Order Draw(Random random) => new(
        Texts[random.Next(Texts.Length)], random.Next(-9, 9), random.NextInt64(), random.Next(2) == 0,
        random.Next() * 0.010m, new Guid(random.Next(), 1, 2, new byte[8]),
        DateTimeOffset.UnixEpoch.AddTicks(random.Next()).ToOffset(TimeSpan.FromHours(random.Next(-2, 3))));

    private static string Written(Action<Utf8JsonWriter> write)
    {
        using var bytes = new MemoryStream();
        using (var writer = new Utf8JsonWriter(bytes))
            write(writer);
        return Encoding.UTF8.GetString(bytes.ToArray());
    }

    private sealed record Order(
        string Text, int Count, long Number, bool IsPaid, decimal Price, Guid Id, DateTimeOffset At);

    private sealed record Quoted([property: JsonNumberHandling(JsonNumberHandling.AllowReadingFromString)] int Count);

    private sealed record Nested(Order Order);

    private sealed record Notified(int Count) : IJsonOnDeserialized
    {
        public void OnDeserialized() => ArgumentOutOfRangeException.ThrowIfNegative(Count);
    }
}
