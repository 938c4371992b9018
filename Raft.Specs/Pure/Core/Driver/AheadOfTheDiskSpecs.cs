using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>While its state on the disk cannot be changed, a node takes no snapshot. Its log must not grow.</summary>
public sealed class AheadOfTheDiskSpecs
{
    private const int EveryEntries = 10, Writes = 200;

    private readonly SimulatedCluster _cluster = new(3, restsOnDisk: true)
    {
        Adjusts = settings => settings with
        {
            StateMemoryBytes = 0,
            SnapshotEveryBytes = EveryEntries * (RegisterCommand.Length + LogEntry.OverheadBytes),
            LeastWaitingBytes = 0,
        },
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_accepts_only_a_few_entries_until_its_disk_works_again(bool isLeader)
    {
        var leader = _cluster.Elect();
        var node = isLeader ? leader : _cluster.All.First(other => other != leader && other.Ordinal < 2);
        node.Disk.Registers.FailingCommits = int.MaxValue;

        for (var i = 1; i <= Writes; i++)
        {
            _cluster.Ask(leader, new ClientCommand(new RegisterCommand(i, i, i % 20, i).ToBytes()));
            _cluster.Run(TimeSpan.FromMilliseconds(20));
        }

        Assert.InRange(node.Replica.Ledger.Log.LastIndex, 5 * EveryEntries, 7 * EveryEntries);
        var committed = _cluster.Answers.Values.Count(answer => answer is CommandAnswer.Committed);
        Assert.Equal(!isLeader, committed == Writes);
        Assert.Same(leader, _cluster.Leader);

        node.Disk.Registers.FailingCommits = 0;
        _cluster.Run(TimeSpan.FromSeconds(12));
        var call = _cluster.Propose(leader, "again");
        _cluster.Run(TimeSpan.FromSeconds(1));

        Assert.IsType<CommandAnswer.Committed>(_cluster.Answers[call]);
        Assert.Equal(leader.AppliedIndex, node.AppliedIndex);
    }
}
