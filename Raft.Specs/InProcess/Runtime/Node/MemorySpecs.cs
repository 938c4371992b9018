using System.Text;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Actors.Store;
using Raft.Testing;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>The library's state machines in processes with very little memory.</summary>
public sealed class MemorySpecs : IDisposable
{
    private const long Amount = 1 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly RaftTestCluster _cluster = new(
        node =>
        {
            node.Start("keys", () => new KeyValueMachine());
            node.Start("containers", () => new ContainerMachine());
        },
        hocon: "raft.memory = 1MiB");

    private KeyValueStore Store => new(_cluster.Nodes[0].Group("keys").Client);

    private ReplicatedDictionary<int, string> Dictionary =>
        new ReplicatedContainers(_cluster.Nodes[0].Group("containers").Client).Dictionary<int, string>("texts");

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Leases_stop_at_their_share_also_if_all_arrive_at_once_and_other_writes_go_on()
    {
        var replies = _cluster.Wait(Task.WhenAll(Enumerable.Range(0, 100).Select(n => PutWithTimeToLive(n * 8))));

        Assert.Equal(MemoryShare.Leases.Of(Amount), Most(MemoryShare.Leases));
        Assert.Contains("raft.memory", replies.OfType<KeyValueReply.Full>().First().Reason);
        Assert.Single(_cluster.Log, line => line.Contains("the leases have filled", StringComparison.Ordinal));
        var status = _cluster.Wait(_cluster.WaitForLeader("keys").Group("keys").Client.Status(Wait.Limit));
        Assert.Contains("new leases are refused", status.Alarm());
        Assert.IsType<KeyValueReply.Executed>(_cluster.Wait(Execute(Put(-1, 10))));
        Assert.IsType<KeyValueReply.Executed>(_cluster.Wait(Execute(new Operation.Delete(KeyRange.All))));
        Assert.IsType<KeyValueReply.Executed>(_cluster.Wait(PutWithTimeToLive(0)));
    }

    [Fact]
    public void A_key_with_a_time_to_live_can_be_renewed_when_the_leases_are_full()
    {
        _cluster.Wait(Execute(Put(-1, 1)));
        var first = 0;
        while (_cluster.Wait(PutWithTimeToLive(first)) is not KeyValueReply.Full)
            first += 8;

        Assert.IsType<KeyValueReply.Executed>(_cluster.Wait(PutWithTimeToLive(0)));
        Assert.IsType<KeyValueReply.Full>(_cluster.Wait(PutWithTimeToLive(first - 7)));     // one key is new
        Assert.IsType<KeyValueReply.Full>(_cluster.Wait(PutWithTimeToLive(-1)));            // one had no TTL
        Assert.Equal(MemoryShare.Leases.Of(Amount), Most(MemoryShare.Leases));
    }

    [Fact]
    public void The_leader_compacts_a_history_that_outgrows_its_share()
    {
        for (var n = 0; n < 100; n++)
            Assert.IsType<KeyValueReply.Executed>(_cluster.Wait(Execute(Put(0, 5000))));

        Assert.InRange(Most(MemoryShare.History), MemoryShare.History.Of(Amount) / 2, MemoryShare.History.Of(Amount));
    }

    [Fact]
    public void A_full_group_raises_an_alarm_takes_deletes_and_leaves_a_small_group_alone()
    {
        var stored = FillDictionary(TimeSpan.FromDays(1));

        Assert.InRange(stored * 10_000, MemoryShare.State.Of(Amount) * 0.9, MemoryShare.State.Of(Amount) * 1.05);
        var leader = _cluster.WaitForLeader("containers").Group("containers");
        Assert.Contains("raft.memory", _cluster.Wait(leader.Client.Status(Timeout)).Alarm());
        Assert.IsType<KeyValueReply.Executed>(_cluster.Wait(Execute(Put(0, 10))));
        Assert.True(_cluster.Wait(Dictionary.Delete(0)).Value && _cluster.Wait(Dictionary.Delete(1)).Value);
        Assert.IsType<CommandAnswer.Committed>(_cluster.Wait(Dictionary.Set(0, "again")).Outcome);
    }

