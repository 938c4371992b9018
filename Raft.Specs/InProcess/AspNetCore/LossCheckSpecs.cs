using System.Collections;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>Each way to write a value object, in each place of a message: it arrives whole, or is an error.</summary>
public sealed class LossCheckSpecs
{
    private static readonly JsonSerializerOptions Web =
        new JsonSerializerOptions(JsonSerializerOptions.Web).AddRaftTypes();

    [Fact]
    public void A_type_that_JSON_can_represent_arrives_whole()
    {
        Check(new Positional(5), null);
        Check(new Marked(5), null);
        Check(new Derived(5), null);
        Check(new Document("a"), null);
        Check(new WithInit { Count = 5 }, null);
        Check(KeyValuePair.Create(1, 2), null);
        Check(new Chosen(5), null);
    }

    [Fact]
    public void A_constructor_that_System_Text_Json_would_pass_over_is_named()
    {
        Check(new Unmarked(5), "[JsonConstructor]");
        Check(new WithField(5), "[JsonConstructor]");
        Check(new TwoWays(5), "[JsonConstructor]");
        Check(Parsed.Of("5"), "[JsonConstructor]");
        Check(new Gross(5), "[JsonConstructor]");
        Check(new Optional(5), "[JsonConstructor]");
        Check(new Initialized(5), "[JsonConstructor]");
    }

    [Fact]
    public void A_type_whose_converter_only_the_state_machine_has_is_named()
    {
        Check(new Iban("DE89"), "Iban has data that");
        Check(new Month(2027, 3), "Month has data that");
        Check(new Complex(1, 2), "Complex has data that");
        Check<Shape>(new Circle(), "Shape has data that");
        Check(new Route("north"), "Route has data that");
    }

    [Fact]
    public void Types_that_no_message_has_and_the_other_options_stay_as_they_are()
    {
        var hiding = new JsonSerializerOptions { IgnoreReadOnlyProperties = true }.AddRaftTypes();

        Assert.Equal("""{"length":2}""", JsonSerializer.Serialize(new Elsewhere("DE"), Web));
        Assert.Equal("""{"Count":5}""", JsonSerializer.Serialize(new Derived(5), hiding));
    }

    [Fact]
    public void A_union_of_the_application_stays_as_it_is() =>
        Assert.Equal("true", JsonSerializer.Serialize(JsonSerializer.Deserialize<Setting>("true", Web), Web));

    private static void Check<T>(T value, string? error)
    {
        Passes(value);
        Passes((1, value));
        Passes<RaftList<T>>([value]);
        Passes(new RaftMap<int, T>([KeyValuePair.Create(1, value)]));
        Passes(new RaftPage<T>([value], null));
        Passes(new RaftOffsetPage<T>([value], 1));

        void Passes<TOuter>(TOuter sent)
        {
            if (error is null)
                Assert.Null(ValueComparer.OfAllFields(sent, Arrived()));
            else
                Assert.Contains(error, Assert.Throws<InvalidOperationException>(() => Arrived()).Message);

            object? Arrived() => JsonSerializer.Deserialize<TOuter>(JsonSerializer.Serialize(sent, Web), Web);
        }
    }

    [RaftType("send-all")]
    internal sealed record SendAll(
        Positional Positional, Marked Marked, Derived Derived, Document Document, Unmarked? Unmarked,
        RaftList<WithField> WithField, (int, TwoWays) TwoWays, Complex Complex, WithInit WithInit, Chosen Chosen,
        KeyValuePair<int, int> Pair, Parsed Parsed, Gross Gross, Optional Optional, Shape[] Shapes, Route Route,
        Initialized Initialized) : IRaftCommand<RaftPage<(Iban, Month)>>;

    internal readonly union Setting(bool, string);

    internal readonly record struct Positional(int Count);

    [method: JsonConstructor]
    internal readonly struct Marked(int count)
    {
        public int Count { get; } = count;
    }

    internal sealed record Derived(int Count)
    {
        public int Twice { get; } = 2 * Count;

        public int Half => Count / 2;
    }

    internal sealed record Document([property: JsonPropertyName("_id")] string Id);

    internal sealed record WithInit
    {
        public int Count { get; init; }

        public int Version { get; } = 1;
    }

    [method: JsonConstructor]
    internal sealed record Chosen(int Count)
    {
        public Chosen(int count, int priority)
            : this(count) => Priority = priority;

        public int Priority { get; }
    }

    internal readonly struct Parsed
    {
        private Parsed(string text) => Value = text;

        public string Value { get; }

        public static Parsed Of(string text) => new(text);
    }

    internal readonly record struct Gross(int Net)
    {
        public int Total { get; } = 2 * Net;
    }

    internal readonly record struct Optional(int Count = 1);

    internal readonly record struct Initialized(int Count)
    {
        public int Retries { get; init; } = 3;
    }

    internal abstract class Shape;

    internal sealed class Circle : Shape;

    internal sealed class Route(string name) : IEnumerable<char>
    {
        public IEnumerator<char> GetEnumerator() => name[..1].GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    internal readonly struct Unmarked(int count)
    {
        public int Count { get; } = count;
    }

    internal readonly struct WithField(int count)
    {
        public readonly int Count = count;
    }

    internal sealed record TwoWays()
    {
        public TwoWays(int count)
            : this() => Count = count;

        public int Count { get; }
    }

    internal sealed class Iban(string text)
    {
        public string Country => text[..2];
    }

    internal readonly struct Month(int year, int number)
    {
        private readonly int _months = (12 * year) + number;

        public int Year => _months / 12;

        public int Number => _months % 12;
    }

    private sealed class Elsewhere(string text)
    {
        public int Length => text.Length;
    }
}
