using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A leader refuses new data only if full disks would otherwise stop a majority.</summary>
public sealed class DiskRoomSpecs
{
    private readonly SimulatedCluster _cluster = new(3);

    private readonly SimulatedNode[] _nodes;

    public DiskRoomSpecs()
    {
        var leader = _cluster.Elect();
        _nodes = [leader, .. _cluster.All.Where(node => node != leader)];
    }

    [Theory]
    [InlineData(false, new[] { 0 })]
    [InlineData(false, new[] { 1 })]
    [InlineData(true, new[] { 0, 1 })]
    [InlineData(true, new[] { 1, 2 })]
    public void Writes_are_refused_while_the_voters_with_room_are_no_majority(bool isRefused, int[] full)
    {
        Array.ForEach(full, node => _nodes[node].Disk.FreeBytes = 1000);

        Assert.Equal(isRefused, Write() is CommandAnswer.StateFull);

        _nodes[full[0]].Disk.FreeBytes = 1 << 20;
        Assert.IsType<CommandAnswer.Committed>(Write());
    }

    [Fact]
    public void A_voter_that_is_down_has_no_room()
    {
        _nodes[1].Disk.FreeBytes = 1000;
        _nodes[2].Crash();

        Assert.Contains($"left on {_nodes[1].Id}.", Assert.IsType<CommandAnswer.StateFull>(Write()).Reason);
    }

    [Fact]
    public void The_reserve_is_that_of_all_nodes_on_a_disk()
    {
        var shards = Array.ConvertAll(_nodes, node => node.Disk.Disk.Join());
        Array.ForEach(_nodes, node => node.Disk.FreeBytes = 1 << 20);

        Array.ForEach(shards, others => others.Own = new(State: 40 << 20, 0, 0, 0));
        Assert.IsType<CommandAnswer.StateFull>(Write());

        Array.ForEach(shards, others => others.Leave());
        Assert.IsType<CommandAnswer.Committed>(Write());
    }

    private ClientAnswer Write()
    {
        _cluster.Run(TimeSpan.FromSeconds(3));
        var call = _cluster.Propose(_nodes[0], "data");
        _cluster.Run(TimeSpan.FromSeconds(1));
        return _cluster.Answers[call];
    }
}
