using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A node gives up its state, and gets it again from a leader.</summary>
public sealed class StateRepairSpecs
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(100), Long = TimeSpan.FromSeconds(20);

    private readonly SimulatedCluster _cluster = new(3);
    private readonly List<string> _stops = [];
    private readonly SimulatedNode _leader, _one, _other;
    private long _written;

    public StateRepairSpecs()
    {
        _leader = _cluster.Elect();
        (_one, _other) = (_cluster.All.First(node => node != _leader), _cluster.All.Last(node => node != _leader));
        _cluster.OnStop = reason =>
        {
            _stops.Add(reason);
            return true;
        };
        Write(3);
        _cluster.Run(TimeSpan.FromSeconds(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_gets_the_log_or_a_snapshot_and_keeps_its_identity_term_and_vote(bool hasSnapshot)
    {
        if (hasSnapshot)
            _leader.TakeImage();
        var before = Identity(_one);

        Discard(_one);
        _cluster.Run(Long);

        Assert.Equal(before, Identity(_one));
        Assert.Equal((_leader.AppliedIndex, 3), (_one.AppliedIndex, _one.Machine[0].Version));
        Assert.Equal(_leader.AppliedIndex, _one.Replica.Snapshot!.Index);
        Assert.False(_one.Replica.LacksEntries);
    }

    [Fact]
    public void A_leader_hands_over_without_an_election_timeout()
    {
        Discard(_leader);
        _cluster.Run(Moment);

        Assert.Contains(_cluster.Leader, new[] { _one, _other });
    }

    [Fact]
    public void A_node_without_its_state_refuses_stale_reads()
    {
        _cluster.Partition([_one.Id], [_leader.Id, _other.Id]);
        Discard(_one);
        _cluster.Run(Moment);
        Assert.IsType<ReadAnswer.Unavailable>(StaleRead(_one));

        LoseLeaderDuringTheRepairOf(_one);

        Assert.IsType<ReadAnswer.Unavailable>(StaleRead(_one));
    }

    [Fact]
    public void A_restart_during_the_repair_gives_no_vote_to_a_log_without_the_lost_entries()
    {
        _other.Crash();
        Write(2);
        Discard(_one);
        LoseLeaderDuringTheRepairOf(_one);
        _one.Crash();
        _cluster.Restart(_one);
        _cluster.Restart(_other);

        _cluster.Run(Long);
        Assert.Null(_cluster.Leader);

        _cluster.Restart(_leader);
        _cluster.Run(Long);
        Assert.All(_cluster.All, node => Assert.Equal(5, node.Machine[0].Version));
    }

    [Fact]
    public void A_restart_during_the_repair_finds_no_loss_in_the_journal()
    {
        Discard(_one);
        LoseLeaderDuringTheRepairOf(_one);
        _one.Crash();

        _cluster.Restart(_one);
        _cluster.Run(Moment);

        Assert.NotEqual(long.MaxValue, _one.Disk.Mark!.Position);
    }

    /// <summary>The leader's snapshot, which the node saves during the repair, stays its latest one.</summary>
    [Fact]
    public void After_the_repair_a_journal_must_have_the_marked_entries_again()
    {
        _leader.TakeImage();
        Write(2);
        Discard(_one);
        _cluster.Run(Long);
        _one.Crash();
        _leader.Crash();
        _one.Disk.SaveMark(_one.Disk.Mark! with { LastLogIndex = _one.Disk.LastIndex + 1 });

        _cluster.Restart(_one);
        _cluster.Run(Moment);

        Assert.True(_one.Replica.LacksEntries);
    }

    [Fact]
    public void Two_damaged_nodes_are_repaired_by_the_third()
    {
        Discard(_leader);
        Discard(_one);
        _cluster.Run(Long);

        Assert.Empty(_stops);
        Assert.All(_cluster.All, node => Assert.Equal(3, node.Machine[0].Version));
    }

    [Fact]
    public void Two_damaged_nodes_stop_if_the_third_lacks_a_write_that_they_committed()
    {
        _other.Crash();
        Write(1);
        _cluster.Partition([_one.Id], [_leader.Id]);
        Discard(_leader);
        Discard(_one);
        _cluster.Run(Moment);
        _cluster.Heal();
        _cluster.Restart(_other);

        _cluster.Run(Long);

        Assert.Null(_cluster.Leader);
        Assert.Equal([StateRepair.WithoutCopy("a spec"), StateRepair.WithoutCopy("a spec")], _stops);
    }

    [Fact]
    public void An_entry_that_only_the_damaged_node_had_prevents_no_election()
    {
        _cluster.Partition([_leader.Id], [_one.Id, _other.Id]);
        Write(1);
        _one.Crash();
        Discard(_leader);
        _cluster.Run(Moment);
        _cluster.Heal();
        _cluster.Restart(_one);

        _cluster.Run(Long);

        Assert.Empty(_stops);
        Assert.All(_cluster.All, node => Assert.Equal(3, node.Machine[0].Version));
    }

    [Fact]
    public void A_node_whose_disk_fails_again_and_again_stops()
    {
        for (var repairs = 0; repairs <= Repairs.Most; repairs++)
        {
            Assert.Empty(_stops);
            Discard(_one);
            _cluster.Run(TimeSpan.FromSeconds(2));
        }

        Assert.Contains("Check its disk", Assert.Single(_stops));
    }

    private static void Discard(SimulatedNode node) => node.Do(driver => driver.DiscardState("a spec"));

    private static (long, long, NodeId?) Identity(SimulatedNode node) =>
        (node.Replica.Ledger.Bootstrap!.Incarnation, node.Replica.Ledger.Term, node.Replica.Ledger.VotedFor);

    /// <summary>The node has cleared its disk, and has no entry yet.</summary>
    private void LoseLeaderDuringTheRepairOf(SimulatedNode node)
    {
        _cluster.Heal();
        Assert.True(_cluster.RunUntil(() => node.Disk.HasEmptySnapshot, Long));
        _leader.Crash();
        _cluster.Run(Moment);
        Assert.Equal(0, node.Replica.Ledger.Log.LastIndex);
    }

    private ClientAnswer StaleRead(SimulatedNode node) =>
        _cluster.Answers[_cluster.Ask(node, new ClientRead(new byte[] { 0 }, ReadConsistency.Stale))];

    private void Write(int count)
    {
        for (; count > 0; count--)
            _cluster.Ask(_leader, new ClientCommand(new RegisterCommand(++_written, _written, 0, 0).ToBytes()));
        _cluster.Run(Moment);
    }
}
