using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Typed.Values.Storable;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>A type, a command or a snapshot that would lose something is refused, and the message names it.</summary>
public sealed class TypeCheckSpecs
{
    [Fact]
    public void A_sorted_dictionary_can_come_back_as_a_hash_table_but_not_with_another_order()
    {
        Keeper.ImageOf(new Sizes(StringComparer.Ordinal, state => state));

        Assert.All(
            [new Sizes(StringComparer.OrdinalIgnoreCase, state => state), new(StringComparer.Ordinal, ByCulture)],
            machine => Assert.Contains("has another comparer", Refusal(machine)));

        static IDictionary<string, int> ByCulture(Dictionary<string, int> state) =>
            new SortedDictionary<string, int>(state);
    }

    [Fact]
    public void A_snapshot_with_a_private_cache_is_refused_with_the_remedy()
    {
        var route = new Route("a/b");
        Assert.Equal(2, route.Depth());

        Assert.Matches("_parts is not stored.*JsonIgnore", Refusal(new Mutable<Route>(route)));
    }

    [Fact]
    public void A_snapshot_that_its_converter_changes_or_cannot_read_is_refused()
    {
        Assert.Contains("does not read back", Refusal(new Mutable<ReadBackSpecs.Money>(new(1.5m))));
        Assert.Contains("cannot be read back", Keeper.Refusal(new ReadBackSpecs.Money(-1)));
    }

    [Fact]
    public void A_command_with_an_undeclared_null_is_refused()
    {
        using var cluster = Single(() => new Mutable<int>(0));

        Assert.Matches("Refused.*Note.Text is null", $"{Execute(cluster, new Note(null!)).Outcome}");
    }

    [Fact]
    public void A_RaftMachine_with_a_type_that_loses_a_value_cannot_be_created() => Assert.Contains(
        "Item.Price would be lost",
        Assert.Throws<InvalidOperationException>(() => new Keeper<Item>(new Sale())).Message);

    [Fact]
    public void A_command_that_its_converter_changes_is_refused()
    {
        using var cluster = Single(() => new Till());
        var till = cluster.WaitForLeader().Group().Client.For<Till>();

        Assert.True(Send(2m).IsCommitted);
        Assert.Matches("Refused.*Pay does not read back.*another value", $"{Send(1.5m).Outcome}");

        TypedAnswer<RaftDone> Send(decimal amount) => cluster.Wait(till.TrySend(new Pay(new(amount))));
    }

    private static RaftTestCluster Single(Func<IStateMachine> machine) => new(node => node.Start("g", machine), 1);

    private static TypedAnswer<int> Execute(RaftTestCluster cluster, Note note) => cluster.Wait(
        new TypedClient<Note, int, int>(cluster.WaitForLeader().Group()).Execute(note, DiaryCluster.Limit));

    private static string Refusal(IStateMachine machine) =>
        Assert.Throws<UnrestorableStateException>(() => Keeper.ImageOf(machine)).Message;

    [RaftType("note")] private sealed record Note(string Text);

    [RaftType("pay")] private sealed record Pay(ReadBackSpecs.Money Price) : IRaftCommand;

    private sealed class Till : RaftMachine<decimal>
    {
        public Till()
            : base(0) => Command((Pay pay) => State += pay.Price.Amount);
    }

    private record Item { public virtual int Price { get; init; } }
    [RaftType("sale")] private sealed record Sale : Item { public override int Price => base.Price - 1; }

    private sealed record Route(string Text)
    {
        private string[]? _parts;

        public int Depth() => (_parts ??= Text.Split('/')).Length;

        public bool Equals(Route? other) => other?.Text == Text;

        public override int GetHashCode() => Text.Length;
    }

    private class Mutable<T>(T initial) : TypedMachine<Note, int, int, T>
        where T : notnull
    {
        private T _state = initial;

        protected override int Apply(CommandContext context, Note command) => command.Text.Length;

        protected override int Query(int query) => 0;

        protected override Mutable<T> CreateEmpty() => new(_state);

        protected override T Capture() => _state;

        protected override void Restore(T state) => _state = state;
    }

    private sealed class Sizes(StringComparer order, Func<Dictionary<string, int>, IDictionary<string, int>> restore)
        : Mutable<Dictionary<string, int>>([])
    {
        private IDictionary<string, int> _sizes = new SortedDictionary<string, int>(order) { ["a"] = 1 };

        protected override Dictionary<string, int> Capture() => new(_sizes);

        protected override void Restore(Dictionary<string, int> state) => _sizes = restore(state);

        protected override Sizes CreateEmpty() => new(order, restore);
    }
}
