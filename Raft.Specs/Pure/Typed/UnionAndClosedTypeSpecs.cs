using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>What System.Text.Json would guess about a type never decides how it is stored.</summary>
public sealed class UnionAndClosedTypeSpecs
{
    private readonly union Number(int, long);

    [Theory]
    [InlineData(typeof(Box<Number>))]
    [InlineData(typeof(Box<Number?>))]
    [InlineData(typeof(Box<Written>))]
    [InlineData(typeof(RaftSet<Written>))]
    public void A_union_is_refused_with_the_remedy(Type type) => Assert.All(Formats(null), format => Assert.Contains(
        "union, whose JSON does not name its case. Use a closed record",
        Assert.Throws<InvalidOperationException>(() => format.Check(type)).Message));

    [Fact]
    public void A_union_can_have_a_converter() => Assert.All(
        Formats(new() { Converters = { new AsText() } }),
        format => Assert.Equal("\"3L\"", Stored<Number>(format, 3L)));

    [Fact]
    public void The_subclasses_of_a_closed_record_keep_their_stored_names() => Assert.All(
        [.. Formats(null), .. Formats(new() { InferClosedTypePolymorphism = true })], format =>
        {
            Assert.Equal("""{"$type":"circle"}""", Stored<Figure>(format, new Circle()));
            Assert.Equal("""{"$type":"cat"}""", Stored<Animal>(format, new Cat()));
            Assert.Equal("""{"$type":"dog"}""", Stored<Animal>(format, new Dog()));
            Assert.Equal("""{"$type":"Oak"}""", Stored<Tree>(format, new Oak()));
        });

    [Fact]
    public void A_classifier_does_not_overrule_a_stored_name() => Assert.All(
        Formats(new() { TypeClassifiers = { new FirstSubclass() } }), format =>
        {
            Assert.Equal("""{"$type":"refund","Sum":5}""", Stored<Payment>(format, new Refund(5)));
            Assert.Equal("""{"$type":"Oak"}""", Stored<Tree>(format, new Oak()));
        });

    [Fact]
    public void A_type_that_leaves_out_zeros_and_nulls_stores_them() => Assert.All(
        Formats(null), format => Assert.Equal("""{"Count":0,"Note":null}""", Stored(format, new Sparse(0, null))));

    [Fact]
    public void So_does_a_subclass_with_those_that_it_inherits() => Assert.All(Formats(null), format =>
    {
        Assert.Equal("""{"Count":0}""", Stored(format, new SparseHeir(0)));
        Assert.Equal("""{"Count":0}""", Stored(format, new HeirOfSparse(0)));
    });

    private static JsonFormat[] Formats(JsonSerializerOptions? given) =>
        [JsonFormat.OfStorable(given), JsonFormat.Of(given)];

    private static string Stored<T>(JsonFormat format, T value)
        where T : notnull
    {
        format.Check(typeof(T));
        var json = format.WriteValue(value, typeof(T));
        Assert.Equal(value, format.Read("", json, typeof(T)).Value);
        return Encoding.UTF8.GetString(json);
    }

    private sealed record Box<T>(T Value);

    [Union]
    private readonly struct Written : IUnion
    {
        public Written(int small) => Small = small;

        public Written(long large) => Large = large;

        public int? Small { get; }

        public long? Large { get; }

        public object? Value => (object?)Small ?? Large;
    }

    private closed record Figure;

    [RaftType("circle")]
    private sealed record Circle : Figure;

    [JsonPolymorphic(InferClosedTypePolymorphism = true)]
    private closed record Animal;

    [RaftType("cat")]
    private sealed record Cat : Animal;

    private closed record Canine : Animal;

    [RaftType("dog")]
    private sealed record Dog : Canine;

    [JsonDerivedType(typeof(Elm), "Elm")]
    [JsonDerivedType(typeof(Oak), "Oak")]
    private closed record Tree;

    [RaftType("elm")]
    private sealed record Elm : Tree;

    [RaftType("oak")]
    private sealed record Oak : Tree;

    [JsonPolymorphic(TypeClassifier = typeof(FirstSubclass))]
    [JsonDerivedType(typeof(Charge), "charge")]
    [JsonDerivedType(typeof(Refund), "refund")]
    private abstract record Payment;

    [RaftType("charge")]
    private sealed record Charge(int Sum) : Payment;

    [RaftType("refund")]
    private sealed record Refund(int Sum) : Payment;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    private sealed record Sparse(int Count = 5, string? Note = "none");

    private abstract record Counted(int Count);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    private sealed record SparseHeir(int Count = 5) : Counted(Count);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    private abstract record SparseBase(int Count);

    private sealed record HeirOfSparse(int Count = 5) : SparseBase(Count);

    private sealed class FirstSubclass : JsonTypeClassifierFactory
    {
        public override bool CanClassify(JsonTypeClassifierContext context) => true;

        public override JsonTypeClassifier CreateJsonClassifier(
            JsonTypeClassifierContext context, JsonSerializerOptions options) =>
            (ref _) => context.DeclaringType == typeof(Tree) ? typeof(Elm) : typeof(Charge);
    }

    private sealed class AsText : JsonConverter<Number>
    {
        public override Number Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString() is "3L" ? new Number(3L) : new Number(3);

        public override void Write(Utf8JsonWriter writer, Number value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Value is long ? "3L" : "3");
    }
}
