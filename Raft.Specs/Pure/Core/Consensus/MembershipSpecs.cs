using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

public sealed class MembershipSpecs
{
    [Fact]
    public void A_new_member_that_never_answered_has_not_caught_up_even_if_the_log_is_short()
    {
        var replica = Given.Node(0, [], voters: 1);
        var now = Start + TimeSpan.FromSeconds(5);
        Role role = Done(new Follower(replica, Start).On(ElectionTimeout.Instance, now));
        Assert.IsType<Leader>(role);

        role = Done(
            role.On(new ChangeMembers(7, new([.. Voters(2).Members.Values], [Me, Other])), now));
        for (var beat = 0; beat < 20; beat++)
            role = Done(role.On(HeartbeatDue.Instance, now += Ms(100)));

        Assert.IsType<Leader>(role);
        Assert.Equal([Me], replica.Ledger.Configuration.Voters);
        Assert.Contains(Other, replica.Ledger.Configuration.Target!);
    }

    private static readonly TimeSpan Now = Start + TimeSpan.FromSeconds(6);

    private static AppendReply Holds(long match, long round = 1) => new(1, true, match, 0, 0, round, 1);

    private static ChangeMembers ChangeTo(long ticket, int members, params string[] voters) =>
        new(ticket, new([.. Voters(members).Members.Values], [.. voters.Select(v => new NodeId(v))]));

    /// <summary>A leader of three nodes whose no-op is committed. Before that it changes no members.</summary>
    private static Leader Settled()
    {
        var leader = Leader(term: 0, log: []);
        Done(leader.Receive(Other, Holds(1)));
        return leader;
    }

    [Fact]
    public void A_second_change_waits_for_the_first()
    {
        var leader = Settled();
        Done(leader.On(ChangeTo(1, 4, "n1", "n2", "n3", "n4"), Now));

        var second = leader.On(ChangeTo(2, 5, "n1", "n2", "n3", "n5"), Now);

        Assert.IsType<CommandAnswer.Busy>(Assert.Single(second.Answers).Outcome);
        Assert.Empty(second.Events);
    }

    [Fact]
    public void Members_do_not_change_before_the_new_leader_has_committed_in_its_term()
    {
        var leader = Leader(term: 0, log: []);

        var turn = leader.On(ChangeTo(1, 4, "n1", "n2", "n3", "n4"), Now);

        Assert.IsType<CommandAnswer.Busy>(Assert.Single(turn.Answers).Outcome);
    }

    [Fact]
    public void A_cluster_without_voters_is_refused()
    {
        var turn = Settled().On(ChangeTo(1, 3), Now);
        Assert.IsType<CommandAnswer.Refused>(Assert.Single(turn.Answers).Outcome);
    }

    [Fact]
    public void A_voter_that_is_not_a_member_and_a_duplicate_member_are_refused()
    {
        var unknownNode = Settled().On(ChangeTo(1, 3, "n1", "n9"), Now);
        var twice = Settled().On(
            new ChangeMembers(2, new([new(Me, "a:1"), new(Me, "b:1")], [Me])), Now);

        Assert.IsType<CommandAnswer.Refused>(Assert.Single(unknownNode.Answers).Outcome);
        Assert.IsType<CommandAnswer.Refused>(Assert.Single(twice.Answers).Outcome);
    }

    [Theory]
    [InlineData("node 4", "host4:1", 1, "\"node 4\" is not a valid name")]
    [InlineData("n4", "host4", 1, "the address of n4 is \"host4\"")]
    [InlineData("n4", null, 1, "the address of n4 is \"\"")]
    [InlineData("n4", "host4:1", 101, "the priority of n4 is 101")]
    [InlineData("n4", "host4:1", -1, "the priority of n4 is -1")]
    public void A_member_that_is_not_valid_is_refused_with_the_reason(
        string name, string? address, int priority, string reason)
    {
        var members = Voters(3).Members.Values.Append(new Member(new NodeId(name), address!, priority));

        var turn = Settled().On(new ChangeMembers(1, new([.. members], Voters(3).Voters)), Now);

        Assert.StartsWith(reason, Refusal(turn), StringComparison.Ordinal);
        Assert.Empty(turn.Events);
    }

    [Fact]
    public void A_change_needs_a_voter_that_can_be_elected_before_and_after_it()
    {
        static ChangeMembers Change(int highest) => new(
            1, new(
                [.. Voters(4).Members.Values.Select((m, i) => m with { Priority = i == highest ? 1 : 0 })],
                Voters(4).Voters));

        foreach (var highest in new[] { -1, 3 })
            Assert.Contains("above 0", Refusal(Settled().On(Change(highest), Now)), StringComparison.Ordinal);
        Assert.Empty(Settled().On(Change(highest: 2), Now).Answers);
    }

    private static string Refusal(Turn turn) =>
        Assert.IsType<CommandAnswer.Refused>(Assert.Single(turn.Answers).Outcome).Reason;

    [Fact]
    public void Entries_of_a_learner_do_not_count_for_a_commit()
    {
        var leader = Settled();
        Done(leader.On(ChangeTo(1, 5, "n1", "n2", "n3"), Now));

        // Together with the leader they are three of five members, but only one of three voters.
        foreach (var learner in new[] { new NodeId("n4"), new NodeId("n5") })
            Done(leader.Receive(learner, Holds(2, leader.Peers[learner].FirstRound), Now));
        Assert.Equal(1, leader.Replica.CommitIndex);
        Done(leader.Receive(Other, Holds(2), Now));
        Assert.Equal(2, leader.Replica.CommitIndex);
    }

