using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.TestKit.Xunit2;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>Each kind of member that stored data lacks, with no edit, a harmless one and a real one.</summary>
public sealed class MemberKindSpecs : TestKit
{
    private const string Tea = """
        "Lines":["tea"]
        """;

    private const string Meal = """
        "Lines":["soup","bread"]
        """;

    private const string Nothing = """
        "Lines":[]
        """;

    private interface IRelease
    {
        static virtual int Vat => 19;

        /// <summary>Whether the classes of the defaults have one more property.</summary>
        static virtual bool IsWider => false;
    }

    private interface IPlan;

    public static TheoryData<Type, string> Kinds => new()
    {
        { typeof(Plain<>), "Vat was 19, and is now 21" },
        { typeof(Optional<>), "Vat was 19, and is now 21" },
        { typeof(Polymorphic<>), "Tax was {Flat," },
        { typeof(Subclass<>), "Rule was {Flat}, and is now {Fixed}" },
        { typeof(BehindInterface<>), "Plan was {Free}, and is now {Paid}" },
        { typeof(Listed<>), "Taxes[].Percent was 19, and is now 21" },
        { typeof(PrivateSetter<>), "Fee was {Money," },
        { typeof(Guarded<>), "Vat was 19, and is now 21" },
        { typeof(Computed<>), "Vat was 19, and is now 21" },
        { typeof(SetByAnother<>), "Vat was 19, and is now 21" },
        { typeof(WithoutSetter<>), "Vat was 19, and is now 21" },
        { typeof(WithField<>), "Vat was 19, and is now 21" },
        { typeof(OwnList<>), "Rates[] was 19, and is now 21" },
        { typeof(Reordered<>), "Rates[], which now gets other values" },
        { typeof(Mapped<>), "Rates[].value, which now gets other values" },
    };

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Only_a_real_edit_is_refused(Type kind, string refusal)
    {
        Assert.Null(EditsOf<Rev1>(kind, [Tea], [Tea]));
        Assert.Null(EditsOf<Rev2>(kind, [Tea], [Tea]));
        Assert.Contains(refusal, EditsOf<Rev3>(kind, [Tea], [Tea]));
    }

    [Fact]
    public void The_same_holds_for_a_parameter()
    {
        Assert.Null(EditsOf(typeof(Parameter.Rev1), typeof(Parameter.Rev1), [Tea], [Tea]));
        Assert.Null(EditsOf(typeof(Parameter.Rev1), typeof(Parameter.Rev2), [Tea], [Tea]));
        Assert.Contains("19, and is now 21", EditsOf(typeof(Parameter.Rev1), typeof(Parameter.Rev3), [Tea], [Tea]));
    }

    [Theory]
    [InlineData(typeof(Computed<>))]
    [InlineData(typeof(SetByAnother<>))]
    public void A_value_that_differs_from_object_to_object_cannot_be_edited_either(Type kind)
    {
        Assert.Null(EditsOf<Rev2>(kind, [Tea, Meal], [Tea, Meal]));
        Assert.Contains("Vat, which now gets other values", EditsOf<Rev3>(kind, [Tea, Meal], [Tea, Meal]));
    }

    [Fact]
    public void Such_a_value_can_get_a_wider_type_or_more_members() =>
        Assert.Null(EditsOf(typeof(Varying.Rev1), typeof(Varying.Rev2), [Tea, Meal], [Tea, Meal]));

    [Fact]
    public void A_stored_object_as_a_default_cannot_be_replaced_by_one_that_equals_only_the_first()
    {
        string[] stored = [.. ((string[])["DE", "FR"]).Select(country => $$"""{{Tea}},"To":{"Name":"{{country}}"}""")];

        Assert.Null(EditsOf<Rev1>(typeof(Shipped<>), stored, stored));
        Assert.Contains("Billing was the stored object", EditsOf<Rev3>(typeof(Shipped<>), stored, stored));
    }

    [Fact]
    public void A_setter_can_be_added_but_not_removed_while_data_has_a_value_for_it()
    {
        var (settable, getOnly) = (typeof(Setter.Rev1), typeof(Setter.Rev2));

        Assert.Contains("Lines, which would be lost", EditsOf(settable, getOnly, [Tea], [Tea]));
        Assert.Null(EditsOf(typeof(Added.Rev1), typeof(Added.Rev2), [Tea], [Tea]));
    }

