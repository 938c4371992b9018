using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using static Raft.Specs.InProcess.Typed.Immutable.Keeper;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>
/// Each attribute of System.Text.Json is honoured, has no effect on storage, or is refused at startup. The JSON in
/// these specs is also that of version 0.3.0, wherever that version could read what it wrote.
/// </summary>
public sealed class AttributeSpecs
{
    [Fact]
    public void System_Text_Json_has_no_attribute_besides_these() => Assert.Equal(
        [
            "Constructor", "Converter", "DerivedType", "ExtensionData", "Ignore", "Include", "NamingPolicy",
            "NumberHandling", "ObjectCreationHandling", "Polymorphic", "PropertyName", "PropertyOrder", "Required",
            "Serializable", "SourceGenerationOptions", "StringEnumMemberName", "Union", "UnmappedMemberHandling",
        ],
        typeof(JsonAttribute).Assembly.ExportedTypes.Where(type => type.IsSubclassOf(typeof(Attribute)))
            .Select(type => type.Name["Json".Length..^"Attribute".Length]).Where(name => name.Length > 0).Order());

    [Fact]
    public void Names_order_and_converters_are_honoured() =>
        IsStoredAs("""{"Last":1,"id":2,"Size":"XL"}""", new Named(2, Size.Large, Size.Large));

    [Fact]
    public void A_naming_policy_is_honoured() => IsStoredAs("""{"unit_price":2}""", new Snake(2));

    [Fact]
    public void The_names_of_subclasses_are_honoured_and_missing_ones_come_from_RaftType() => IsStoredAs(
        """[{"kind":"visa"},{"kind":"cash"},{"kind":"gift"}]""",
        (RaftList<Payment>)[new Card(), new Cash(), new Gift()]);

    [Fact]
    public void A_number_is_a_string_only_if_every_version_reads_that() =>
        IsStoredAs("""{"Written":1,"Both":"2","Strict":"NaN"}""", new Numbers(1, 2, double.NaN));

    [Fact]
    public void A_number_that_an_earlier_version_has_stored_as_a_string_is_read() =>
        Assert.Equal(new Numbers(1, 2, 3), Read<Numbers>("""{"Written":"1","Both":"2","Strict":3}"""));

    [Fact]
    public void The_marked_constructor_gives_the_defaults_and_a_type_can_skip_removed_members() =>
        Assert.Equal(new Shrunk(5), Read<Shrunk>("""{"Removed":1}"""));

    [Fact]
    public void Conditions_and_demands_have_no_effect()
    {
        IsStoredAs("""{"Zero":0,"Inner":{"Count":2},"Needed":1}""", new Plain(0) { Inner = new(2) });

        Assert.Equal(new Plain(0), Read<Plain>("""{"Zero":0}"""));
    }

    [Theory]
    [InlineData(typeof(Status), "Shipped would come back as a Status. Give its [JsonDerivedType] the name \"shipped\"")]
    [InlineData(typeof(Item), "Item.Price would be lost in a Sale")]
    [InlineData(typeof(RaftList<Hiding>), "Fee.Price would be lost in a Hiding")]
    [InlineData(typeof(Four), "only its first item")]
    [InlineData(typeof(Extended), "Use RaftMap")]
    public void What_would_lose_data_is_refused_at_startup(Type type, string problem) => Assert.Contains(
        problem,
        Assert.Throws<InvalidOperationException>(
            () => new Handlers(TypedBytes.ForStorable(null)).AddState(type)).Message);

    private static T Read<T>(string json) =>
        Assert.IsType<T>(JsonFormat.OfStorable(null).Read("", Encoding.UTF8.GetBytes(json), typeof(T)).Value);

    private static void IsStoredAs<T>(string json, T value)
        where T : class
    {
        Assert.EndsWith(json, Encoding.UTF8.GetString(ImageOf(new Keeper<T>(value)).ToArray()));
        Assert.Equal(value, RoundTrip(value));
    }

    private enum Size { Small, [JsonStringEnumMemberName("XL")] Large }

    private sealed record Named(
        [property: JsonPropertyName("id")] int Id, Size Size,
        [property: JsonPropertyOrder(-1), JsonConverter(typeof(JsonNumberEnumConverter<Size>))] Size Last);

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Card), "visa"), JsonDerivedType(typeof(Cash))]
    private abstract record Payment;
    [RaftType("card")] private sealed record Card : Payment;
    [RaftType("cash")] private sealed record Cash : Payment;
    [RaftType("gift")] private sealed record Gift : Payment;

    [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
    private sealed record Numbers(
        long Written,
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
        long Both,
        [property: JsonNumberHandling(JsonNumberHandling.Strict)] double Strict);

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
    [method: JsonConstructor]
    private sealed record Shrunk(int Count = 5)
    {
        public Shrunk(string count) : this(count.Length) { }
    }

    [JsonNamingPolicy(JsonKnownNamingPolicy.SnakeCaseLower)]
    private sealed record Snake(int UnitPrice);

    private sealed record Counted(int Count);

    private sealed record Plain([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Zero)
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)] public Counted Inner { get; init; } = new(1);

        [JsonRequired] public int Needed { get; init; } = 1;

        [JsonInclude] internal int Computed => Zero;
    }

    [JsonDerivedType(typeof(Shipped))] private record Status;
    [RaftType("shipped")] private sealed record Shipped : Status;

    private record Item { public virtual int Price { get; init; } }
    [RaftType("sale")] private sealed record Sale : Item { public override int Price => base.Price - 1; }

    private record Fee(int Price);
    private sealed record Hiding() : Fee(1) { public new int Price => base.Price + 1; }

    [System.Runtime.CompilerServices.InlineArray(4)] private struct Four { public int Item; }

    private sealed record Extended([property: JsonExtensionData] ImmutableDictionary<string, JsonElement> More);
}
