using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Leadership transfer (§3.10 of the thesis), and nodes with different priorities.</summary>
public sealed class TransferSpecs
{
    private static readonly TimeSpan Now = Start + Ms(5050);

    private static AppendReply Holds(long term, long match) => new(term, true, match, 0, 0, 1, 1);

    private static Leader InStep()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        Done(leader.Receive(Third, Holds(1, 1)));
        return leader;
    }

    [Fact]
    public void A_transfer_target_with_a_complete_log_gets_TimeoutNow_immediately()
    {
        var turn = InStep().On(new StartTransfer(5, Third), Now);
        Assert.Equal(1, turn.Sent<TimeoutNow>(Third).Term);
    }

    [Fact]
    public void A_transfer_target_that_lags_gets_the_missing_entries_first()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));

        var early = leader.On(new StartTransfer(5, Third), Now);
        var inStep = leader.Receive(Third, Holds(1, 1), Now);

        Assert.DoesNotContain(early.Requests, m => m.Message is TimeoutNow);
        inStep.Sent<TimeoutNow>(Third);
    }

    [Fact]
    public void A_voter_with_entries_that_the_transferee_lacks_starts_its_election_after_one_heartbeat_interval()
    {
        var voter = Done(Follower(term: 1, log: [1, 1]).Receive(Other, new RequestVote(2, 1, 1, false, true), Start));

        Assert.Equal(Start + voter.Replica.Settings.HeartbeatInterval, voter.Wake.At);
        Assert.True(voter.On(voter.Wake.Signal, voter.Wake.At).Sent<RequestVote>(Other).PreVote);
    }

    [Fact]
    public void A_late_request_of_a_transferee_does_not_shorten_the_wait_for_a_leader_that_works()
    {
        var voter = Done(Follower(term: 2, log: [1, 2]).Receive(Other, Append(2, 2, 2), Start));
        var deadline = voter.Wake.At;

        voter = Done(voter.Receive(Other, new RequestVote(2, 1, 1, false, true), Start));

        Assert.Equal(deadline, voter.Wake.At);
    }

    /// <summary>No leader has given up its office for this election.</summary>
    [Fact]
    public void A_voter_that_refuses_an_election_ordered_by_an_operator_keeps_its_election_timeout()
    {
        var request = new RequestVote(2, 1, 1, false, true) { IsOrdered = true };

        var voter = Done(Follower(term: 1, log: [1, 1]).Receive(Other, request, Start));

        Assert.Equal(2, voter.Replica.Ledger.Term);
        Assert.True(voter.Wake.At >= Start + voter.Replica.Settings.ElectionTimeoutMin);
    }

    /// <summary>A node that has just restarted is slow at first.</summary>
    [Fact]
    public void The_voter_that_answers_for_the_longest_time_gets_the_leadership()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Third, Holds(1, 1), Now - Ms(200)));
        Done(leader.Receive(Other, Holds(1, 1), Now - Ms(100)));

        leader.On(new StartTransfer(5, null), Now).Sent<TimeoutNow>(Third);
    }

    [Fact]
    public void TimeoutNow_starts_an_election_without_pre_vote_and_marks_its_requests()
    {
        var turn = Follower(term: 1, log: [1]).Receive(Other, new TimeoutNow(1));

        var asks = turn.Sent<RequestVote>(Third);
        Assert.Equal((2, false, true), (asks.Term, asks.PreVote, asks.Transfer));
    }

    [Fact]
    public void Heartbeats_continue_during_a_transfer_and_do_not_cancel_it()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1, 1)));
        Done(leader.On(new StartTransfer(5, Third), Now));

        var beat = leader.On(HeartbeatDue.Instance, Now + Ms(100));
        var inStep = leader.Receive(Third, Holds(1, 1), Now + Ms(101));

        Assert.Contains(beat.Requests, m => m.Message is AppendEntries);
        Assert.Empty(beat.Answers);
        inStep.Sent<TimeoutNow>(Third);
    }

    /// <summary>Under load commands always wait for the next batch. The transferee would lack them.</summary>
    [Fact]
    public void A_leader_appends_no_waiting_commands_during_a_transfer()
    {
        var leader = InStep();
        leader.On(new Propose(6, EntryKind.Command, new byte[] { 1 }), Now);
        leader.On(new StartTransfer(5, Third), Now);

        Assert.IsNotType<Flush>(leader.Wake.Signal);
        Assert.Empty(leader.On(Flush.Instance, Now).Events);
        var voted = leader.Receive(Third, new RequestVote(2, 1, 1, Transfer: true), Now + Ms(3));

        Assert.True(voted.Sent<VoteReply>(Third).Granted);
        Assert.IsType<CommandAnswer.NotCommitted>(voted.Answers.Single(answer => answer.Ticket == 6).Outcome);
    }

    [Fact]
    public void A_node_that_stops_soon_starts_no_election()
    {
        var follower = Follower(term: 1, log: [1]);
        Done(follower.On(PrepareStop.Instance, Now));

        Assert.IsType<Follower>(Done(follower.On(ElectionTimeout.Instance, Now + Ms(5000))));
        Assert.IsType<Follower>(Done(follower.On(CampaignNow.Instance, Now + Ms(5000))));
        Assert.IsType<Follower>(Done(Candidate(term: 1, log: [1]).Candidate.On(PrepareStop.Instance, Now)));
    }

    [Fact]
    public void A_leader_accepts_no_command_during_a_transfer()
    {
        var leader = InStep();
        leader.On(new StartTransfer(5, Third), Now);

        var turn = leader.On(new Propose(6, EntryKind.Command, new byte[] { 1 }), Now);

        Assert.IsType<CommandAnswer.NotCommitted>(Assert.Single(turn.Answers).Outcome);
    }

    [Fact]
    public void After_a_failed_transfer_the_leader_accepts_commands_again()
    {
        var leader = InStep();
        leader.On(new StartTransfer(5, Third), Now);
        var at = Now;
        Turn turn;
        do
        {
            at += Ms(100);
            leader.Receive(Other, new AppendReply(1, true, 1, 0, 0, Round(leader, at, out turn), 1), at);
        }
        while (turn.Answers.Count == 0 && at < Now + Ms(5000));

        Assert.Equal(5, Assert.Single(turn.Answers).Ticket);
        Assert.IsType<CommandAnswer.NotCommitted>(turn.Answers[0].Outcome);
        Assert.Empty(leader.On(new Propose(6, EntryKind.Command, new byte[] { 1 }), at).Answers);
        Assert.Empty(leader.On(new StartTransfer(7, Other), at).Answers);
    }

    /// <summary>Sends heartbeats. Returns the round that the second node answers.</summary>
    private static long Round(Leader leader, TimeSpan at, out Turn turn)
    {
        turn = leader.On(HeartbeatDue.Instance, at);
        Assert.Same(leader, Done(turn));
        return turn.Requests.Concat(turn.Promises).Select(m => m.Message).OfType<AppendEntries>().Max(m => m.Round);
    }

    [Fact]
    public void The_answer_to_a_transfer_has_the_term_that_it_ended()
    {
        var leader = InStep();
        leader.On(new StartTransfer(5, Third), Now);

        var turn = leader.Receive(Third, new RequestVote(2, 1, 1, PreVote: false, Transfer: true), Now + Ms(1));

        var done = Assert.IsType<CommandAnswer.Committed>(Assert.Single(turn.Answers).Outcome);
        Assert.Equal((5, 1), (turn.Answers[0].Ticket, done.Term));
    }

    [Fact]
    public void Leadership_is_transferred_only_to_another_voter()
    {
        var leader = InStep();
        foreach (var to in new[] { Me, new NodeId("n9") })
            Assert.IsType<CommandAnswer.Refused>(
                Assert.Single(leader.On(new StartTransfer(5, to), Now).Answers).Outcome);

        leader.On(new StartTransfer(6, Other), Now);
        Assert.IsType<CommandAnswer.Refused>(
            Assert.Single(leader.On(new StartTransfer(7, Third), Now).Answers).Outcome);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public void Leadership_is_transferred_to_an_up_to_date_voter_of_higher_priority(int theirs, int offers)
    {
        var leader = Leader(term: 0, log: []);
        leader.Replica.Ledger.Apply(new EntriesAppended(1, [new LogEntry
        {
            Index = 2,
            Term = 1,
            Kind = EntryKind.Configuration,
            Configuration = ClusterConfiguration.Of(
                Voters(3).Members.Values.Select(m => m.Node == Third ? m with { Priority = theirs } : m)),
        }]));
        Done(leader.Receive(Third, Holds(1, 2), Now - Ms(50)));
        Done(leader.Receive(Other, Holds(1, 2), Now - Ms(50)));
        Done(leader.On(HeartbeatDue.Instance, Now - Ms(40)));
        var sent = 0;
        for (var beat = 0; beat < 3; beat++)
        {
            var turn = leader.On(HeartbeatDue.Instance, Now + Ms(100 * beat));
            var acknowledgement = Holds(1, leader.Replica.Ledger.Log.LastIndex);
            var answer = leader.Receive(Third, acknowledgement, Now + Ms((100 * beat) + 1));
            sent += turn.Requests.Concat(answer.Requests).Count(m => m.Message is TimeoutNow);
        }

        Assert.Equal(offers, Math.Min(sent, 1));
    }

    [Fact]
    public void A_node_of_lower_priority_waits_longer_before_it_starts_an_election()
    {
        var members = Voters(3).Members.Values.Select(m => m.Node == Other ? m with { Priority = 5 } : m);
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 1, ClusterConfiguration.Of(members)));
        var settings = new ConsensusSettings();
        for (var seed = 0; seed < 100; seed++)
        {
            var outranked = new Follower(new Replica(Me, settings, ledger, new Random(seed), default), Start);
            Assert.True(outranked.Wake.At - Start >= settings.ElectionTimeoutMax);
        }
    }
}
