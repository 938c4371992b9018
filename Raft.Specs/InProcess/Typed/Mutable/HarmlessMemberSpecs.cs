using System.Collections.Immutable;
using Akka.Actor;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>The check of missing members changes no reading, and stops no release that keeps the values.</summary>
public sealed class HarmlessMemberSpecs : MemberBench
{
    [Fact]
    public void A_value_that_differs_from_object_to_object_can_get_a_wider_type_or_more_members() =>
        Assert.Null(EditsOf(typeof(Varying.Rev1), typeof(Varying.Rev2), [Tea, Meal], [Tea, Meal]));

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

    [Theory]
    [InlineData(typeof(InHashOrder))]
    [InlineData(typeof(Cyclic))]
    [InlineData(typeof(Throwing))]
    public void A_value_that_is_hard_to_hash_stops_no_reading_and_no_start(Type type) =>
        Assert.Null(EditsOf(type, type, [Tea, Meal], [Tea, Meal]));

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
}