    [Fact]
    public void A_computed_getter_an_actor_and_the_order_of_a_list_can_differ() =>
        Assert.Null(EditsOf(typeof(Unchecked.Rev1), typeof(Unchecked.Rev2), [Meal], [Meal]));

    [Fact]
    public void The_check_runs_no_getter()
    {
        Assert.Null(EditsOf(typeof(Counting), typeof(Counting), [Tea, Meal], [Tea, Meal]));
        Assert.Equal(0, Counting.Calls);
    }

    [Fact]
    public void A_written_null_stays_null_behind_a_converter_that_buffers_its_object()
    {
        var json = """{"Body":{"To":{"Name":"Ada"},"Note":null}}"""u8.ToArray().Append((byte)'\n').ToArray();

        var read = AkkaFormat.Of(Sys).Read(AkkaFormat.JsonId, "", json, typeof(Envelope), Purpose.Stored, out _);

        Assert.Null(((Envelope)read.Value!).Body.Note);
    }

    [Fact]
    public void Ten_thousand_members_fit_into_a_description()
    {
        var plain = new CompactWriter();
        foreach (var number in Enumerable.Range(0, 10_000))
            plain.Text($"Shop.Orders.Model.Class{number / 10}.Property{number % 977}").Text("null").Number(3);

        Assert.Equal(plain.Written.ToArray(), SinceDefaults.Unpack(SinceDefaults.Pack(plain.Written.Span)!));
    }

    [Fact]
    public void Two_equal_values_do_not_cancel_each_other() =>
        Assert.NotNull(EditsOf<Rev3>(typeof(Computed<>), [Tea, Tea, Nothing], [Tea, Tea, Nothing]));

    [Fact]
    public void Only_readings_of_the_same_data_are_compared()
    {
        Assert.Null(EditsOf<Rev1>(typeof(Computed<>), [Tea], [Meal]));
        Assert.Null(EditsOf<Rev1>(typeof(Computed<>), [Tea], [Tea, Meal]));
    }

    [Fact]
    public void A_constant_in_different_objects_is_named_with_its_value() =>
        Assert.Contains("Vat was 19, and is now 21", EditsOf<Rev3>(typeof(Guarded<>), [Tea, Meal], [Tea, Meal]));

    [Theory]
    [InlineData(typeof(InHashOrder))]
    [InlineData(typeof(Cyclic))]
    [InlineData(typeof(Throwing))]
    public void A_value_that_is_hard_to_hash_stops_no_reading_and_no_start(Type type) =>
        Assert.Null(EditsOf(type, type, [Tea, Meal], [Tea, Meal]));

    [Fact]
    public void A_new_GUID_is_refused_only_if_data_lacks_its_member()
    {
        Assert.Contains("made a GUID", EditsOf(typeof(Traced), typeof(Traced), [Tea, Meal], [Tea, Meal]));
        Assert.Null(EditsOf(typeof(Traced), typeof(Traced), [], []));
    }

    private string? EditsOf<TRelease>(Type kind, string[] before, string[] after) =>
        EditsOf(kind.MakeGenericType(typeof(Rev1)), kind.MakeGenericType(typeof(TRelease)), before, after);

    /// <summary>Akka stores the name of a class, so the description gets the name of the second release.</summary>
    private string? EditsOf(Type first, Type second, string[] before, string[] after)
    {
        var name = (second.GenericTypeArguments.FirstOrDefault() ?? second).Name;
        var described = Encoding.Latin1.GetString(SinceDefaults.Unpack(AfterReading(first, before).DescribeTypes()!)!);
        var renamed = SinceDefaults.Pack(Encoding.Latin1.GetBytes(described.Replace("Rev1", name)))!;
        return AfterReading(second, after).ChangesSince(renamed).Edits;
    }

