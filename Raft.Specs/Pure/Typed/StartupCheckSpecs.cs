using System.Text.Json.Serialization;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>Mistakes in a program that must not change its state in silence.</summary>
public sealed class StartupCheckSpecs
{
    private enum Tier { Plain, Silver, Gold }

    [Fact]
    public void A_default_for_older_data_cannot_depend_on_any_kind_of_argument()
    {
        Assert.Contains("Auction.PayBy has [Since]", Refusal(new Auction(default)), StringComparison.Ordinal);
        Assert.Contains("depends on Level", Refusal(new Member("", default)), StringComparison.Ordinal);
        Assert.All(
            [Refusal(new Copy<Guid>(default)), Refusal(new Copy<DateOnly?>(null)), Refusal(new Copy<int?>(null)),
                Refusal(new Copy<(TimeSpan, Tier)>(default)), Refusal(new Copy<Price>(default))],
            reason => Assert.Contains("depends on Value", reason, StringComparison.Ordinal));
        Assert.Equal(TypedBytes.LevelBase + 2, ((IStateMachine)new Holder<Constant>(new(default, default))).Level);
    }

    [Fact]
    public void A_positional_parameter_with_a_default_does_not_count_as_derived() =>
        Assert.Equal(TypedBytes.LevelBase + 2, ((IStateMachine)new Holder<Pack>(new(4))).Level);

    [Fact]
    public void A_computed_span_is_refused_with_the_attribute_that_allows_it()
    {
        Assert.Contains("mark it [JsonIgnore]", Refusal(new Spanned("a")), StringComparison.Ordinal);
        Assert.Equal(new Ignored("a"), ((IMemoryMachine)new Holder<Ignored>(new("a"))).State);
    }

    [Fact]
    public void A_TypedMachine_that_asks_for_a_GUID_stops_instead_of_rejecting_its_stored_commands()
    {
        IMemoryMachine desk = new Desk();
        var stored = desk.Bytes.WriteJson(new Open(), typeof(Open), Purpose.Command);

        var stopped = Assert.Throws<InvalidOperationException>(() => desk.Apply(new(1, 1), stored));

        Assert.Contains("call it as a static method", stopped.Message, StringComparison.Ordinal);
    }

    private static string Refusal<T>(T state)
        where T : notnull => Assert.Throws<InvalidOperationException>(() => new Holder<T>(state)).Message;

    private sealed class Holder<T>(T state) : RaftMachine<T>(state)
        where T : notnull;

    private readonly record struct Price(decimal Amount);

    private sealed record Pack(int Amount, [Since(2)] int Size = 1);

    private sealed record Auction(DateTimeOffset Ends)
    {
        [Since(2)] public DateTimeOffset PayBy { get; init; } = Ends.AddDays(3);
    }

    private sealed record Member(string Name, Tier Level)
    {
        [Since(2)] public int Limit { get; init; } = Level == Tier.Silver ? 10 : 1;
    }

    private sealed record Copy<T>(T Value)
    {
        [Since(2)] public T First { get; init; } = Value;
    }

    private sealed record Constant(DateTimeOffset Ends, Tier Level)
    {
        [Since(2)] public RaftList<int> Bids { get; init; } = [];
    }

    private sealed record Spanned(string Text)
    {
        public ReadOnlySpan<char> Letters => Text;
    }

    private sealed record Ignored(string Text)
    {
        [JsonIgnore] public ReadOnlySpan<char> Letters => Text;
    }

    [RaftType("open")] private sealed record Open;

    private sealed class Desk : TypedMachine<Open, int, Guid, int>
    {
        protected override Guid Apply(CommandContext context, Open command) => context.NewGuid();

        protected override Guid Query(int query) => default;

        protected override int Capture() => 0;

        protected override void Restore(int state)
        {
        }
    }
}
