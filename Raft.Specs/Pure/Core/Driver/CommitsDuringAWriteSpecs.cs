using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A leader has stored one batch, and its disk needs 80 ms for the next. A message takes 10 ms.</summary>
public sealed class CommitsDuringAWriteSpecs
{
    private readonly SimulatedCluster _cluster = new(3, settings: new ConsensusSettings { MaxUncommittedBatches = 4 })
    {
        Faults = new FaultMix { DelayMin = Ms(10), DelayMax = Ms(10), WriteMin = Ms(1), WriteMax = Ms(1) },
    };

    private readonly SimulatedNode _leader;

    public CommitsDuringAWriteSpecs()
    {
        _leader = _cluster.Elect();
        _cluster.Run(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void The_leader_commits_the_earlier_batch_and_not_the_one_that_it_writes()
    {
        var (first, second) = ProposeTwo();

        _cluster.Run(Ms(40));

        Assert.IsType<CommandAnswer.Committed>(_cluster.Answers[first]);
        Assert.DoesNotContain(second, _cluster.Answers);
    }

    [Fact]
    public void An_acknowledgement_from_another_term_commits_nothing()
    {
        var (first, _) = ProposeTwo();
        var (ledger, follower) = (_leader.Replica.Ledger, _cluster.All.First(node => node != _leader));
        var reply = new AppendReply(ledger.Term - 1, true, ledger.Log.LastIndex, 0, 0, 1, 1);

        _leader.Tell(new Received(follower.Id, reply, follower.Replica.Ledger.Bootstrap!.Incarnation));

        Assert.DoesNotContain(first, _cluster.Answers);
        Assert.Equal(ledger.Log.LastIndex - 2, _leader.Replica.CommitIndex);
    }

    [Fact]
    public void An_acknowledgement_from_another_disk_commits_nothing()
    {
        ProposeTwo();
        var (ledger, follower) = (_leader.Replica.Ledger, _cluster.All.First(node => node != _leader));
        var reply = new AppendReply(ledger.Term, true, ledger.Log.LastIndex, 0, 0, 1000, 1000);
        var disk = follower.Replica.Ledger.Bootstrap!.Incarnation;

        Assert.Null(_leader.Role!.CommitDuringWrite(new Received(follower.Id, reply, disk + 1), _cluster.Now));
        Assert.NotNull(_leader.Role.CommitDuringWrite(new Received(follower.Id, reply, disk), _cluster.Now));
    }

    [Fact]
    public void A_snapshot_is_still_taken_at_the_entry_that_makes_it_due()
    {
        _cluster.SnapshotEvery = (int)_leader.AppliedIndex + 1;
        ProposeTwo();

        _cluster.Run(TimeSpan.FromSeconds(2));

        Assert.All(_cluster.All, node => Assert.Equal(_cluster.SnapshotEvery, node.Replica.Snapshot?.Index));
    }

    private (long First, long Second) ProposeTwo()
    {
        var first = _cluster.Propose(_leader, "first");
        _cluster.Run(Ms(3));
        _leader.Disk.Slowness = 80;
        var second = _cluster.Propose(_leader, "other");
        _cluster.Run(Ms(1));
        return (first, second);
    }
}
