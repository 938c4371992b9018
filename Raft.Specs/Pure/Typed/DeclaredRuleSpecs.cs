using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Typed;

/// <summary>What the leader of a <see cref="RaftMachine{TState}"/> refuses, and what a replay must not.</summary>
public sealed class DeclaredRuleSpecs
{
    private static readonly TypedBytes Bytes = TypedBytes.ForStorable(null);

    public static TheoryData<string> Refused => ["local DateTime", "has a null", "set Key there too", "read back"];

    [Theory]
    [MemberData(nameof(Refused))]
    public void A_new_command_fails_and_the_same_one_in_the_log_replays(string reason)
    {
        var command = BytesOf(reason switch
        {
            "local DateTime" => new Issue("a", new DateTime(2027, 1, 5, 0, 0, 0, DateTimeKind.Local)),
            "has a null" => new Issue("a", null, [null!]),
            "set Key there too" => new Rename("a"),
            _ => new Bill(1.005m),
        });
        var replayed = new Passes();

        Assert.Contains(reason, new LeadingMachine(new Passes()).Commit(command).Failure);
        replayed.Core.Apply(new(1, 1), TypedBytes.Succeeded(command));

        Assert.NotEmpty(StateOf(replayed));
    }

    [Fact]
    public void The_result_of_an_effect_is_checked_before_it_is_sent()
    {
        var handlers = new Passes().Handlers;

        Assert.Throws<CommandFailedException>(() => handlers.WriteCommand(new Charge(1.005m)));
        Assert.Throws<CommandFailedException>(() => handlers.WriteCommand(new Issue("a", null, [null!])));
    }

    [Theory]
    [InlineData(FeatureLevel.OldestLibrary, "")]
    [InlineData(FeatureLevel.SafeDefaults, "permanent")]
    public void A_bound_of_a_map_skips_nulls_from_the_level_of_the_log_on(int level, string left)
    {
        var (machine, day) = (new Passes(), new DateTime(2027, 1, 5, 0, 0, 0, DateTimeKind.Utc));
        var applier = new Applier(machine);
        var members = ClusterConfiguration.Empty.At(new(0, level));
        applier.Apply(new() { Index = 1, Term = 1, Kind = EntryKind.LibraryLevel, Configuration = members });

        object[] commands = [new Issue("old", day.AddDays(-1)), new Issue("permanent", null), new Purge(day)];
        foreach (var (at, command) in commands.Index())
            applier.Apply(new() { Index = 2 + at, Term = 1, Kind = EntryKind.Command, Payload = BytesOf(command) });

        Assert.Equal(left, string.Join(',', StateOf(machine).Keys));
    }

    [Fact]
    public void An_upper_bound_skips_a_null_or_NaN_that_decides_the_comparison_also_in_pages()
    {
        RaftSet<(string?, double)> set = [(null, 1), ("a", double.NaN), ("b", double.NaN), ("b", 1), ("b", 3)];

        Assert.Equal([("a", double.NaN), ("b", 1)], set.Seek().Before(("b", 2)));
        Assert.Null(set.Seek().Through(("b", 2)).Descending().Page(2).Next);
        Assert.Equal([1], set.Seek().Under("b").Before(2).Select(item => item.Item2));
        Assert.Equal([double.NaN], set.Seek().Under("b").Through(double.NaN).Select(item => item.Item2));
    }

    private static ReadOnlyMemory<byte> BytesOf(object command) =>
        Bytes.WriteJson(command, command.GetType(), Purpose.Command);

    private static RaftMap<string, Pass> StateOf(Passes machine) => (RaftMap<string, Pass>)machine.Core.Last.State;

    [RaftIndex(nameof(Member), nameof(Until))]
    private sealed record Pass(string Member, DateTime? Until)
    {
        [RaftIndex]
        public string Key { get; init; } = Member.ToUpperInvariant();
    }

    [RaftType("issue")]
    private sealed record Issue(string Id, DateTime? Until, RaftList<string>? Tags = null) : IRaftCommand;

    [RaftType("rename")]
    private sealed record Rename(string Id) : IRaftCommand;

    [RaftType("purge")]
    private sealed record Purge(DateTime Today) : IRaftCommand;

    [RaftType("bill")]
    private sealed record Bill(decimal Amount) : IRaftCommand;

    [RaftType("charge")]
    private sealed record Charge([property: JsonConverter(typeof(Cents))] decimal Amount) : IRaftCommand;

    private sealed class Cents : JsonConverter<decimal>
    {
        public override decimal Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetInt64() / 100m;

        public override void Write(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) =>
            writer.WriteNumberValue((long)(value * 100));
    }

    private sealed class Passes : RaftMachine<RaftMap<string, Pass>>
    {
        public Passes()
            : base([])
        {
            Command((Issue issue) => { State = State.SetItem(issue.Id, new("ana", issue.Until)); });
            Command((Rename one) => { State = State.SetItem(one.Id, new Pass("ana", null) with { Member = "bob" }); });
            Command((Purge purge) =>
            {
                var ended = State.Seek(pass => pass.Member, pass => pass.Until).Before(("ana", purge.Today));
                State = State.RemoveRange(ended.Select(item => item.Key));
            });
            Command((Bill bill) =>
            {
                StartTimer("charge", TimeSpan.Zero, new Charge(bill.Amount));
                State = State.SetItem("billed", new("ana", null));
            });
            Command((Charge _) => { });
        }
    }
}
