using Akka.Actor;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>With Akka's JSON, any initializer must keep its value exactly as long as stored data lacks it.</summary>
public sealed class MissingMemberSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster;
    private readonly TestNode _node;

    public MissingMemberSpecs()
    {
        (Sale.HasVat, Sale.InitialVat, Sale.InitialCount) = (false, 19, 0);
        _cluster = new(node => node.Start("till", () => new Till(node.System)), nodes: 1);
        _node = _cluster.WaitForLeader();
    }

    private TypedClient<Sell, string, long> Client => new(_node.Group());

    private long Vat => _cluster.Wait(Client.Read("vat", default, Calls.Limit)).Value;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void That_of_a_later_member_cannot_be_edited(bool isBehindObject, bool hasSnapshot)
    {
        Add(isBehindObject ? new(null, new Hidden()) : new(new Sale(), null), hasSnapshot);
        Deploy(vat: 19);

        Deploy(vat: 21);
        Assert.Contains("Vat was 19, and is now 21", _node.Group().Stopped.Exception?.ToString());

        Deploy(vat: 19);
        Assert.Equal(19, Vat);
    }

    [Fact]
    public void It_can_once_a_snapshot_has_the_member()
    {
        Add(new(new Sale(), null), hasSnapshot: false);
        Deploy(vat: 19);
        Add(new(null, null), hasSnapshot: true);

        Deploy(vat: 21);

        Assert.Equal(19, Vat);
        Assert.DoesNotContain(_cluster.Log, line => line.Contains("stored types", StringComparison.Ordinal));
    }

    [Fact]
    public void One_that_varies_like_a_clock_stops_no_node_whose_data_has_the_member()
    {
        Deploy(vat: 19);
        Add(new(new Sale(), new Hidden()), hasSnapshot: false);

        Deploy(vat: 21);

        Assert.Equal(38, Vat);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_zero_that_was_left_out_behind_object_cannot_get_a_default(bool hasSnapshot)
    {
        _cluster.Advance(TimeSpan.FromSeconds(5));
        Add(new(null, new Hidden()), hasSnapshot);

        Sale.InitialCount = 1;
        Deploy(vat: 19);

        Assert.Contains("Count was 0, and is now 1", _node.Group().Stopped.Exception?.ToString());
    }

    [Fact]
    public void Nor_can_one_that_only_a_snapshot_lacks_in_a_class_that_needs_its_arguments()
    {
        Add(new(null, "receipt"), hasSnapshot: true);

        Sale.InitialCount = 1;
        Deploy(vat: 19);

        Assert.Contains("Copies was 0, and is now 1", _node.Group().Stopped.Exception?.ToString());
    }

    private void Add(Sell command, bool hasSnapshot)
    {
        Assert.True(_cluster.Wait(Client.Execute(command, Calls.Limit)).IsCommitted);
        if (hasSnapshot)
            _cluster.Snapshot(_node);
        _cluster.Advance(TimeSpan.FromSeconds(5));
    }

    private void Deploy(int vat)
    {
        _cluster.Crash(_node);
        (Sale.HasVat, Sale.InitialVat) = (true, vat);
        _cluster.Restart(_node);
        _cluster.Advance(TimeSpan.FromSeconds(5));
    }

    private sealed record Sell(Sale? Sale, object? Other);

    /// <summary>Its static properties stand for the code of a release.</summary>
    private sealed class Sale
    {
        public static bool HasVat { get; set; }

        public static int InitialVat { get; set; }

        public static int InitialCount { get; set; }

        public int Vat { get; set; } = InitialVat;

        public bool ShouldSerializeVat() => HasVat || Vat != InitialVat;
    }

    /// <summary>No declared type leads to it.</summary>
    private sealed class Hidden
    {
        public int Count { get; set; } = Sale.InitialCount;

        public int Vat { get; set; } = Sale.InitialVat;

        public bool ShouldSerializeVat() => Sale.HasVat || Vat != Sale.InitialVat;
    }

    /// <summary>Only the state has it, and no command.</summary>
    private sealed record Receipt(string Name)
    {
        public string Key { get; init; } = Name.Trim();

        public int Copies { get; init; } = Sale.InitialCount;
    }

    private sealed class Till(ActorSystem akka) : TypedMachine<Sell, string, long, List<Sell>>(akka)
    {
        private readonly Func<Till> _create = () => new(akka);
        private List<Sell> _sales = [];

        protected override long Apply(CommandContext context, Sell command)
        {
            _sales.Add(command.Other is string name ? new(null, new Receipt(name)) : command);
            return _sales.Count;
        }

        protected override long Query(string query) =>
            _sales.Sum(sell => (sell.Sale?.Vat ?? 0) + ((sell.Other as Hidden)?.Vat ?? 0));

        protected override List<Sell> Capture() => _sales;

        protected override void Restore(List<Sell> state) => _sales = state;

        protected override Till CreateEmpty() => _create();
    }
}
