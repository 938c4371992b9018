using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>A membership change during another one, and its effect on voters that stay.</summary>
public sealed class ReconfigurationSpecs
{
    private static readonly NodeId Fourth = new("n4");
    private static readonly NodeId Fifth = new("n5");
    private static readonly TimeSpan Now = Start + Ms(5500);

    private readonly Leader _leader = Leader(term: 0, log: []);
    private long _ticket;

    public ReconfigurationSpecs() => Commit();

    private Ledger Ledger => _leader.Replica.Ledger;

    private ClusterConfiguration Members => Ledger.Configuration;

    /// <summary>The second node acknowledges all entries. Together with the leader it is a majority of three.</summary>
    private Turn Commit(NodeId? from = null)
    {
        var round = _leader.Peers[from ?? Other].FirstRound;
        var turn = _leader.Receive(from ?? Other, new AppendReply(1, true, Ledger.Log.LastIndex, 0, 0, round, 1), Now);
        Done(turn);
        return turn;
    }

    private Turn Change(int members, NodeId[] voters, long expected = 0, NodeId? only = null)
    {
        var turn = _leader.On(
            new ChangeMembers(++_ticket, new([.. Voters(members).Members.Values], voters)
            {
                ExpectedConfigurationIndex = expected,
                ChangedNode = only,
            }),
            Now);
        Done(turn);
        return turn;
    }

    private static CommandAnswer Only(Turn turn) => Assert.IsType<CommandAnswer>(
        Assert.Single(turn.Answers).Outcome, exactMatch: false);

    [Fact]
    public void A_change_that_expects_earlier_members_is_refused_with_the_index_of_the_current_ones()
    {
        Change(4, [Me, Other, Third], expected: Ledger.ConfigurationIndex);
        var seen = Ledger.ConfigurationIndex;
        Commit();
        Change(5, [Me, Other, Third], seen);
        Commit();

        var late = Change(4, [Me, Other, Third], seen);

        Assert.Equal(new CommandAnswer.MembersChanged(Ledger.ConfigurationIndex), Only(late));
        Assert.Empty(late.Events);
        Assert.Equal(5, Members.Members.Count);
    }

    [Fact]
    public void A_change_is_accepted_after_an_entry_with_only_new_disk_ids()
    {
        Change(4, [Me, Other, Third]);
        var seen = Ledger.ConfigurationIndex;
        Commit();
        Done(_leader.On(HeartbeatDue.Instance, Start + Ms(6000)));
        Commit();
        Assert.True(Ledger.ConfigurationIndex > seen);

        Assert.Empty(Change(3, [Me, Other, Third], seen).Answers);
    }

    [Fact]
    public void A_change_that_waits_for_a_learner_is_replaced_by_the_next_change()
    {
        Change(4, [Me, Other, Third, Fourth]);
        Commit();
        Assert.Contains(Fourth, Members.Target!);

        var present = Change(3, [Me, Other, Third]);

        Assert.IsType<CommandAnswer.NotCommitted>(Only(present));
        Assert.Equal((3, null), (Members.Members.Count, Members.Target));
        Assert.IsType<CommandAnswer.Committed>(Only(Commit()));
    }

    [Fact]
    public void A_learner_that_does_not_answer_delays_no_other_change()
    {
        Change(4, [Me, Other, Third, Fourth], only: Fourth);
        Commit();

        Assert.Empty(Change(5, [Me, Other, Third, Fourth, Fifth], only: Fifth).Answers);
        Commit();
        Commit(Fifth);
        Assert.True(Members.IsJoint);
        Commit();
        Commit(Fifth);
        Assert.Equal([Me, Other, Third, Fifth], Members.Voters);
        Commit();

        Assert.IsType<CommandAnswer.Committed>(Only(Commit(Fifth)));
        Assert.Contains(Fourth, Members.Target!);
    }

    [Fact]
    public void A_request_for_several_voters_waits_for_the_last_of_them()
    {
        Change(5, [Me, Other, Third, Fourth, Fifth]);
        Commit();
        Commit(Fifth);
        Commit();
        Commit(Fifth);
        Commit();

        Assert.Empty(Commit(Fifth).Answers);
        Assert.Equal([Me, Other, Third, Fifth], Members.Voters);
    }

    [Fact]
    public void A_learner_is_removed_while_another_one_does_not_answer()
    {
        Change(5, [Me, Other, Third, Fifth]);
        Commit();

        Done(_leader.On(new ChangeMembers(++_ticket, Reconfiguration.Without(Members, Fourth)!), Now));

        Assert.IsType<CommandAnswer.Committed>(Only(Commit()));
        Assert.False(Members.IsMember(Fourth));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_voter_is_removed_while_a_future_voter_has_not_started_unless_that_one_replaces_it(bool isAlone)
    {
        Change(4, [Me, Other, Third, Fourth], only: Fourth);
        Commit();
        var order = Reconfiguration.Without(Members, Third)!;

        Done(_leader.On(new ChangeMembers(++_ticket, isAlone ? order : order with { ChangedNode = null }), Now));
        var answers = Enumerable.Range(0, 3).SelectMany(_ => Commit().Answers).ToList();

        Assert.Equal(!isAlone, Members.IsMember(Third));
        Assert.Equal(isAlone ? 1 : 0, answers.Count(answer => answer.Outcome is CommandAnswer.Committed));
        Assert.Equal([Me, Other, Fourth], Members.Target!);
    }

    [Fact]
    public void A_leader_that_is_removed_steps_down_although_a_future_voter_has_not_started()
    {
        Change(4, [Me, Other, Third, Fourth], only: Fourth);
        Commit();
        Commit(Third);
        Done(_leader.On(new ChangeMembers(++_ticket, Reconfiguration.Without(Members, Me)!), Now));
        Commit();
        Commit(Third);
        Commit();
        Commit(Third);
        Commit();
        var turn = Commit(Third);

        Assert.IsType<Follower>(turn.Role);
        Assert.False(Members.IsMember(Me));
    }

    [Fact]
    public void A_voter_becomes_a_learner_in_one_joint_step()
    {
        Change(3, [Me, Other]);
        Commit();
        Assert.Equal((true, 3), (Members.IsJoint, Members.Members.Count));
        Commit();
        Assert.Equal([Me, Other], Members.Voters);
        Assert.True(Members.IsMember(Third));

        Assert.IsType<CommandAnswer.Committed>(Only(Commit()));

        Assert.Null(Members.Demoted);
        Assert.Contains(Third, _leader.Peers.Keys);
    }

    [Fact]
    public void A_leader_that_becomes_a_learner_steps_down()
    {
        Commit(Third);
        Change(3, [Other, Third]);
        Commit();
        Commit(Third);
        Commit();
        Commit(Third);
        Commit();
        var turn = Commit(Third);

        Assert.IsType<Follower>(turn.Role);
        Assert.True(Members.IsMember(Me));
    }
}
