using Raft.Actors.Memory;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>Each simulated node has a small plan. Accounts that the specs fill stand for other groups.</summary>
public sealed class MemoryPlanSpecs
{
    private const long Amount = 160_000, EntryBytes = 200;

    private readonly Dictionary<NodeId, MemoryPlan> _plans = [];
    private readonly SimulatedCluster _cluster;
    private int _writes;

    public MemoryPlanSpecs()
    {
        _cluster = new SimulatedCluster(3, restsOnDisk: true) { Retain = 10_000 };
        foreach (var node in _cluster.All)
            _plans[node.Id] = new MemoryPlan(Amount);
        _cluster.Adjusts = settings => settings with { StateMemoryBytes = 0, Plan = _plans[settings.Node] };
        foreach (var node in _cluster.All)
        {
            node.Crash();
            _cluster.Restart(node);
        }
    }

    private static long LogShare => MemoryShare.Log.Of(Amount);

    [Fact]
    public void The_shares_leave_room_for_the_runtime()
    {
        MemoryShare[] top = [MemoryShare.Log, MemoryShare.Pending, MemoryShare.State, MemoryShare.Clients];

        Assert.True(top.Sum(share => share.Of(Amount)) < Amount);
        Assert.True(MemoryShares.All.Except(top).Sum(share => share.Of(Amount)) < MemoryShare.State.Of(Amount));
    }

    [Fact]
    public void A_group_borrows_what_others_leave_and_always_has_an_equal_part()
    {
        var plan = new MemoryPlan(Amount);
        var (one, other) = (plan.Join(false), plan.Join(false));
        Assert.Equal(LogShare, one.Allowance(MemoryShare.Log));

        other[MemoryShare.Log] = LogShare;
        Assert.Equal(LogShare / 2, one.Allowance(MemoryShare.Log));

        other.Leave();
        other[MemoryShare.Log] = 1;
        Assert.Equal((LogShare, 0), (one.Allowance(MemoryShare.Log), plan.Used(MemoryShare.Log)));
    }

    [Fact]
    public void Snapshots_keep_the_log_within_its_share_and_refuse_no_write()
    {
        var leader = _cluster.Elect();

        var most = Write(leader, 500);

        Assert.InRange(most, LogShare / 3, LogShare);
        Assert.Equal(500, _cluster.Answers.Values.Count(answer => answer is CommandAnswer.Committed));
        Assert.InRange(leader.Replica.Snapshot!.Index, 400, 495);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_idle_group_gives_its_log_back_when_other_groups_need_the_memory(bool hasSnapshot)
    {
        var leader = _cluster.Elect();
        Write(leader, 50);
        if (hasSnapshot)
            leader.TakeImage();
        _cluster.Run(TimeSpan.FromSeconds(1));
        var log = leader.Replica.Ledger.Log;
        Assert.True(log.LastIndex - log.BaseIndex > 10);

        for (var group = 0; group < 20; group++)
            _plans[leader.Id].Join(false)[MemoryShare.Log] = LogShare / 40;
        _cluster.Run(TimeSpan.FromSeconds(1));

        Assert.InRange(log.LastIndex - log.BaseIndex, 0, 1);
    }

    [Fact]
    public void Commands_wait_while_a_snapshot_cannot_keep_up()
    {
        var leader = _cluster.Elect();
        leader.Disk.Registers.FailingCommits = int.MaxValue;

        Assert.InRange(Write(leader, 300), LogShare, LogShare + (3 * EntryBytes));
        Assert.Contains("raft.memory", Assert.IsType<CommandAnswer.NotCommitted>(LastAnswer).Reason);

        leader.Disk.Registers.FailingCommits = 0;
        AssertRecovers(leader);
    }

    [Fact]
    public void The_leader_refuses_growth_while_snapshots_fail_and_the_log_is_full()
    {
        var leader = _cluster.Elect();
        leader.FailingSaves = int.MaxValue;

        Assert.InRange(Write(leader, 300), LogShare, LogShare + (3 * EntryBytes));
        Assert.Contains("snapshots fail", Assert.IsType<CommandAnswer.StateFull>(LastAnswer).Reason);

        leader.FailingSaves = 0;
        AssertRecovers(leader);
    }

    [Fact]
    public void Commands_above_the_pending_share_wait_and_return_their_memory()
    {
        var leader = _cluster.Elect();

        for (var i = 0; i < 1000; i++)
            Ask(leader);
        var pending = _plans[leader.Id].Used(MemoryShare.Pending);
        _cluster.Run(TimeSpan.FromSeconds(2));

        Assert.InRange(pending - MemoryShare.Pending.Of(Amount), 0, RegisterCommand.Length);
        Assert.Contains(_cluster.Answers.Values, answer => answer is CommandAnswer.NotCommitted);
        Assert.Equal(0, _plans[leader.Id].Used(MemoryShare.Pending));
    }

    private ClientAnswer LastAnswer => _cluster.Answers[_cluster.Answers.Keys.Max()];

    private void AssertRecovers(SimulatedNode leader)
    {
        _cluster.Run(TimeSpan.FromSeconds(12));
        Ask(leader);
        _cluster.Run(TimeSpan.FromSeconds(1));
        Assert.IsType<CommandAnswer.Committed>(LastAnswer);
    }

    private void Ask(SimulatedNode at) =>
        _cluster.Ask(at, new ClientCommand(new RegisterCommand(++_writes, _writes, _writes % 20, _writes).ToBytes()));

    /// <summary>Returns the most memory that the log of any node had.</summary>
    private long Write(SimulatedNode at, int count)
    {
        var most = 0L;
        for (var i = 0; i < count; i++)
        {
            Ask(at);
            _cluster.Run(TimeSpan.FromMilliseconds(20));
            most = Math.Max(most, _plans.Values.Max(plan => plan.Used(MemoryShare.Log)));
        }

        return most;
    }
}
