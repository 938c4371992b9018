using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.Node;

/// <summary>Three simulated nodes, of which the first leads. Only the second sends, and only defaults.</summary>
public sealed class HandoverSpecs : IDisposable
{
    private SimulatedRollouts _tables = null!;
    private SimulatedCluster _cluster = null!;

    public void Dispose() => _tables.Dispose();

    [Theory]
    [InlineData(Added.None, Added.Rate, Added.None, 2)]
    [InlineData(Added.None, Added.Rate, Added.Rate | Added.Mail, 3)]
    [InlineData(Added.Nick, Added.Rate, Added.Nick, 1)]
    [InlineData(Added.Nick, Added.Rate | Added.Mail, Added.None, 1)]
    internal void The_lead_goes_to_the_voter_that_knows_most_of_those_that_know_strictly_more(
        Added first, Added second, Added third, int leader)
    {
        Start(first, second, third);

        Send(seconds: 10);

        Assert.Equal((_cluster[leader], leader == 1 ? 0 : 1), (_cluster.Leader, _tables.Handovers));
    }

    [Fact]
    public void A_higher_priority_does_not_get_the_lead_back()
    {
        Start(Added.None, Added.Rate, Added.None);
        var members = _cluster.First.Members.Values
            .Select(one => one with { Priority = one.Node.Value == "n1" ? 2 : 1 });
        _cluster.Ask(_cluster[1], new ChangeMembership([.. members], [.. _cluster.First.Voters]));

        Send(seconds: 30);

        Assert.Equal((_cluster[2], 1), (_cluster.Leader, _tables.Handovers));
    }

    [Fact]
    public void Each_failed_handover_doubles_the_pause_and_commands_go_on_meanwhile()
    {
        Start(Added.None, Added.Rate, Added.None);
        _cluster.Delivers = (_, _, message) => message is not TimeoutNow;

        Send(seconds: 60);

        // The pauses are 4, 8, 16 and 32 times the election timeout.
        Assert.Equal((_cluster[1], 4), (_cluster.Leader, _tables.Handovers));
        Assert.InRange(_tables.Misunderstood, 4, 20);
    }

    private void Start(params Added[] releases)
    {
        _tables = new SimulatedRollouts(seed: 1) { Fixed = releases };
        _cluster = new SimulatedCluster(3, user: _tables);
        _cluster[1].EndElectionTimeout();
        _cluster.Run(TimeSpan.FromSeconds(3));
        Assert.Equal(_cluster[1], _cluster.Leader);
    }

    private void Send(int seconds)
    {
        for (var left = 2 * seconds; left > 0; left--)
        {
            _cluster.Ask(_cluster.Leader!, _tables.Defaults(_tables.Fixed![1]));
            _cluster.Run(TimeSpan.FromMilliseconds(500));
        }
    }
}
