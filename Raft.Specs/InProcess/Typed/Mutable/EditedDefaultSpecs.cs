using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>A value that equals its default is not stored, so an edit of that default would change old data.</summary>
public sealed class EditedDefaultSpecs
{
    private interface ISale
    {
        int Vat { get; }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_node_does_not_start_until_the_rollback(bool hasSnapshot)
    {
        Func<IStateMachine> release = () => new Till<First>(() => new());
        using var cluster = new RaftTestCluster(node => node.Start("till", release), nodes: 1);
        var node = cluster.WaitForLeader();
        Assert.True(cluster.Wait(ClientOf(node).Execute(new Go(), Patience)).IsCommitted);
        if (hasSnapshot)
            cluster.Snapshot(node);
        cluster.Advance(TimeSpan.FromSeconds(5));

        Deploy(() => new Till<Edited>(() => new()));
        Assert.Contains("Vat was 19, and is now 21", node.Group().Stopped.Exception?.ToString());

        Deploy(() => new Till<Extended>(() => new()));
        Assert.Equal(19, cluster.Wait(ClientOf(node).Read(new Go(), default, Patience)).Value);

        void Deploy(Func<IStateMachine> next)
        {
            release = next;
            cluster.Crash(node);
            cluster.Restart(node);
            cluster.Advance(TimeSpan.FromSeconds(5));
        }
    }

    private static TimeSpan Patience => TimeSpan.FromSeconds(10);

    private static TypedClient<Go, Go, long> ClientOf(TestNode node) => new(node.Group());

    private sealed record First([Since(2)] int Vat = 19) : ISale;

    private sealed record Edited([Since(2)] int Vat = 21) : ISale;

    private sealed record Extended([Since(2)] int Vat = 19, [Since(3)] string? Note = null) : ISale;

    private sealed class Till<TSale>(Func<TSale> create) : TypedMachine<Go, Go, long, Dictionary<int, TSale>>
        where TSale : ISale
    {
        private Dictionary<int, TSale> _sales = [];

        protected override long Apply(CommandContext context, Go command)
        {
            _sales[_sales.Count] = create();
            return _sales.Count;
        }

        protected override long Query(Go query) => _sales.Values.Sum(sale => sale.Vat);

        protected override Dictionary<int, TSale> Capture() => new(_sales);

        protected override void Restore(Dictionary<int, TSale> state) => _sales = state;

        protected override Till<TSale> CreateEmpty() => new(create);
    }
}