    private SinceDefaults AfterReading(Type type, string[] objects)
    {
        var format = AkkaFormat.Of(Sys);
        var missing = new MissingMembers(format);
        foreach (var members in objects)
        {
            var json = Encoding.UTF8.GetBytes($"{{{(type.GetProperty("Lines") is null ? "" : members)}}}\n");
            Assert.Equal("", format.Read(AkkaFormat.JsonId, "", json, type, Purpose.Stored, out var parts).Problem);
            missing.Applied(missing.ValuesIn(parts));
        }

        return SinceDefaults.Of(TypedBytes.For(typeof(Free), Sys, null), type, typeof(Free), missing)!;
    }

    private sealed class Rev1 : IRelease;

    private sealed class Rev2 : IRelease
    {
        public static bool IsWider => true;
    }

    private sealed class Rev3 : IRelease
    {
        public static int Vat => 21;
    }

    private record Rule<T>
        where T : IRelease
    {
        public string Note { get; init; } = "usual";

        public bool ShouldSerializeNote() => T.IsWider || Note != "usual";
    }

    private abstract record Tax<T> : Rule<T>
        where T : IRelease;

    private sealed record Flat<T>(int Percent) : Tax<T>
        where T : IRelease;

    private sealed record Fixed<T>(int Percent) : Tax<T>
        where T : IRelease;

    private sealed record Money<T> : Rule<T>
        where T : IRelease
    {
        public long Cents { get; private set; }

        public Money<T> Plus(long cents) => this with { Cents = Cents + cents };
    }

    private sealed record Free : IPlan;

    private sealed record Paid : IPlan;

    private sealed class Plain<T>
        where T : IRelease
    {
        public int Vat { get; set; } = T.Vat;
    }

    private sealed class Optional<T>
        where T : IRelease
    {
        public int? Vat { get; set; } = T.Vat;
    }

    private sealed class Polymorphic<T>
        where T : IRelease
    {
        [Since(2)]
        public Tax<T> Tax { get; set; } = new Flat<T>(T.Vat);
    }

    private sealed class Subclass<T>
        where T : IRelease
    {
        public Rule<T> Rule { get; set; } = T.Vat == 19 ? new Flat<T>(5) : new Fixed<T>(5);
    }

    private sealed class BehindInterface<T>
        where T : IRelease
    {
        public IPlan Plan { get; set; } = T.Vat == 19 ? new Free() : new Paid();
    }

    private sealed class Listed<T>
        where T : IRelease
    {
        public List<Tax<T>> Taxes { get; set; } = [new Flat<T>(T.Vat)];
    }

    private sealed class PrivateSetter<T>
        where T : IRelease
    {
        [Since(2)]
        public Money<T> Fee { get; set; } = new Money<T>().Plus(T.Vat);
    }

    private sealed class Guarded<T>(List<string> lines)
        where T : IRelease
    {
        public List<string> Lines { get; } = lines ?? throw new ArgumentNullException(nameof(lines));

        [Since(2)]
        public int Vat { get; set; } = T.Vat;
    }

    private sealed record Computed<T>(List<string> Lines)
        where T : IRelease
    {
        public int Vat { get; init; } = Lines.Count * T.Vat;
    }

    private sealed class SetByAnother<T>
        where T : IRelease
    {
        public List<string> Lines
        {
            get;
            set => (field, Vat) = (value, value.Count * T.Vat);
        } = [];

        public int Vat { get; set; }
    }

    private sealed class WithoutSetter<T>(List<string> lines)
        where T : IRelease
    {
        public List<string> Lines { get; } = lines;

        public int Vat { get; } = T.Vat;
    }

    private sealed class WithField<T>
        where T : IRelease
    {
        private int _vat = T.Vat;

        public int Vat { get => _vat; set => _vat = Math.Abs(value); }
    }

    private sealed class Rates : List<int>;

    private sealed class OwnList<T>
        where T : IRelease
    {
        public Rates Rates { get; set; } = [T.Vat];
    }

    private sealed class Reordered<T>
        where T : IRelease
    {
        public List<int> Rates { get; set; } = [T.Vat, 40 - T.Vat];
    }

    private sealed class Mapped<T>
        where T : IRelease
    {
        public Dictionary<string, int> Rates { get; set; } = new() { ["DE"] = T.Vat, ["FR"] = 40 - T.Vat };
    }

