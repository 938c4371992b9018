using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>A new member whose initializer makes a GUID gives old data other values on each node.</summary>
public sealed class UnsteadyInitializerSpecs
{
    private static bool _hasTrace, _makesGuids;     // they stand for the code of a release

    private readonly Dictionary<TestNode, Till> _tills = [];

    [Theory]
    [InlineData(0)]
    [InlineData(10_000)]
    public void The_remedy_of_the_refusal_gives_all_nodes_the_same_values(int retained)
    {
        (_hasTrace, _makesGuids) = (false, false);
        using var cluster = new RaftTestCluster(
            node => node.Start("till", () => _tills[node] = new(node.System)),
            hocon: $"raft.snapshot.retain-entries = {retained}");
        cluster.Add(cluster.WaitForLeader(), new Sale());
        (_hasTrace, _makesGuids) = (true, true);
        Deploy(cluster, generation: 0, cluster.Nodes);
        cluster.Snapshot(cluster.Nodes[1]);     // these two store their own GUIDs
        cluster.Snapshot(cluster.Nodes[2]);

        Deploy(cluster, generation: 0, [cluster.Nodes[0]]);
        Assert.Contains(
            "replace the initializer by a constant, deploy that on all nodes with a higher raft.replay.generation, and "
            + "then reset one follower after the other",
            cluster.Nodes[0].Group().Stopped.Exception?.Message);

        _makesGuids = false;
        Deploy(cluster, generation: 1, cluster.Nodes);
        foreach (var follower in cluster.Nodes.Except([cluster.Lead(cluster.Nodes[1])]))
        {
            cluster.Wait(follower.Group().Client.Order(new ResetState(new(follower.Name)), Calls.Limit));
            cluster.Advance(TimeSpan.FromSeconds(5));
        }

        Deploy(cluster, generation: 1, cluster.Nodes);
        Assert.All(cluster.Nodes, node => Assert.Null(node.Group().Stopped.Exception));
        Assert.Single(cluster.Nodes.Select(node => _tills[node].Sales.Single().Trace).Distinct());
    }

    private void Deploy(RaftTestCluster cluster, int generation, IEnumerable<TestNode> nodes)
    {
        foreach (var node in nodes)
        {
            var settings = node.Group().Settings with { ReplayGeneration = generation };
            cluster.Restart(node, again =>
                RaftGroups.Get(again.System).Start("till", settings, () => _tills[again] = new(again.System)));
            cluster.Advance(TimeSpan.FromSeconds(3));
        }
    }

    /// <summary>The first release stores no trace, and the last has a constant.</summary>
    private sealed class Sale
    {
        public Guid Trace { get; set; } = _makesGuids ? Guid.NewGuid() : Guid.AllBitsSet;

        public bool ShouldSerializeTrace() => _hasTrace;
    }

    private sealed class Till(ActorSystem akka) : TypedMachine<Sale, string, long, List<Sale>>(akka)
    {
        private readonly Func<Till> _create = () => new(akka);

        public List<Sale> Sales { get; private set; } = [];

        protected override long Apply(CommandContext context, Sale command)
        {
            Sales.Add(command);
            return Sales.Count;
        }

        protected override long Query(string query) => Sales.Count;

        protected override List<Sale> Capture() => Sales;

        protected override void Restore(List<Sale> state) => Sales = state;

        protected override Till CreateEmpty() => _create();
    }
}
