using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus.Reads;

/// <summary>A follower asks once for all its waiting reads, and its request can replace the leader's round.</summary>
public sealed class FollowerReadSpecs
{
    private const long Disk = 77;

    private static readonly TimeSpan Now = Start + Ms(5001);

    [Fact]
    public void Reads_that_arrive_during_a_request_share_the_next_one_and_never_get_the_earlier_index()
    {
        var (follower, first) = Asking();
        Assert.Empty(follower.On(Ask(2), Now).Requests);
        Assert.Empty(follower.On(Ask(3), Now).Requests);

        var answered = follower.Receive(Other, new ReadIndexReply(1, first.Read, 1), Now);
        var second = answered.Sent<ReadIndexRequest>(Other);

        Assert.Equal([new ReadGrant(1, 1)], answered.Reads);
        Assert.Empty(follower.Receive(Other, new ReadIndexReply(1, first.Read, 1), Now).Reads);
        var last = follower.Receive(Other, new ReadIndexReply(1, second.Read, 2), Now);
        Assert.Equal([new ReadGrant(2, 2), new ReadGrant(3, 2)], last.Reads);
        Assert.Empty(last.Requests);
    }

    [Fact]
    public void A_distant_leader_or_a_lost_request_delays_the_next_one_by_two_milliseconds()
    {
        var (follower, _) = Asking();
        follower.On(Ask(2), Now + Ms(1));
        Assert.Equal((Flush.Instance, Now + Ms(2)), follower.Wake);

        var second = follower.On(Flush.Instance, Now + Ms(2)).Sent<ReadIndexRequest>(Other);

        Assert.Equal(ElectionTimeout.Instance, follower.Wake.Signal);
        Assert.Equal(
            [new ReadGrant(1, 2), new ReadGrant(2, 2)],
            follower.Receive(Other, new ReadIndexReply(1, second.Read, 2), Now + Ms(60)).Reads);
    }

    [Fact]
    public void An_answer_to_a_request_that_this_process_has_not_sent_confirms_nothing()
    {
        var (follower, first) = Asking();

        Assert.Empty(follower.Receive(Other, new ReadIndexReply(1, first.Read + 1000, 1), Now).Reads);
        Assert.Empty(follower.Receive(Other, new ReadIndexReply(1, first.Read - 1000, 1), Now).Reads);
    }

    [Fact]
    public void A_refusal_ends_only_the_reads_of_its_request()
    {
        var (follower, first) = Asking();
        follower.On(Ask(2), Now);

        var refused = follower.Receive(Other, new ReadIndexReply(1, first.Read, 0), Now);

        Assert.Equal(1, Assert.Single(refused.Answers).Ticket);
        Assert.Equal(first.Read + 1, refused.Sent<ReadIndexRequest>(Other).Read);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_of_three_voters_gets_the_read_index_and_the_commit_index_without_a_round(bool isWriting)
    {
        var (leader, request) = (Established(voters: 3), new Received(Other, new ReadIndexRequest(1, 9), Disk));
        leader.On(new Propose(1, EntryKind.Command, new byte[1]), Now);
        Done(leader.On(Flush.Instance, Now + Ms(10)));
        var last = leader.Replica.Ledger.Log.LastIndex;
        Done(leader.On(new Received(Other, new AppendReply(1, true, last, 0, 0, 1, 2), Disk), Now));

        var turn = isWriting ? leader.DuringWrite(request, Now) : leader.On(request, Now);

        Assert.Equal(last, turn.Sent<AppendEntries>(Other).LeaderCommit);
        Assert.Equal(new ReadIndexReply(1, 9, last), turn.Sent<ReadIndexReply>(Other));
        Assert.DoesNotContain(turn.Requests, message => message.To == Third);
    }

    [Theory]
    [InlineData(4, Disk)]
    [InlineData(5, Disk)]
    [InlineData(3, Disk + 1)]                   // a new disk has forgotten its terms
    [InlineData(3, 0)]                          // a version that does not tell its disk
    public void Any_other_request_waits_for_a_round(int voters, long disk) =>
        AssertWaits(Established(voters).On(new Received(Other, new ReadIndexRequest(1, 9), disk), Now));

    [Fact]
    public void So_does_one_to_a_leader_whose_commit_index_may_be_too_low()
    {
        var leader = Leader(term: 1, log: [1, 1]);
        Done(leader.On(new Received(Other, new AppendReply(2, true, 2, 0, 0, 1, 1), Disk), Now));

        AssertWaits(leader.On(new Received(Other, new ReadIndexRequest(2, 9), Disk), Now));
    }

    [Fact]
    public void So_does_one_from_a_learner()
    {
        var learner = new NodeId("n4");
        var group = ClusterConfiguration.Create(Voters(4).Members.Values, Voters(3).Voters, []);
        var leader = Elect(Node(Me, group, term: 0, log: []));
        Acknowledge(leader, Other, learner);

        AssertWaits(leader.On(new Received(learner, new ReadIndexRequest(1, 9), Disk), Now));
    }

    private static Read Ask(long ticket) => new(ticket, ReadConsistency.Linearizable);

    private static void AssertWaits(Turn turn) =>
        Assert.DoesNotContain(turn.Promises, sent => sent.Message is ReadIndexReply);

    private static (Follower Follower, ReadIndexRequest Request) Asking()
    {
        var follower = Follower(term: 1, log: [1, 1]);
        Done(follower.Receive(Other, Append(1, 2, 1, commit: 2)));
        return (follower, follower.On(Ask(1), Now).Sent<ReadIndexRequest>(Other));
    }

    private static Leader Established(int voters)
    {
        var elected = Turn(Node(term: 1, log: [], voters), Now);
        Actors.Consensus.Leader.Elected(elected.Role.Replica, elected);
        var leader = (Leader)Done(elected);
        Acknowledge(leader, voters == 3 ? [Other] : [Other, Third]);
        return leader;
    }

    private static void Acknowledge(Leader leader, params NodeId[] followers)
    {
        foreach (var follower in followers)
            Done(leader.On(new Received(follower, new AppendReply(1, true, 1, 0, 0, 1, 1), Disk), Now));
        Assert.True(leader.IsEstablished);
    }
}
