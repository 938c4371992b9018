using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Specs.Pure.Core.Consensus;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The voters do not take their snapshots at the same moment.</summary>
public sealed class SnapshotTurnSpecs
{
    [Theory]
    [InlineData(3, 0)]
    [InlineData(3, 123_456)]
    [InlineData(5, 50_000)]
    public void From_a_common_snapshot_on_the_voters_take_turns_and_none_is_late(int voters, long common)
    {
        var all = new List<long>();
        foreach (var turn in Turns(voters, 50_000))
        {
            for (var (last, count) = (common, 0); count < 10; count++)
            {
                var next = turn.NextIndex(last);
                Assert.InRange(next - last, 5000, 50_000);
                all.Add(last = next);
            }
        }

        all.Sort();
        Assert.All(all.Zip(all.Skip(1)), pair => Assert.InRange(pair.Second - pair.First, 25_000 / voters, 50_000));
        Assert.Distinct(Turns(voters, 50_000).Select(turn => turn.Bytes));
    }

    [Fact]
    public void A_node_takes_its_snapshot_when_it_is_its_turn()
    {
        var cluster = new SimulatedCluster(3) { SnapshotEvery = 12_000 };
        cluster.Run(TimeSpan.FromSeconds(5));

        var due = cluster.All.Select(node => new SnapshotPace(node.State!)).Select(pace =>
            Enumerable.Range(1, 12_000).First(index => pace.IsDueAfter(Given.Entry(index, 1), null)));

        Assert.Equal([12_000, 4000, 8000], due);
    }

    [Fact]
    public void A_short_interval_is_the_same_on_all() =>
        Assert.Equal([107L, 107, 107], Turns(3, 100).Select(turn => turn.NextIndex(7)));

    private static List<SnapshotTurn> Turns(int voters, int entries)
    {
        var members = ClusterConfiguration.Of(
            Enumerable.Range(1, voters).Select(number => new Member(new NodeId($"n{number}"), $"host:{number}")));
        return [.. members.Voters.Select(node => SnapshotTurn.Of(
            new NodeSettings
            {
                Node = node,
                ClusterId = "c",
                InitialConfiguration = members,
                SnapshotEveryEntries = entries,
            },
            members))];
    }
}
