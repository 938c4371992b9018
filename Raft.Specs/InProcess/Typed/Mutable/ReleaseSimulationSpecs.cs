using Akka.Actor;
using Raft.Actors.Machines;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>
/// Random commands, snapshots, crashes and releases of a machine with Akka's JSON. A node either refuses to start or
/// shows exactly the values that it showed before, and an unchanged release always starts.
/// </summary>
public sealed class ReleaseSimulationSpecs
{
    private const int Steps = 24;

    private static readonly string[] Countries = ["DE", "FR", "US"];

    private static Kind? _edited;               // these two stand for the code of a release
    private static bool _storesVat;

    private readonly Dictionary<TestNode, Till> _tills = [];

    public enum Kind
    {
        Plain,
        Guarded,
        Computed,
        ZeroLeftOut,
        BehindObject,
    }

    private interface IItem
    {
        int Vat { get; }
    }

    public static TheoryData<Kind, int, int> Runs
    {
        get
        {
            var runs = new TheoryData<Kind, int, int>();
            foreach (var kind in Enum.GetValues<Kind>())
            {
                runs.Add(kind, 1, (int)kind);
                runs.Add(kind, 3, 100 + (int)kind);
            }

            return runs;
        }
    }

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [MemberData(nameof(Runs))]
    public void A_node_refuses_to_start_or_shows_the_same_values(Kind kind, int nodes, int seed)
    {
        (_edited, _storesVat) = (null, false);
        var random = new Random(seed);
        using var cluster = new RaftTestCluster(
            node => node.Start("till", () => _tills[node] = new(node.System)), nodes, seed,
            "raft.snapshot.retain-entries = 0");
        Sell(cluster, kind, random);
        for (var step = 0; step < Steps; step++)
        {
            var node = cluster.Nodes[random.Next(nodes)];
            switch (random.Next(10))
            {
                case < 3:
                    Sell(cluster, random.Next(3) > 0 ? kind : (Kind)random.Next(5), random);
                    break;
                case 3 or 4:
                    _storesVat = random.Next(4) == 0;
                    cluster.Snapshot(node);
                    break;
                case 5 when nodes > 1:
                    cluster.Crash(node);
                    Sell(cluster, kind, random);
                    cluster.Snapshot(cluster.WaitForLeader());
                    Restart(cluster, node);     // and install that snapshot
                    break;
                case < 8:
                    cluster.Advance(TimeSpan.FromMilliseconds(random.Next(300)));
                    Restart(cluster, node);
                    break;
                default:
                    TryEdit(cluster, kind);
                    break;
            }
        }

        TryEdit(cluster, kind);
    }

    private static int Rate(Kind kind) => _edited == kind ? 21 : 19;

    private static void Sell(RaftTestCluster cluster, Kind kind, Random random)
    {
        var (customer, country) = (new Customer("Ada"), Countries[random.Next(Countries.Length)]);
        _storesVat = random.Next(4) == 0;
        var sale = kind switch
        {
            Kind.Plain => new Sale(customer, new Plain(), null),
            Kind.Guarded => new(customer, null, new Guarded(customer)),
            Kind.Computed => new(customer, null, new Computed(country)),
            Kind.ZeroLeftOut => new(customer, null, new ZeroLeftOut(country)),
            _ => new(customer, null, new Hidden()),
        };
        Assert.True(cluster.Add(cluster.WaitForLeader(), sale).IsCommitted);
    }

    private static bool HasStopped(TestNode node) => node.Group().Stopped.IsCompleted;

    private void Restart(RaftTestCluster cluster, TestNode node)
    {
        var before = _tills[cluster.WaitForLeader()].Shown;
        cluster.Restart(node);
        cluster.AdvanceUntil(() => HasStopped(node) || _tills[node].Shown == before);
        cluster.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(node.Group().Stopped.Exception);
    }

    /// <summary>Deploys a release with another initializer, and rolls it back.</summary>
    private void TryEdit(RaftTestCluster cluster, Kind kind)
    {
        var before = _tills[cluster.WaitForLeader()].Shown;
        cluster.Advance(TimeSpan.FromSeconds(1));
        Deploy(cluster, kind);
        Assert.All(cluster.Nodes.Where(node => !HasStopped(node)), node => Assert.Equal(before, _tills[node].Shown));

        Deploy(cluster, null);
        Assert.All(cluster.Nodes, node => Assert.Null(node.Group().Stopped.Exception));
        Assert.All(cluster.Nodes, node => Assert.Equal(before, _tills[node].Shown));
    }

    private static void Deploy(RaftTestCluster cluster, Kind? edited)
    {
        foreach (var node in cluster.Nodes)
            cluster.Crash(node);
        _edited = edited;
        foreach (var node in cluster.Nodes)
            cluster.Restart(node);
        cluster.Advance(TimeSpan.FromSeconds(2));
    }

    private sealed record Customer(string Name);

    private sealed record Sale(Customer Customer, Plain? Plain, object? Other);

    private sealed class Plain : IItem
    {
        public int Vat { get; set; } = Rate(Kind.Plain);

        public bool ShouldSerializeVat() => _storesVat;
    }

    /// <summary>Its JSON has only a reference to the customer.</summary>
    private sealed class Guarded(Customer customer) : IItem
    {
        public Customer Customer { get; } = customer ?? throw new ArgumentNullException(nameof(customer));

        public int Vat { get; set; } = Rate(Kind.Guarded);

        public bool ShouldSerializeVat() => _storesVat;
    }

    private sealed record Computed(string Country) : IItem
    {
        public int Vat { get; init; } = Country == "DE" ? 7 : Rate(Kind.Computed);

        public bool ShouldSerializeVat() => _storesVat;
    }

    private sealed record ZeroLeftOut(string Country) : IItem
    {
        public int Vat { get; init; } = Country == "DE" ? 7 : Rate(Kind.ZeroLeftOut) - 19;

        public bool ShouldSerializeVat() => _storesVat;
    }

    private sealed class Hidden : IItem
    {
        public int Vat { get; set; } = Rate(Kind.BehindObject) - 19;
    }

    /// <summary>Its replies do not show a tax, so they do not change with one.</summary>
    private sealed class Till(ActorSystem akka) : TypedMachine<Sale, string, long, List<Sale>>(akka)
    {
        private readonly Func<Till> _create = () => new(akka);
        private List<Sale> _sales = [];

        public string Shown => string.Join(' ', _sales.Select(sale => (sale.Plain ?? (IItem)sale.Other!).Vat));

        protected override long Apply(CommandContext context, Sale command)
        {
            _sales.Add(command);
            return _sales.Count;
        }

        protected override long Query(string query) => _sales.Count;

        protected override List<Sale> Capture() => _sales;

        protected override void Restore(List<Sale> state) => _sales = state;

        protected override Till CreateEmpty() => _create();
    }
}