    [Fact]
    public void A_learner_starts_no_election()
    {
        var ledger = new Ledger();
        var members = Voters(3).Members.Values.ToList();
        ledger.Apply(new NodeBootstrapped("c", Me, 1, ClusterConfiguration.Create(members, [Other, Third])));
        var follower = new Follower(new Replica(Me, new ConsensusSettings(), ledger, new Random(1), Start), Start);

        Assert.False(follower.On(ElectionTimeout.Instance, Start + Ms(9000)).ChangesRole);
        Assert.False(follower.Receive(Other, new TimeoutNow(0)).ChangesRole);
    }

    [Fact]
    public void A_new_member_is_a_learner_until_it_has_caught_up_and_each_step_waits_for_the_commit_before_it()
    {
        var leader = Settled();
        var newcomer = new NodeId("n4");
        var ledger = leader.Replica.Ledger;
        Done(leader.On(ChangeTo(1, 4, "n1", "n2", "n3", "n4"), Now));
        Assert.False(ledger.Configuration.IsVoter(newcomer));
        var round = leader.Peers[newcomer].FirstRound;

        Done(leader.Receive(Other, Holds(2), Now));
        Assert.False(ledger.Configuration.IsVoter(newcomer));
        Done(leader.Receive(newcomer, Holds(2, round), Now));
        Assert.True(ledger.Configuration.IsJoint);

        // Two of the three old voters are a majority. The four new voters need three.
        Done(leader.Receive(Other, Holds(3), Now));
        Assert.True(ledger.Configuration.IsJoint);
        Done(leader.Receive(newcomer, Holds(3, round), Now));
        Assert.False(ledger.Configuration.IsJoint);
        Assert.Equal(4, ledger.Configuration.Voters.Count);

        Done(leader.Receive(Other, Holds(4), Now));
        var last = leader.Receive(newcomer, Holds(4, round), Now);
        Assert.IsType<CommandAnswer.Committed>(Assert.Single(last.Answers, a => a.Ticket == 1).Outcome);
    }

    [Fact]
    public void The_leader_of_two_nodes_removes_itself_and_the_other_one_continues_alone()
    {
        var leader = Leader(term: 0, log: [], voters: 2);
        var now = Start + Ms(5100);
        Done(leader.Receive(Other, Holds(1), now));
        Role role = Done(
            leader.On(new ChangeMembers(1, new([Voters(2).Members[Other]], [Other])), now));

        // The joint configuration needs both majorities. The final configuration follows it and needs only the new
        // majority.
        for (var index = 2L; role is Leader && index < 10; index++)
            role = Done(role.Receive(Other, Holds(index), now));

        Assert.Equal([Other], role.Replica.Ledger.Configuration.Voters);
        Assert.IsType<Follower>(role);
    }

    [Fact]
    public void A_node_that_does_not_know_of_its_removal_causes_no_election()
    {
        var follower = Follower(term: 3, log: [1, 3]);
        follower.Receive(Other, Append(3, 2, 3));

        var asked = follower.Receive(new NodeId("n9"), new RequestVote(9, 50, 8));

        Assert.False(asked.Sent<VoteReply>(new NodeId("n9")).Granted);
        Assert.Equal(3, follower.Replica.Ledger.Term);
    }

    [Fact]
    public void A_snapshot_replaces_the_members_of_the_log_with_its_own()
    {
        var ledger = Given.Node(term: 2, log: [1, 1]).Ledger;
        ledger.Apply(new EntriesAppended(
            2, [new LogEntry { Index = 3, Term = 1, Kind = EntryKind.Configuration, Configuration = Voters(5) }]));
        Assert.Equal(5, ledger.Configuration.Voters.Count);

        var header = new SnapshotHeader(9, 2, 0, Voters(4), 0, 0);
        ledger.Apply(new LedgerSnapshot(ledger.Bootstrap!, 2, null, header, [], default));

        Assert.Equal(4, ledger.Configuration.Voters.Count);
    }

    [Fact]
    public void The_members_in_a_deleted_entry_are_no_longer_used()
    {
        var follower = Follower(term: 1, log: [1]);
        var entry = new LogEntry { Index = 2, Term = 1, Kind = EntryKind.Configuration, Configuration = Voters(5) };
        Done(follower.Receive(Other, Append(1, 1, 1, [entry])));
        Assert.Equal(5, follower.Replica.Ledger.Configuration.Voters.Count);

        Done(follower.Receive(Third, Append(2, 1, 1, Entries(2, 2))));

        Assert.Equal(3, follower.Replica.Ledger.Configuration.Voters.Count);
    }

    [Fact]
    public void A_member_with_another_disk_is_ignored_until_it_is_added_again()
    {
        var known = ClusterConfiguration.Of(Voters(3).Members.Values.Select(m => m with { Incarnation = 40 }));
        var follower = Follower(term: 1, log: [1]);
        Done(follower.Receive(Other, Append(
            1, 1, 1, [new LogEntry { Index = 2, Term = 1, Kind = EntryKind.Configuration, Configuration = known }])));
        var late = Start + TimeSpan.FromMinutes(1);

        var wiped = follower.On(new Received(Third, new RequestVote(2, 9, 1), Incarnation: 41), late);
        var rightful = follower.On(new Received(Third, new RequestVote(2, 9, 1), Incarnation: 40), late);

        Assert.Equal(Third, wiped.IncarnationMismatch);
        Assert.Empty(wiped.Promises);
        Assert.True(rightful.Sent<VoteReply>(Third).Granted);
    }
}
