using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Typed.Storable;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>One variable turns the checks that an older program has not known into warnings.</summary>
[Collection(nameof(TypeCheckSpecs))]
[CollectionDefinition(nameof(TypeCheckSpecs), DisableParallelization = true)]       // all threads share the variable
public sealed class TypeCheckSpecs : IDisposable
{
    private const string Remedy = "RAFT_TYPE_CHECKS=warn";

    public void Dispose() => Environment.SetEnvironmentVariable("RAFT_TYPE_CHECKS", null);

    [Fact]
    public void A_sorted_dictionary_can_come_back_as_a_hash_table_but_not_with_another_order()
    {
        Keeper.ImageOf(new Sizes(StringComparer.Ordinal, state => state));

        Assert.All(
            [new Sizes(StringComparer.OrdinalIgnoreCase, state => state), new(StringComparer.Ordinal, ByCulture)],
            machine => Assert.Matches($"has another comparer.*{Remedy}", Refusal(machine)));

        static IDictionary<string, int> ByCulture(Dictionary<string, int> state) =>
            new SortedDictionary<string, int>(state);
    }

    [Fact]
    public void A_snapshot_with_a_private_cache_is_taken_with_one_warning()
    {
        var route = new Route("a/b");
        Assert.Equal(2, route.Depth());
        Assert.Matches($"_parts is not stored.*{Remedy}", Refusal(new Mutable<Route>(route)));

        OnlyWarn();
        using var cluster = Single(() => new Mutable<Route>(route));
        for (var round = 0; round < 2; round++)
        {
            Execute(cluster, new Note("next"));
            cluster.Snapshot(cluster.WaitForLeader());
        }

        Assert.Single(cluster.Log, line => line.Contains("does not read back") && line.Contains(Remedy));
    }

    [Fact]
    public void What_is_certainly_lost_or_unreadable_stays_refused()
    {
        OnlyWarn();

        Assert.DoesNotContain(Remedy, Refusal(new Mutable<ReadBackSpecs.Money>(new(1.5m))));
        Assert.Contains("cannot be read back", Keeper.Refusal(new ReadBackSpecs.Money(-1)));
    }

    [Fact]
    public void A_null_reaches_the_machine_with_one_warning()
    {
        using var cluster = Single(() => new Mutable<int>(0));
        Assert.Matches($"Note.Text is null.*{Remedy}", $"{Execute(cluster, new Note(null!)).Outcome}");

        OnlyWarn();

        Assert.Equal([-1, -1], [Execute(cluster, new Note(null!)).Value, Execute(cluster, new Note(null!)).Value]);
        Assert.Single(cluster.Log, line => line.Contains("Note.Text is null"));
    }

    [Fact]
    public void A_RaftMachine_starts_and_takes_snapshots_as_before_and_says_what_it_loses()
    {
        Assert.Contains(Remedy, Assert.Throws<InvalidOperationException>(() => new Keeper<Item>(new Sale())).Message);

        OnlyWarn();
        using var cluster = Single(() => new Keeper<Item>(new Sale { Price = 9 }));
        cluster.Snapshot(cluster.WaitForLeader());

        Assert.Single(cluster.Log, line => line.Contains("Item.Price would be lost"));
        Assert.Single(cluster.Log, line => line.Contains("Sale.Price has another value"));
    }

    [Fact]
    public void A_command_that_its_converter_changes_is_refused_or_sent_with_one_warning()
    {
        using var cluster = Single(() => new Till());
        var till = cluster.WaitForLeader().Group().Client.For<Till>();
        Assert.True(Send(2m).IsCommitted);
        Assert.Matches($"Refused.*Pay does not read back.*another value.*{Remedy}", $"{Send(1.5m).Outcome}");

        OnlyWarn();

        Assert.True(Send(1.5m).IsCommitted && Send(1.5m).IsCommitted);
        Assert.Single(cluster.Log, line => line.Contains("Pay does not read back"));

        TypedAnswer<RaftDone> Send(decimal amount) => cluster.Wait(till.TrySend(new Pay(new(amount))));
    }

    private static void OnlyWarn() => Environment.SetEnvironmentVariable("RAFT_TYPE_CHECKS", "warn");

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

        protected override int Apply(CommandContext context, Note command) => command.Text?.Length ?? -1;

        protected override int Query(int query) => 0;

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
