using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Runtime.Node;

/// <summary>A node answers each request exactly once, also if the leader changes.</summary>
public sealed class RequestSpecs : NodeSpecs
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_request_without_a_leader_is_kept_and_refused_at_its_timeout()
    {
        using var single = StartNode();

        var reply = single.Node.Request(KeyValues.Set("x", "1"), timeoutMs: 300);
        single.World.Run(TimeSpan.FromMilliseconds(299));
        Assert.Null(reply.Answer);
        single.World.Run(TimeSpan.FromMilliseconds(2));

        Assert.IsType<CommandAnswer.NotCommitted>(reply.Answer);
    }

    [Fact]
    public void A_request_with_a_short_timeout_does_not_wait_behind_one_with_a_long_timeout()
    {
        using var single = StartNode();
        var patient = single.Node.Request(KeyValues.Set("x", "1"), timeoutMs: 60_000);

        var hurried = single.Node.Request(KeyValues.Set("y", "1"), timeoutMs: 200);
        single.World.Run(TimeSpan.FromMilliseconds(201));

        Assert.IsType<CommandAnswer.NotCommitted>(hurried.Answer);
        Assert.Null(patient.Answer);
    }

    [Fact]
    public void A_kept_request_is_served_as_soon_as_there_is_a_leader()
    {
        using var cluster = Cluster(3);
        var replies = cluster.Nodes.Select(n => n.Request(KeyValues.Set($"from-{n}", "1"))).ToList();
        Assert.All(replies, r => Assert.Null(r.Answer));

        cluster.Elect();
        cluster.Run(Second);

        Assert.All(replies, r => Assert.IsType<CommandAnswer.Committed>(r.Answer));
        Assert.All(replies, r => Assert.Equal(1, r.Count));
    }

    [Fact]
    public void A_follower_forwards_a_command_and_the_leader_answers_the_caller_directly()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var follower = cluster.But(leader).First();

        var reply = follower.Request(KeyValues.Set("x", "1"));
        cluster.RunUntil(() => reply.Answer is not null, "the leader's answer");

        Assert.Equal(leader.View!.Term, Assert.IsType<CommandAnswer.Committed>(reply.Answer).Term);
    }

    /// <summary>It has the name of a member, and does not have the log of this cluster.</summary>
    [Fact]
    public void A_node_of_another_epoch_is_not_recorded_as_the_address_for_requests()
    {
        using var single = StartNode();
        var heartbeat = SingleNode.Append(term: 1, prev: 0, prevTerm: 0, commit: 0);
        single.Receive(from: 3, heartbeat with { Entries = [new() { Index = 1, Term = 1, Kind = EntryKind.NoOp }] });

        single.Receive(from: 2, heartbeat with { Term = 2 }, epoch: 7);
        Assert.DoesNotContain(new NodeId("n2"), single.Node.Peers.Senders);

        single.Receive(from: 2, heartbeat with { Term = 2 }, epoch: 0);
        Assert.Contains(new NodeId("n2"), single.Node.Peers.Senders);
    }

    [Fact]
    public void A_command_in_the_bare_format_is_answered_in_the_same_format_also_over_the_network()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var follower = cluster.But(leader).First();

        follower.Tell(KeyValues.Set("x", "1"), TestActor);
        cluster.Run(Second);

        ExpectMsg<CommandAnswer.Committed>();
        Assert.False(HasMessages);
    }

    [Fact]
    public void A_forwarded_request_is_not_forwarded_again()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        var follower = cluster.But(leader).First();

        follower.Tell(new ClientCall(7, KeyValues.Set("x", "1"), 5000, IsForwarded: true), TestActor);

        var answer = ExpectMsg<ClientReturn>();
        Assert.Equal(7, answer.Call);
        Assert.Contains("is not the leader", Assert.IsType<CommandAnswer.NotCommitted>(answer.Answer).Reason);
    }

    [Fact]
    public void Every_pending_request_is_answered_once_when_its_leader_steps_down()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        cluster.Isolate(leader);

        var commands = Enumerable.Range(0, 50).Select(i => leader.Request(KeyValues.Set($"k{i}", "1"))).ToList();
        var reads = Enumerable.Range(0, 50).Select(i => leader.Request(KeyValues.Get($"k{i}"))).ToList();
        var change = leader.Request(new TransferLeadership(null));
        cluster.Run(10 * Second);

        Assert.All(
            commands, r => Assert.True(r.Answer is CommandAnswer.Unknown or CommandAnswer.NotCommitted, $"{r.Answer}"));
        Assert.Contains(commands, r => r.Answer is CommandAnswer.Unknown);
        Assert.All(reads, r => Assert.IsType<ReadAnswer.Unavailable>(r.Answer));
        Assert.All([.. commands, .. reads, change], r => Assert.Equal(1, r.Count));
    }

    [Fact]
    public void Requests_during_a_write_become_one_journal_event()
    {
        using var cluster = Cluster(3);
        var leader = cluster.ElectNode();
        cluster.Converge();
        cluster.World.Disk.Faults.Rule = (_, _) => Fault.Slow(TimeSpan.FromMilliseconds(20));
        var eventsBefore = cluster.World.Disk.HighestSequenceNr(leader.PersistenceId);
        var entriesBefore = leader.Status()!.LastIndex;

        var replies = Enumerable.Range(0, 1000).Select(i => leader.Request(KeyValues.Set($"k{i % 10}", $"{i}"))).ToList(
            );
        cluster.RunUntil(() => replies.TrueForAll(r => r.Answer is not null), "all answers");

        Assert.All(replies, r => Assert.IsType<CommandAnswer.Committed>(r.Answer));
        cluster.World.Disk.Faults.Rule = (_, _) => Fault.None;
        cluster.Converge();
        Assert.Equal(entriesBefore + 1000, leader.Status()!.LastIndex);
        Assert.InRange(cluster.World.Disk.HighestSequenceNr(leader.PersistenceId) - eventsBefore, 1, 4);
    }

    [Fact]
    public void A_command_over_the_limit_is_refused_and_the_node_continues()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();

        var answer = node.Ask(new ClientCommand(new byte[node.Settings.Consensus.MaxCommandBytes + 1]));

        Assert.Contains("the limit is", Assert.IsType<CommandAnswer.Refused>(answer).Reason);
        Assert.True(node.Leads);
    }

    [Fact]
    public void A_request_over_a_limit_is_answered_with_Busy()
    {
        using var cluster = Cluster(
            1, tune: s => s with { Consensus = s.Consensus with { MaxPendingProposals = 10 } });
        var node = cluster.ElectNode();

        cluster.World.Disk.Faults.Rule = (_, _) => Fault.Slow(TimeSpan.FromMilliseconds(20));
        var replies = Enumerable.Range(1, 30).Select(i => node.Request(KeyValues.Set($"k{i}", "1"))).ToList();
        cluster.Run(Second);

        var answers = replies.Select(reply => reply.Answer).ToList();
        Assert.Contains(answers, a => a is CommandAnswer.Busy);
        Assert.Contains(answers, a => a is CommandAnswer.Committed);
    }

    [Fact]
    public void A_request_that_no_node_serves_is_refused()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();

        Assert.IsType<CommandAnswer.Refused>(node.Ask(new Riddle()));
    }

    [Fact]
    public void A_command_that_the_machine_cannot_read_is_answered_by_the_machine()
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();

        var answer = Assert.IsType<CommandAnswer.Committed>(
            cluster.Answer(node.Submit(new ClientCommand(new byte[] { 255, 1 }))));

        Assert.IsType<KeyValueAnswer.Unreadable>(KeyValueCodec.DecodeAnswer(answer.Result));
    }

    [Theory]
    [InlineData(ReadConsistency.Linearizable)]
    [InlineData(ReadConsistency.Stale)]
    public void A_query_that_makes_the_machine_throw_is_answered_immediately_and_the_node_continues(
        ReadConsistency consistency)
    {
        using var cluster = Cluster(1);
        var node = cluster.ElectNode();

        var answer = node.Submit(new ClientRead(AuditedMachine.Deadly, consistency));
        cluster.Run(TimeSpan.FromMilliseconds(10));

        Assert.True(answer.IsCompleted);
        Assert.Contains("the machine is broken", Assert.IsType<ReadAnswer.Unavailable>(cluster.Answer(answer)).Reason);
        Assert.False(node.Group.Stopped.IsCompleted);
    }

    [Fact]
    public void A_node_without_a_leader_still_returns_its_status_its_log_and_stale_reads()
    {
        using var cluster = Cluster(3);
        cluster.Elect();
        cluster.Set("x", "1");
        cluster.Converge();
        cluster.Crash(1);
        cluster.Crash(2);
        cluster.Run(3 * Second);
        var last = cluster[3];

        Assert.Null(last.Status()!.Leader);
        Assert.NotEmpty(Assert.IsType<LogPage>(last.Ask(new ReadLog(1, 100))).Entries);
        Assert.NotNull(Assert.IsType<StateHash>(last.Ask(new GetStateHash(0))).Hash);
        var stale = Assert.IsType<ReadAnswer.Value>(last.Ask(KeyValues.Get("x", ReadConsistency.Stale)));
        Assert.Equal("1", KeyValues.ValueOf(stale));
    }

    private sealed record Riddle : IClientRequest;
}