    private sealed record Shipped<T>(List<string> Lines, Tag To)
        where T : IRelease
    {
        public Tag Billing { get; init; } =
            T.Vat == 19 ? To ?? throw new ArgumentNullException(nameof(To)) : new("DE");
    }

    /// <summary>Its getter stands for one that fills a cache, or reads a clock.</summary>
    private sealed class Counting
    {
        public static int Calls { get; private set; }

        public List<string> Lines { get; set; } = [];

        public int Total { get => field + ++Calls; set; }
    }

    private sealed record Letter(Tag To, string? Note = "usual");

    private sealed record Envelope([property: JsonConverter(typeof(Buffering))] Letter Body);

    private sealed class Buffering : JsonConverter
    {
        public override bool CanConvert(Type objectType) => true;

        public override object? ReadJson(
            JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
            JObject.Load(reader).ToObject(objectType, serializer);

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
            throw new NotSupportedException();
    }

    private sealed record Traced(List<string> Lines)
    {
        [Since(2)]
        public Guid Trace { get; init; } = Guid.NewGuid();
    }

    private sealed class Tag(string name)
    {
        public string Name { get; } = name;
    }

    /// <summary>A tag has the hash code of its instance, so each reading gives the set another order.</summary>
    private sealed record InHashOrder(List<string> Lines)
    {
        public ImmutableHashSet<Tag> Tags { get; init; } = [.. string.Concat(Lines).Select(one => new Tag($"{one}"))];
    }

    private sealed class Cyclic
    {
        public Cyclic(List<string> lines)
        {
            (Lines, Ring) = (lines, [this]);
            Ring.Add(Ring);
        }

        public List<string> Lines { get; }

        public List<object> Ring { get; set; }
    }

    private sealed class Throwing
    {
        public string Name { get => field ?? throw new InvalidOperationException("it has no name"); set; }
    }

    private static class Setter
    {
        public sealed class Rev1
        {
            public List<string> Lines { get; set; } = [];
        }

        public sealed class Rev2
        {
            public List<string> Lines { get; } = [];
        }
    }

    private static class Added
    {
        public sealed class Rev1
        {
            public List<string> Lines { get; } = ["tea"];
        }

        public sealed class Rev2
        {
            public List<string> Lines { get; set; } = [];
        }
    }

    private static class Unchecked
    {
        public sealed class Rev1(List<string> lines)
        {
            private readonly int _count = 5;

            public List<string> Lines { get; } = lines;

            public string[] Copy { get; } = [.. lines];

            public IActorRef Owner { get; } = ActorRefs.Nobody;

            public bool IsBusy => _count > 0;
        }

        public sealed class Rev2(List<string> lines)
        {
            private readonly int _reserved = 2;

            public List<string> Lines { get; } = lines;

            public string[] Copy { get; } = [.. Enumerable.Reverse(lines)];

            public IActorRef Owner { get; } = new Elsewhere();

            public bool IsBusy => _reserved > 0;
        }

        private sealed class Elsewhere : MinimalActorRef
        {
            public override ActorPath Path => ActorRefs.Nobody.Path;

            public override IActorRefProvider Provider => throw new NotSupportedException();
        }
    }

    private static class Varying
    {
        public sealed record Rev1(List<string> Lines)
        {
            public int Fee { get; init; } = Lines.Count;

            public Narrow.Rate Tax { get; init; } = new(Lines.Count);
        }

        public sealed record Rev2(List<string> Lines)
        {
            public decimal Fee { get; init; } = Lines.Count * 1.0m;

            public Wide.Rate Tax { get; init; } = new(Lines.Count);
        }

        public static class Narrow
        {
            public sealed record Rate(int Percent);
        }

        public static class Wide
        {
            public sealed record Rate(int Percent, string Note = "usual");
        }
    }

    private static class Parameter
    {
        public sealed record Rev1(List<string> Lines, int Vat = 19);

        public sealed record Rev2(List<string> Lines, long Vat = 19, string Note = "usual");

        public sealed record Rev3(List<string> Lines, int Vat = 21);
    }
}
