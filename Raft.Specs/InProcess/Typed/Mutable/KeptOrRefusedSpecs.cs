using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.TestKit.Xunit2;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>A typed machine keeps a value, or gives an error that names the cause.</summary>
public sealed class KeptOrRefusedSpecs : TestKit
{
    [Theory]
    [InlineData(false, "Tally.Next has another value")]
    [InlineData(true, "throws FormatException")]
    public void A_faulty_Restore_keeps_the_log_and_the_factory_is_called_once(bool throws, string problem)
    {
        var calls = 0;
        using var cluster = new RaftTestCluster(node => node.Start("tally", Create), nodes: 1);
        var node = cluster.WaitForLeader();
        cluster.Add(node, new Go());

        Assert.IsType<CommandAnswer.Refused>(cluster.Snapshot(node));
        Assert.Contains(cluster.Log, line => line.Contains(problem, StringComparison.Ordinal));
        Assert.Equal((1, 1L), (calls, cluster.SumAt<Go>(node)));

        IStateMachine Create()
        {
            calls++;
            return new Forgetful(throws);
        }
    }

    [Fact]
    public void A_machine_with_a_service_is_restored_only_if_it_offers_a_second_one()
    {
        List<long> seen = [], apart = [];

        new Observed(Sys, seen, null).Image();
        new Observed(Sys, seen, apart).Image();

        Assert.Empty(seen);
        Assert.Equal(7, Assert.Single(apart));
        Assert.Null(SecondMachine.Like(new Holder<List<long>>(seen), typeof(Holder<List<long>>).BaseType!));
    }

    [Fact]
    public void With_Akka_a_null_stays_null_where_the_default_is_another_value()
    {
        List<Noted> sent = [new(null, null), new(), new("2026-01-01T00:00:00Z", null), new(null, 0)];
        var bytes = TypedBytes.For(typeof(Noted), Sys, null);

        var written = bytes.TryWrite(sent, sent.GetType(), asJson: false, out var problem);

        Assert.True(written is not null, problem);
        Assert.Equal(sent, bytes.ReadStored(written.Value, sent.GetType()).Value);
        Assert.NotNull(bytes.TryWrite(sent[0], typeof(Noted), asJson: false, out _));
    }

    [Fact]
    public void A_collection_keeps_its_behaviour_or_is_refused()
    {
        var names = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["Ana"] = 1 };
        var set = new HashSet<string>(names.Keys, names.Comparer);

        Assert.Equal(1, Read<ReadOnlyDictionary<string, int>>(names.AsReadOnly())["ANA"]);
        Assert.Equal(1, Read<IReadOnlyDictionary<string, int>>(names.AsReadOnly())["ANA"]);
        Assert.True(Read<IReadOnlySet<string>>(new ReadOnlySet<string>(set)).Contains("ANA"));
        Refused<ICollection<string>>("is a set", set);
        Refused<IEnumerable<KeyValuePair<string, int>>>("is a dictionary", names);
        Refused<IDictionary<string, int>>("another collection", ImmutableDictionary.CreateBuilder<string, int>());

