using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>Requests at a node that is behind, or that was removed.</summary>
public sealed class UnfitNodeSpecs
{
    private readonly SimulatedCluster _cluster = new(3);
    private readonly SimulatedNode _leader;
    private readonly SimulatedNode _other;

    public UnfitNodeSpecs()
    {
        _leader = _cluster.Elect();
        _other = _cluster.All.First(node => node != _leader);
        Pass();
    }

    [Fact]
    public void A_node_that_is_behind_forwards_a_read_and_keeps_a_barrier()
    {
        _cluster.Delivers = (_, to, message) => to != _other.Id || message is not AppendEntries { Entries.Count: > 0 };
        _cluster.Propose(_leader, "a");
        Pass();

        var read = Assert.IsType<ReadAnswer.Value>(Ask(new ClientRead(new byte[1], ReadConsistency.Linearizable)));

        Assert.Equal(_other.AppliedIndex + 1, read.AppliedIndex);
        Assert.IsNotType<ReadAnswer.Value>(Ask(new ClientRead(default, ReadConsistency.Linearizable)));
    }

    [Fact]
    public void A_removed_node_says_so()
    {
        _cluster.Ask(_leader, Reconfiguration.Without(_leader.Replica.Ledger.Configuration, _other.Id)!);
        Pass();

        Assert.Equal(new CommandAnswer.NotCommitted(Serving.Removed), Ask(OpenSession.Instance));
    }

    private ClientAnswer? Ask(IClientRequest request)
    {
        ClientAnswer? answer = null;
        _other.Ask(new ClientCall(1, request, 0), given => answer = given);
        Pass();
        return answer;
    }

    private void Pass() => _cluster.Run(TimeSpan.FromSeconds(2));
}