    [Fact]
    public void A_full_collection_takes_an_overwrite_that_does_not_grow_it()
    {
        var containers = new ReplicatedContainers(_cluster.WaitForLeader("containers").Group("containers").Client);
        var (value, list) = (containers.Value<string>("value"), containers.List<string>("list"));
        _cluster.Wait(value.Set("old"));
        _cluster.Wait(list.Append("old"));
        FillDictionary(TimeSpan.FromDays(1));

        Assert.IsType<CommandAnswer.Committed>(_cluster.Wait(Dictionary.Set(0, new string('y', 10_000))).Outcome);
        Assert.IsType<CommandAnswer.Committed>(_cluster.Wait(value.Set("new")).Outcome);
        Assert.IsType<CommandAnswer.Committed>(_cluster.Wait(list.Set(0, "new")).Outcome);
        Assert.IsType<CommandAnswer.StateFull>(_cluster.Wait(Dictionary.Set(0, new string('y', 10_001))).Outcome);
        Assert.IsType<CommandAnswer.StateFull>(_cluster.Wait(Dictionary.Set(-1, "")).Outcome);
        Assert.IsType<CommandAnswer.StateFull>(_cluster.Wait(value.Set("newer")).Outcome);
        Assert.IsType<CommandAnswer.StateFull>(_cluster.Wait(list.Set(0, "newer")).Outcome);
    }

    [Fact]
    public void A_follower_with_less_room_stops_growth_until_it_is_gone()
    {
        var leader = _cluster.WaitForLeader("containers");
        var follower = _cluster.Nodes.Skip(1).First(node => node != leader);
        PlanOf(follower).Join(hasDisk: false)[MemoryShare.State] = MemoryShare.State.Of(Amount) / 2;

        Assert.InRange(FillDictionary(TimeSpan.FromDays(1)), 20, 30);
        var refusal = Assert.IsType<CommandAnswer.StateFull>(_cluster.Wait(Dictionary.Set(-1, "new")).Outcome);
        Assert.StartsWith($"{follower.Name} has used up", refusal.Reason);

        _cluster.Crash(follower);
        _cluster.Advance(TimeSpan.FromSeconds(3));
        Assert.IsType<CommandAnswer.Committed>(_cluster.Wait(Dictionary.Set(-1, "new")).Outcome);
    }

    [Fact]
    public void The_leader_compacts_for_a_follower_with_less_room()
    {
        var leader = _cluster.WaitForLeader("keys");
        var plan = PlanOf(_cluster.Nodes.First(node => node != leader));
        plan.Join(hasDisk: false)[MemoryShare.History] = MemoryShare.History.Of(Amount) / 2;

        for (var n = 0; n < 12; n++)
            _cluster.Wait(Execute(Put(0, 5000)));
        _cluster.Advance(TimeSpan.FromSeconds(10));

        Assert.InRange(plan.Used(MemoryShare.History) / (double)MemoryShare.History.Of(Amount), 0.75, 1.07);
    }

    [Fact]
    public void A_group_that_is_full_of_expired_entries_accepts_writes_again()
    {
        FillDictionary(TimeSpan.FromSeconds(10));

        _cluster.Advance(TimeSpan.FromSeconds(12));

        Assert.IsType<CommandAnswer.Committed>(_cluster.Wait(Dictionary.Set(0, "again")).Outcome);
    }

    [Fact]
    public void A_node_counts_the_same_state_after_a_restart()
    {
        FillDictionary(TimeSpan.FromDays(1));
        var (node, before) = (_cluster.Nodes[1], Most(MemoryShare.State));
        var first = PlanOf(node);

        _cluster.Crash(node);
        _cluster.Restart(node);
        _cluster.Advance(TimeSpan.FromSeconds(3));

        Assert.Equal((0, before), (first.Used(MemoryShare.State), PlanOf(node).Used(MemoryShare.State)));
    }

    private static MemoryPlan PlanOf(TestNode node) => MemoryPlans.Of(node.System).For(new(Amount));

    private static Operation.Put Put(int key, int bytes) => new(Encoding.UTF8.GetBytes($"key-{key}"), new byte[bytes]);

    private long Most(MemoryShare share)
    {
        _cluster.Advance(TimeSpan.FromSeconds(1));
        return _cluster.Nodes.Max(node => PlanOf(node).Used(share));
    }

    private int FillDictionary(TimeSpan timeToLive) => Enumerable.Range(0, 100).First(key =>
        _cluster.Wait(Dictionary.Set(key, new string('x', 10_000), timeToLive)).Outcome is CommandAnswer.StateFull);

    private Task<KeyValueReply> PutWithTimeToLive(int first) =>
        Execute([.. Enumerable.Range(first, 8).Select(key => Put(key, 1) with { TimeToLiveMs = 1_000_000 })]);

    private Task<KeyValueReply> Execute(params Operation[] operations) =>
        Store.Execute(Transaction.Of(operations), null, Timeout);
}