        static void Refused<T>(string problem, T value)
            where T : notnull => Assert.Contains(
            problem, Assert.Throws<UnrestorableStateException>(() => Read(value)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_zero_is_stored_in_spite_of_a_condition() =>
        Assert.Equal(new Sparse(null) { Count = 0 }, Read(new Sparse(null) { Count = 0 }));

    [Fact]
    public void A_later_property_of_a_struct_has_its_default()
    {
        IStateMachine machine = new Sum<Later>(one => one.Amount * one.Times);

        Assert.Equal(28, machine.Apply(new Sum<Pay>(_ => 0).Write(new Pay(4))));
        Assert.Equal(1002, machine.LevelOf(machine.Write(new Later(4) { Times = 0 })));
    }

    [Fact]
    public void A_later_member_needs_a_constant_default()
    {
        Func<object>[] machines =
            [() => new Holder<Stamped>(new()), () => new Holder<Weighed>(new(1)), () => new Holder<Counted>(new("a"))];

        Assert.All(machines, create => Assert.Contains(
            "constant default", Assert.Throws<InvalidOperationException>(create).Message, StringComparison.Ordinal));
    }

    [Fact]
    public void A_member_that_is_now_ignored_and_a_new_one_without_a_default_are_errors()
    {
        var old = new Sum<Pay>(_ => 0).Write(new Pay(4));
        IStateMachine ignoring = new Sum<Ignoring>(one => one.Amount), longer = new Sum<Longer>(one => one.Fee);

        Assert.Contains("'Amount'", Assert.Throws<InvalidDataException>(() => ignoring.Apply(old)).Message);
        Assert.Contains("'Fee'", Assert.Throws<InvalidDataException>(() => longer.Apply(old)).Message);
    }

    [Fact]
    public void A_failed_job_is_logged()
    {
        using var cluster = new RaftTestCluster(node => node.Start("one", () => new Holder<int>(7)), nodes: 1);

        var job = cluster.WaitForLeader().Group().Leadership.RunWhileLeader(_ => throw new FormatException("no date"));
        cluster.AdvanceUntil(() => job.IsFaulted);
        cluster.Advance(TimeSpan.FromSeconds(1));

        Assert.Contains(cluster.Log, line => line.Contains("no date", StringComparison.Ordinal));
    }

    [Fact]
    public void NeedsUpgrade_prints_its_nodes() => Assert.EndsWith(
        "Nodes = a, b }", CommandAnswer.NeedsUpgrade.Of(new NodeId("a"), new NodeId("b")).ToString(),
        StringComparison.Ordinal);

    private static T Read<T>(T value)
        where T : notnull
    {
        var copy = new Holder<T>(value);
        ((IStateMachine)copy).Restore(copy.Image());
        return copy.Value;
    }

    private sealed record Tally(long Next);

    private sealed record Noted(string? Note = "none", long? Limit = 5);

    private sealed record Sparse(
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Keeper = "bob")
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Count { get; init; } = 5;
    }

    [RaftType("pay")]
    private sealed record Pay(long Amount);

    [RaftType("pay")]
    private readonly record struct Later(long Amount)
    {
        [Since(2)]
        public long Times { get; init; } = 7;
    }

    [RaftType("pay")]
    private sealed record Ignoring
    {
        [JsonIgnore]
        public long Amount { get; init; }
    }

    [RaftType("pay")]
    private sealed record Longer(long Amount)
    {
        public long Fee { get; init; }
    }

    private sealed record Stamped
    {
        [Since(2)]
        public Guid Id { get; init; } = Guid.NewGuid();
    }

    private sealed record Weighed(int Kilos)
    {
        [Since(2)]
        public int Grams { get; init; } = Kilos * 1000;
    }

    private sealed record Counted(string Name)
    {
        [Since(2)]
        public int Length { get; init; } = Name.Length;
    }

    private sealed class Forgetful(bool throws) : TypedMachine<Go, string, long, Tally>
    {
        private long _next;

        protected override long Apply(CommandContext context, Go command) => ++_next;

        protected override long Query(string query) => _next;

        protected override Tally Capture() => new(_next);

        protected override void Restore(Tally state) => _next = throws ? throw new FormatException() : 0;
    }

    private sealed class Observed(ActorSystem akka, List<long> seen, List<long>? apart)
        : TypedMachine<string, string, long, long>(akka)
    {
        private readonly Func<Observed?> _second = () => apart is null ? null : new Observed(akka, apart, null);

        protected override long Apply(CommandContext context, string command) => 7;

        protected override long Query(string query) => 7;

        protected override long Capture() => 7;

        protected override void Restore(long state) => seen.Add(state);

        protected override Observed? CreateEmpty() => _second() ?? (Observed?)base.CreateEmpty();
    }
}
