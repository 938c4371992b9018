using Akka.Actor;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using Raft.Specs.Processes.Scenarios;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>A node that cannot keep a promise stops, and logs the reason in one line.</summary>
public sealed class GuardianSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(FaultKind.Reject, "rejected event")]
    [InlineData(FaultKind.Fail, "could not write event")]
    [InlineData(FaultKind.FailButStored, "could not write event")]
    internal void A_write_that_the_journal_refuses_stops_the_node_and_is_named(FaultKind fault, string words)
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Write, fault);

        var answer = node.Submit(KeyValues.Set("x", "1"));
        cluster.Run(Second);

        Assert.Contains(words, node.StoppedBecause);
        Assert.Contains(node.LogLines, l => l.Contains("Raft node n1 of group specs stopped"));
        Assert.Empty(cluster.Audit.Agreement.Agreed);
        Assert.Contains(words, Assert.IsType<CommandAnswer.NotCommitted>(cluster.Answer(answer)).Reason);
    }

    [Fact]
    public void The_strangers_that_autopilot_reports_reach_the_node()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();

        node.Group.Node.Tell(new ForeignNodesSeen([new("n7")]), ActorRefs.NoSender);
        cluster.Run(Second);

        Assert.True(node.Status()!.Serving.Has(Blockers.Outnumbered));
    }

    [Fact]
    public void A_client_of_a_stopped_node_gets_the_result_unknown()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        cluster.Set("warm", "up");
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Write, FaultKind.Fail);

        var answer = Assert.IsType<CommandAnswer.Unknown>(cluster.Answer(node.Submit(KeyValues.Set("x", "1"))));

        Assert.StartsWith("this node has stopped: the journal could not write", answer.Reason);
    }

    [Fact]
    public void A_write_that_failed_but_was_stored_is_found_at_the_next_start()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Write, FaultKind.FailButStored);
        node.Request(KeyValues.Set("x", "1"));
        cluster.Run(Second);

        node.Crash();
        node.Start();
        cluster.ElectNode();

        Assert.Equal("1", node.Content()["x"]);
    }

    [Theory]
    [InlineData(DiskOperation.Replay)]
    [InlineData(DiskOperation.Load)]
    internal void A_disk_that_cannot_be_read_keeps_the_node_from_starting(DiskOperation operation)
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        node.Crash();
        cluster.World.Disk.Faults.Next(node.PersistenceId, operation, FaultKind.Fail);

        node.Start();
        cluster.Run(Second);

        Assert.Contains("raft-specs-n1 cannot be read", node.StoppedBecause);
        Assert.False(node.Leads);
    }

    [Fact]
    public void An_unknown_event_prevents_the_start_of_the_node()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        node.Crash();
        var events = cluster.World.Disk.Journal(node.PersistenceId).Events;
        events[events.Keys[1]] = events.Values[1] with { Payload = _ => "an unknown event" };

        node.Start();
        cluster.Run(Second);

        Assert.Contains("has a String, which is not an event of a Raft node", node.StoppedBecause);
    }

    [Fact]
    public void Two_leaders_in_one_term_stop_the_node_that_detects_them()
    {
        using var single = StartNode();
        single.Receive(2, SingleNode.Append(1, 0, 0, 0, SingleNode.Entry(1, 1)));

        single.Receive(3, SingleNode.Append(1, 0, 0, 0));

        Assert.Contains("term 1 has two leaders, n2 and n3", single.Node.StoppedBecause);
    }

    [Fact]
    public void A_leader_that_would_overwrite_a_committed_entry_stops_the_node()
    {
        using var single = StartNode();
        single.Receive(2, SingleNode.Append(1, 0, 0, 1, SingleNode.Entry(1, 1)));

        single.Receive(3, SingleNode.Append(2, 0, 0, 0, SingleNode.Entry(1, 2)));

        Assert.Contains("would overwrite entry 1, but all entries up to 1 are committed", single.Node.StoppedBecause);
        Assert.Equal(1, single.Node.OnDisk.Log.TermAt(1));
    }

    [Fact]
    public void A_state_machine_that_throws_stops_its_node_before_it_can_differ_from_others()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        leader.Machine.IsBroken = true;

        leader.Request(KeyValues.Set("x", "1"));
        cluster.Run(Second);

        Assert.Contains("the machine is broken", leader.StoppedBecause);
        Assert.NotEqual(leader, cluster.ElectNode(but: leader));
    }

    [Fact]
    public void A_command_that_the_machine_refuses_gets_that_answer_and_the_group_continues()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();

        var first = Assert.IsType<CommandAnswer.Failed>(
            cluster.Answer(leader.Submit(new ClientCommand(AuditedMachine.Impossible))));
        Assert.Equal("this cannot be done", first.Reason);
        Assert.Equal(Written.Yes, cluster.Set("x", "1"));
        cluster.Converge();
        foreach (var node in cluster.Nodes)
            node.Crash();
        foreach (var node in cluster.Nodes)
            node.Start();
        cluster.Elect();

        cluster.Converge();
        Assert.Single(cluster.Nodes.Select(n => ((StateHash)n.Ask(new GetStateHash(0))!).Hash).Distinct());
    }

    [Fact]
    public void A_command_that_makes_the_machine_throw_stops_every_node_and_the_error_has_its_index()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var index = leader.Status()!.LastIndex + 1;

        leader.Request(new ClientCommand(AuditedMachine.Deadly));
        cluster.Run(20 * Second);

        Assert.All(cluster.Nodes, n => Assert.Contains($"raft recover --skip {index}", n.StoppedBecause));
    }

    [Fact]
    public void A_full_state_accepts_reads_and_removals_and_no_writes()
    {
        using var cluster = Cluster(3, tune: s => s with { MaxStateBytes = 1000 });
        var leader = cluster.ElectNode();
        cluster.Set("x", new string('v', 900));

        var full = cluster.Answer(leader.Submit(KeyValues.Set("y", "1")));

        Assert.IsType<CommandAnswer.StateFull>(full);
        Assert.Contains("raft.max-state-size is 1000", leader.Status()!.Alarm());
        Assert.Equal(900, cluster.Get("x")!.Length);
        Assert.IsType<CommandAnswer.Committed>(cluster.Answer(leader.Submit(KeyValues.Remove("x"))));
        Assert.Null(leader.Status()!.Alarm());
        Assert.Equal(Written.Yes, cluster.Set("y", "1"));
    }

    [Theory]
    [InlineData(FaultKind.Never)]
    [InlineData(FaultKind.NeverButStored)]
    internal void A_journal_that_never_answers_ends_the_node_after_the_deadline(FaultKind fault)
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        var deadline = node.Settings.JournalDeadline;
        cluster.World.Disk.Faults.Next(node.PersistenceId, DiskOperation.Write, fault);
        node.Request(KeyValues.Set("x", "1"));

        cluster.Run(deadline - Second);
        Assert.False(node.Group.Stopped.IsCompleted);
        cluster.Run(deadline / 4 + 2 * Second);

        Assert.Equal("the journal has not responded to a write for 10 s", node.StoppedBecause);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_leader_whose_journal_hangs_steps_down_within_two_election_timeouts(int seed)
    {
        using var cluster = new VirtualRaft(3, seed);
        var hung = cluster.ElectNode();
        cluster.World.Disk.Faults.Next(hung.PersistenceId, DiskOperation.Write, FaultKind.Never);
        hung.Request(KeyValues.Set("x", "1"));

        cluster.RunUntil(
            () => cluster.But(hung).Any(n => n.Leads),
            "another leader",
            hung.Settings.Consensus.ElectionTimeoutMax * 2);

        Assert.True(cluster.Leader!.View!.Term > hung.View!.Term);
        cluster.Run(hung.Settings.JournalDeadline * 2);
        Assert.True(hung.Group.Stopped.IsFaulted);
    }

    [Fact]
    public void A_disk_of_another_cluster_is_not_used()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();
        node.Crash();
        node.Settings = node.Settings with { ClusterId = "another" };

        node.Start();

        Assert.Equal(
            "the data of n1 belongs to cluster specs, and raft.cluster-id is another: "
                + "use another data folder, or the configuration of that cluster",
            node.StoppedBecause);
    }

    [Fact]
    public void A_message_of_an_unknown_kind_is_ignored()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();

        node.Tell("what is this?");

        Assert.True(node.Leads);
        Assert.NotNull(node.Status());
    }
}
