namespace Raft.Specs.Processes.Scenarios;

/// <summary>The scenarios on real node actors in virtual time.</summary>
public sealed class OnNodeActorsSpecs : ScenarioSpecs
{
    /// <inheritdoc/>
    protected override IScenarioCluster Cluster(int nodes) => Cluster(nodes, tune: null);

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void Clusters_of_other_sizes_replicate_too(int nodes) =>
        Every_client_reads_the_writes_of_every_other_client(nodes);

    [Fact]
    public void Five_nodes_survive_the_crash_of_their_leader_too() =>
        The_next_leader_has_every_write_that_the_crashed_leader_acknowledged(5);
}
