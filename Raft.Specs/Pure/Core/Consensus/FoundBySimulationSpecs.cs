using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Faults that the simulation found first, each as a spec of one node.</summary>
public class FoundBySimulationSpecs
{
    [Fact]
    public void A_node_that_refuses_a_vote_does_not_reset_its_election_timer()
    {
        var follower = Follower(term: 2, log: [1, 2]);
        var patience = follower.Wake.At;

        var after = Done(follower.Receive(Other, new RequestVote(3, 1, 1), Start + Ms(400)));

        Assert.Equal(3, after.Replica.Ledger.Term);
        Assert.Equal(patience, after.Wake.At);
    }

    [Fact]
    public void A_vote_during_the_write_of_an_image_is_kept()
    {
        var ledger = new Ledger();
        ledger.Apply(new NodeBootstrapped("c", Me, 1, Voters(3)));
        ledger.Apply(new TermStarted(4));
        var header = new SnapshotHeader(9, 3, 0, Voters(3), 0, 0);

        ledger.Apply(new VoteCast(4, Other));
        ledger.Install(header, []);

        Assert.Equal(Other, ledger.VotedFor);
    }

    [Fact]
    public void An_answer_to_a_read_from_before_the_restart_is_ignored()
    {
        var before = NumberOfFirstRead(random: 1);
        var after = NumberOfFirstRead(random: 2);

        Assert.NotEqual(before, after);
    }

    [Fact]
    public void A_node_that_returns_follows_a_leader_that_was_added_again_with_another_disk()
    {
        var follower = Follower(term: 1, log: []);
        var known = ClusterConfiguration.Of(Voters(3).Members.Values.Select(m => m with { Incarnation = 7 }));
        var entry = new LogEntry { Index = 1, Term = 1, Kind = EntryKind.Configuration, Configuration = known };
        Done(follower.On(new Received(Other, Append(1, 0, 0, [entry]), 7), Start));

        var vote = follower.On(new Received(Other, new RequestVote(2, 9, 9), 8), Start + Ms(600));
        var append = follower.On(new Received(Other, Append(2, 1, 1), 8), Start + Ms(600));

        Assert.Equal(Other, vote.IncarnationMismatch);
        Assert.Null(append.IncarnationMismatch);
        Assert.True(append.Sent<AppendReply>(Other).Success);
    }

    [Fact]
    public void A_vote_for_the_earlier_disk_of_a_candidate_does_not_count_for_its_current_one()
    {
        var (candidate, _) = Candidate(term: 3, log: [], preVote: false);

        var stale = Done(candidate.Receive(Other, new VoteReply(4, 4, true, AskedBy: 99)));
        var meant = Done(candidate.Receive(Other, new VoteReply(4, 4, true, AskedBy: 1)));

        Assert.IsType<Candidate>(stale);
        Assert.IsType<Leader>(meant);
    }

    [Fact]
    public void A_vote_has_the_disk_id_of_its_request()
    {
        var turn = Follower(term: 1, log: []).On(new Received(Other, new RequestVote(2, 0, 0), 77), Start);

        Assert.Equal(77, turn.Sent<VoteReply>(Other).AskedBy);
    }

    [Fact]
    public void Acknowledgements_from_before_a_member_was_removed_do_not_count_after_it_is_added_again()
    {
        var leader = Leader(term: 1, log: [1]);
        Done(leader.Receive(Other, new AppendReply(2, true, 2, 0, 0, 1, 1)));
        var fourth = new NodeId("n4");
        var voters = leader.Replica.Ledger.Configuration.Voters;
        Member[] members = [.. leader.Replica.Ledger.Configuration.Members.Values, new(fourth, "host4:1")];
        Done(leader.On(new ChangeMembers(5, new(members, voters.Add(fourth))), Start));

        Done(leader.Receive(fourth, new AppendReply(2, true, 2, 0, 0, 1, 9)));
        var before = leader.Peers[fourth].Match;
        Done(leader.Receive(fourth, new AppendReply(2, true, 2, 0, 0, leader.Peers[fourth].FirstRound, 1)));

        Assert.Equal(0, before);
        Assert.Equal(2, leader.Peers[fourth].Match);
    }

    private static long NumberOfFirstRead(int random)
    {
        var ledger = Given.Node(term: 1, log: []).Ledger;
        var replica = new Replica(Me, new ConsensusSettings(), ledger, new Random(random), Start);
        var follower = new Follower(replica, Start);
        Done(follower.Receive(Other, Append(1, 0, 0), Start));
        return follower.On(new Read(1, ReadConsistency.Linearizable), Start).Sent<ReadIndexRequest>(Other).Read;
    }
}
