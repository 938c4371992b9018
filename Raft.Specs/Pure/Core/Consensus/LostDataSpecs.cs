using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>How a leader counts members that lost their disk or a part of it.</summary>
public sealed class LostDataSpecs
{
    private static readonly NodeId Fourth = new("n4");
    private static readonly TimeSpan Now = Start + TimeSpan.FromSeconds(6);

    private readonly Leader _leader = Leader(term: 0, log: []);
    private long _ticket;

    public LostDataSpecs() => Holds(Other, 1);

    private Turn Answers(NodeId from, AppendReply reply, long disk = 0)
    {
        var turn = _leader.On(new Received(from, reply, disk), Now);
        Done(turn);
        return turn;
    }

    /// <summary>A follower acknowledges all entries up to an index, in the first round that counts.</summary>
    private Turn Holds(NodeId from, long match, long disk = 0) =>
        Answers(from, new AppendReply(1, true, match, 0, 0, _leader.Peers[from].FirstRound, 1), disk);

    private void Change(int members, params NodeId[] voters)
    {
        var before = _leader.Replica.Ledger.Configuration.Members;
        var wanted = Voters(members).Members.Values.Select(m => before.GetValueOrDefault(m.Node) ?? m);
        Done(_leader.On(new ChangeMembers(++_ticket, new([.. wanted], voters)), Now));
    }

    [Fact]
    public void A_removed_learner_loses_its_acknowledgements()
    {
        Change(4, Me, Other, Third);
        Holds(Other, 2);
        Holds(Fourth, 2, disk: 7);
        Assert.Equal((2, 7), (_leader.Peers[Fourth].Match, _leader.Peers[Fourth].Incarnation));

        Change(3, Me, Other, Third);
        Holds(Other, 3);
        Assert.DoesNotContain(Fourth, _leader.Peers.Keys);
        Change(4, Me, Other, Third, Fourth);

        Assert.Equal((0, 0), (_leader.Peers[Fourth].Match, _leader.Peers[Fourth].Incarnation));
    }

    [Fact]
    public void A_learner_with_another_disk_gets_all_entries_again()
    {
        Change(4, Me, Other, Third);
        Holds(Fourth, 2, disk: 7);

        var back = Answers(Fourth, new AppendReply(1, false, 2, 0, 1, _leader.Peers[Fourth].FirstRound, 9), disk: 8);

        Assert.Equal((0, 8), (_leader.Peers[Fourth].Match, _leader.Peers[Fourth].Incarnation));
        Assert.NotNull(back.Sent<AppendEntries>(Fourth));
        Holds(Fourth, 2, disk: 8);
        Assert.Equal(2, _leader.Peers[Fourth].Match);
    }

    [Fact]
    public void A_voter_with_another_disk_is_ignored_even_before_the_log_has_its_disk_id()
    {
        Holds(Third, 1, disk: 7);

        var back = Answers(Third, new AppendReply(1, true, 1, 0, 0, 1, 2), disk: 8);

        Assert.Equal(Third, back.IncarnationMismatch);
        Assert.Equal(7, _leader.Peers[Third].Incarnation);
    }

    [Fact]
    public void A_message_from_before_a_member_was_added_again_does_not_set_its_disk()
    {
        Change(4, Me, Other, Third);

        Answers(Fourth, new AppendReply(1, true, 1, 0, 0, _leader.Peers[Fourth].FirstRound - 1, 1), disk: 7);

        Assert.Equal(0, _leader.Peers[Fourth].Incarnation);
    }

    [Fact]
    public void A_follower_that_lost_acknowledged_entries_does_not_count_for_them_and_gets_them_again()
    {
        Holds(Third, 1);
        var beat = _leader.On(HeartbeatDue.Instance, Start + Ms(5200)).Sent<AppendEntries>(Third);

        var turn = Answers(Third, new AppendReply(1, false, beat.PrevLogIndex, 0, 1, beat.Round, beat.Request));

        Assert.Equal(0, _leader.Peers[Third].Match);
        Assert.Equal(1, Assert.Single(turn.Sent<AppendEntries>(Third).Entries).Index);
        Assert.Equal(
            "n3 lost entries: it acknowledged all up to 1 and does not have entry 1. "
            + "This leader sends them again. Check the disk of n3, unless you have reset it",
            Assert.Single(turn.Decisions).ToString());

        // answers from before the discovery of the loss do not count any more; later answers do
        Answers(Third, new AppendReply(1, true, 1, 0, 0, beat.Round, beat.Request));
        Assert.Equal(0, _leader.Peers[Third].Match);
        Holds(Third, 1);
        Assert.Equal(1, _leader.Peers[Third].Match);
    }

    [Fact]
    public void A_refusal_from_before_an_acknowledgement_is_no_sign_of_lost_entries()
    {
        var probe = _leader.Peers[Third].Request;
        Holds(Third, 1);

        var turn = Answers(Third, new AppendReply(1, false, 1, 0, 1, 1, probe));

        Assert.Equal(1, _leader.Peers[Third].Match);
        Assert.Empty(turn.Decisions);
    }
}
