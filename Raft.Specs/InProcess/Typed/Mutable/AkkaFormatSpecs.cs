using System.Text;
using Akka.TestKit.Xunit2;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>A machine on Akka's JSON reads what it read before, and gives no wrong value.</summary>
public sealed class AkkaFormatSpecs : TestKit
{
    private TypedBytes Bytes => TypedBytes.For(typeof(Old), Sys, null);

    [Fact]
    public void An_added_member_gets_its_default_and_a_zero_stays_a_zero()
    {
        var machine = new Sum<New>(one => one.Amount * one.Times, Sys);

        Assert.Equal(12, machine.Apply(Renamed(machine.Write(new Old(4)), "+Old", "+New")));
        Assert.Equal(12, machine.Apply(machine.Write(new New(4, Times: 0))));
    }

    [Fact]
    public void An_unknown_member_is_an_error_with_its_name()
    {
        IStateMachine machine = new Sum<Old>(one => one.Amount, Sys);
        var command = Renamed(machine.Write(new New(4, 2)), "+New", "+Old");

        Assert.Equal(int.MaxValue, machine.LevelOf(command));
        Assert.Contains("'Times'", Assert.Throws<InvalidDataException>(() => machine.Apply(command)).Message);
    }

    [Fact]
    public void Akka_reads_a_command_as_before_and_an_answer_has_its_bytes()
    {
        var sent = new New(4, Times: 0);
        var own = Encoding.UTF8.GetString(Sys.Serialization.Serialize(sent));
        var written = Encoding.UTF8.GetString(new Sum<New>(_ => 0, Sys).Write(sent).Span);

        Assert.EndsWith($"{own[..^1]},\"Times\":0}}\n", written, StringComparison.Ordinal);
        Assert.Equal(sent, Sys.Serialization.Deserialize(Encoding.UTF8.GetBytes(written[^(own.Length + 11)..]), 1, ""));
        Assert.EndsWith(own, Encoding.UTF8.GetString(OfAkka(sent).Span), StringComparison.Ordinal);
    }

    [Fact]
    public void In_bytes_of_Akka_itself_a_missing_member_is_a_zero_with_a_warning_unless_it_is_marked()
    {
        var machine = new Sum<New>(one => one.Amount * one.Times, Sys);
        var marked = new Sum<Yet>(one => one.Amount * one.Times, Sys);

        EventFilter.Warning(contains: "New.Times")
            .ExpectOne(Wait.Limit, () => Assert.Equal(0, machine.Apply(OfAkka(new New(4, 0)))));
        Assert.Equal(12, marked.Apply(Renamed(OfAkka(new Old(4)), "+Old", "+Yet")));
    }

    [Fact]
    public void An_answer_is_read_as_its_declared_type()
    {
        object[] answers =
        [
            DayOfWeek.Friday, Guid.AllBitsSet, TimeSpan.FromSeconds(1), "2026-01-01T00:00:00Z", 7, 1.5m, (1, "a"),
            DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(2)), TestActor,
        ];

        Assert.Equal(answers, answers.Select(answer => Bytes.ReadAnswer(OfAkka(answer), answer.GetType()).Value));
        Assert.Equal(new Old(4), Bytes.ReadAnswer(Renamed(OfAkka(new New(4)), "+New", "+Old"), typeof(Old)).Value);
    }

    [Fact]
    public void What_Akka_does_not_read_back_is_not_written()
    {
        object[] lossy =
        [
            new Dictionary<string, long> { ["$ref"] = 1 }, new SortedDictionary<string, string> { ["$id"] = "a" },
            new Dictionary<Old, long> { [new(1)] = 1 }, new Stack<int>([1, 2]),
        ];

        Assert.All(lossy, state => Assert.Null(Bytes.TryWrite(state, state.GetType(), asJson: false, out _)));
    }

    [Fact]
    public void A_state_with_a_cycle_a_cache_and_an_actor_is_written()
    {
        var state = new Ring { Owner = TestActor, Names = ["b", "a"] };
        (state.Next, _) = (state, state.Cached);

        Assert.True(Bytes.TryWrite(state, typeof(Ring), asJson: false, out var problem) is not null, problem);
    }

    private ReadOnlyMemory<byte> OfAkka(object value) => Bytes.WriteAnswer(value, value.GetType(), asJson: false);

    // The same bytes as a class of this name in another version of the program.
    private static byte[] Renamed(ReadOnlyMemory<byte> bytes, string from, string to) =>
        Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(bytes.Span).Replace(from, to, StringComparison.Ordinal));

    private sealed record Old(long Amount);

    private sealed record New(long Amount, long Times = 3);

    private sealed record Yet(long Amount, [Since(2)] long Times = 3);

    private sealed class Ring
    {
        private int? _cached;

        public Ring? Next { get; set; }

        public Akka.Actor.IActorRef? Owner { get; init; }

        public HashSet<string> Names { get; init; } = [];

        internal int Cached => _cached ??= Names.Count;
    }
}
