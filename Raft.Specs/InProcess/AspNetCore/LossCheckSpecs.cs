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
        Check(new Encapsulated(5), null);
    }

    [Fact]
    public void A_constructor_that_System_Text_Json_would_pass_over_is_named()
    {
        Check(new Unmarked(5), "[JsonConstructor]");
        Check(new WithField(5), "[JsonConstructor]");
        Check(new TwoWays(5), "[JsonConstructor]");
        Check(new Complex(1, 2), "[JsonConstructor]");
    }

    [Fact]
    public void A_type_whose_converter_only_the_state_machine_has_is_named()
    {
        Check(new Iban("DE89"), "The JSON of Iban lacks");
        Check(new Month(2027, 3), "The JSON of Month lacks");
    }

    [Fact]
    public void Types_that_no_message_has_and_the_other_options_stay_as_they_are()
    {
        var hiding = new JsonSerializerOptions { IgnoreReadOnlyProperties = true }.AddRaftTypes();

        Assert.Equal("""{"length":2}""", JsonSerializer.Serialize(new Elsewhere("DE"), Web));
        Assert.Equal("""{"Count":5}""", JsonSerializer.Serialize(new Derived(5), hiding));
    }

    private static void Check<T>(T value, string? error)
    {
        Passes(value);
        Passes((1, value));
        Passes<RaftList<T>>([value]);
        Passes(new RaftMap<int, T>([KeyValuePair.Create(1, value)]));
        Passes(new RaftPage<T>([value], null));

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
        Positional Positional, Marked Marked, Derived Derived, Encapsulated Encapsulated, Unmarked? Unmarked,
        RaftList<WithField> WithField, (int, TwoWays) TwoWays, Complex Complex) : IRaftCommand<RaftPage<(Iban, Month)>>;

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

    internal sealed class Encapsulated(int count)
    {
        public int Count => count;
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
