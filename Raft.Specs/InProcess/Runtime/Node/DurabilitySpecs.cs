using Raft.Actors.Protocol;
using Raft.Specs.Processes.Scenarios;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>A node sends no promise before the journal has answered, also if the node crashes.</summary>
public sealed class DurabilitySpecs : NodeSpecs
{
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_vote_is_sent_only_when_it_is_on_disk()
    {
        using var single = StartNode();
        single.World.Disk.Faults.Next(single.Node.PersistenceId, DiskOperation.Write, FaultKind.None, Slow);

        single.Receive(2, new RequestVote(5, 10, 4));
        Assert.Empty(single.Sent<VoteReply>(2));
        Assert.Null(single.Node.Status());                // it handles no other message during the write
        single.World.Run(Slow);

        Assert.True(Assert.Single(single.Sent<VoteReply>(2)).Granted);
        Assert.Equal(new NodeId("n2"), single.Node.OnDisk.VotedFor);
    }

    [Fact]
    public void Entries_are_acknowledged_only_when_they_are_on_disk()
    {
        using var single = StartNode();
        single.Receive(2, SingleNode.Append(1, 0, 0, 0));
        var before = single.Sent<AppendReply>(2).Count;
        single.World.Disk.Faults.Next(single.Node.PersistenceId, DiskOperation.Write, FaultKind.None, Slow);

        single.Receive(2, SingleNode.Append(1, 0, 0, 0, SingleNode.Entry(1, 1)));
        Assert.Equal(before, single.Sent<AppendReply>(2).Count);
        single.World.Run(Slow);

        Assert.Equal(1, single.Sent<AppendReply>(2)[^1].MatchIndex);
    }

    [Fact]
    public void A_vote_survives_a_crash_and_is_not_granted_to_another()
    {
        using var single = StartNode();
        single.Receive(2, new RequestVote(5, 10, 4));
        single.Node.Crash();
        single.Node.Start();

        single.Receive(3, new RequestVote(5, 10, 4));
        single.Receive(2, new RequestVote(5, 10, 4));

        Assert.False(Assert.Single(single.Sent<VoteReply>(3)).Granted);
        Assert.All(single.Sent<VoteReply>(2), v => Assert.True(v.Granted));
    }

    [Fact]
    public void A_vote_that_the_journal_lost_is_not_given_to_another()
    {
        using var single = StartNode();
        single.Receive(2, new RequestVote(5, 10, 4));
        single.World.Run(Second);
        single.Node.Crash();
        single.World.Disk.LoseLast(single.Node.PersistenceId, events: 2);
        single.Node.Start();

        single.Receive(3, new RequestVote(5, 10, 4));

        Assert.False(Assert.Single(single.Sent<VoteReply>(3)).Granted);
        Assert.Contains(
            single.Node.LogLines, l => l.Contains("The journal lost its last events: its last entry was 0 in term 5"));
    }

    [Fact]
    public void The_leader_sends_entries_again_that_a_journal_lost()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Set("x", "1");
        cluster.Set("y", "2");
        cluster.Converge();
        cluster.Run(Second);
        var damaged = cluster.But(leader).First();
        damaged.Crash();
        cluster.World.Disk.LoseLast(damaged.PersistenceId, events: 2);

        damaged.Start();
        cluster.Converge();

        Assert.Equal(leader.Content(), damaged.Content());
        Assert.Contains(damaged.LogLines, l => l.Contains("The journal lost its last events"));
    }

    /// <summary>
    /// The node crashes at each write of a scenario (in the quick run, at every third), before or after the write is
    /// durable. Each time the other nodes continue, the node restarts, and all nodes have all acknowledged entries.
    /// </summary>
    [Theory]
    [InlineData(FaultKind.Never)]
    [InlineData(FaultKind.NeverButStored)]
    internal void A_node_may_die_at_any_write_and_nothing_acknowledged_is_lost(FaultKind fault)
    {
        var deaths = 0;
        var step = SpecRun.Size(quick: 3, all: 1);
        for (var at = 1; CrashAtWrite(at, fault); at += step)
            deaths++;
        Assert.True(deaths > 20 / step, $"only {deaths} writes were tried");
    }

    [Fact]
    public void A_restarted_node_is_stopped_by_a_pending_write_of_its_earlier_process()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Write, FaultKind.None, Slow);
        node.Request(KeyValues.Set("x", "1"));
        node.Crash();                                   // the process crashes, the disk continues

        node.Start();
        Assert.Null(node.Status()!.Leader);
        Assert.Equal(node.OnDisk.Log.LastIndex, node.Status()!.LastIndex);
        cluster.Run(2 * Second);

        Assert.Equal(1, cluster.World.Disk.Conflicts);
        Assert.Contains("UNIQUE constraint failed", node.StoppedBecause, StringComparison.Ordinal);
        node.Crash();
        node.Start();
        cluster.ElectNode();
        Assert.Equal("1", node.Content()["x"]);
    }

    [Fact]
    public void A_crashed_machine_loses_only_the_write_in_progress()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        Assert.Equal(Written.Yes, cluster.Set("x", "1"));
        cluster.World.Disk.Faults.Next(leader.PersistenceId, DiskOperation.Write, FaultKind.None, Slow);
        leader.Request(KeyValues.Set("x", "2"));
        leader.Crash(machine: true);

        leader.Start();
        cluster.Elect();

        cluster.Converge();
        Assert.Equal(0, cluster.World.Disk.Conflicts);
        Assert.All(cluster.Nodes, n => Assert.Contains(n.Content()["x"], new[] { "1", "2" }));
    }

    /// <summary>Returns whether the scenario has that many writes.</summary>
    private static bool CrashAtWrite(int at, FaultKind fault)
    {
        var world = new VirtualWorld(seed: 3, shuffle: true);
        string? dying = null;
        var writes = 0;
        world.Disk.Faults.Rule = (id, operation) =>
        {
            if (operation != DiskOperation.Write || ++writes != at)
                return Fault.None;
            dying = id;
            return new Fault(fault);
        };
        using var cluster = new VirtualRaft(3, world: world);
        var acknowledged = new List<string>();
        for (var i = 0; i < 6 || (dying is null && i < 12); i++)
        {
            var answer = cluster.Nodes[i % 3].Submit(KeyValues.Set($"k{i}", "v"), 10 * Second);
            cluster.RunUntil(() => answer.IsCompleted || dying is not null, "an answer or a death");
            if (dying is not null)
                CrashAndRestart(cluster, cluster.Nodes.Single(n => n.PersistenceId == dying));
            if (answer.IsCompleted && cluster.Answer(answer) is CommandAnswer.Committed)
                acknowledged.Add($"k{i}");
            if (dying is not null)
                break;
        }

        cluster.Elect();
        cluster.Converge();
        Assert.All(cluster.Nodes, n => Assert.All(acknowledged, key => Assert.True(n.Content().ContainsKey(key), key)));
        return dying is not null;
    }

    private static void CrashAndRestart(VirtualRaft cluster, VirtualNode node)
    {
        node.Crash();
        cluster.Run(2 * Second);
        node.Start();
        cluster.Run(2 * Second);
    }
}
