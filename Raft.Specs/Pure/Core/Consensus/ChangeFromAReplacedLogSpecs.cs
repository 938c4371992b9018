using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>
/// Two administrators change the members while the leader fails. The second one has read them on a node with entries
/// that the next leader replaces. Its request must not undo the first one's change.
/// </summary>
public sealed class ChangeFromAReplacedLogSpecs
{
    private static readonly TimeSpan Now = Start + TimeSpan.FromSeconds(6);

    [Fact]
    public void A_request_with_an_index_that_the_leaders_log_does_not_have_is_refused()
    {
        var leader = Leader(term: 1, log: [1]);
        Answers(leader, 2);
        var seen = leader.Replica.Ledger.Configuration;         // by the second administrator, at the old leader
        const long lastIndexThere = 9;

        var (fourth, fifth) = (new Member(new NodeId("n4"), "host4:1"), new Member(new NodeId("n5"), "host5:1"));
        Order(leader, 1, Reconfiguration.With(seen, fourth, votes: false), expected: 2);
        Answers(leader, 3);
        Assert.True(leader.Replica.Ledger.Configuration.IsMember(fourth.Node));

        var answers = Order(leader, 2, Reconfiguration.With(seen, fifth, votes: false), lastIndexThere).Answers;

        Assert.True(
            leader.Replica.Ledger.Configuration.IsMember(fourth.Node), "the second request removed n4 without a word");
        Assert.IsType<CommandAnswer.MembersChanged>(Assert.Single(answers).Outcome);
    }

    /// <summary>The next leader has an entry at the same index, and it is another one.</summary>
    [Fact]
    public void A_request_from_other_members_is_refused_although_the_leaders_log_has_the_index()
    {
        var leader = Leader(term: 1, log: [1]);
        Answers(leader, 2);
        var seen = leader.Replica.Ledger.Configuration;
        var (fourth, fifth) = (new Member(new NodeId("n4"), "host4:1"), new Member(new NodeId("n5"), "host5:1"));
        Order(leader, 1, Reconfiguration.With(seen, fourth, votes: false), expected: 2);
        Answers(leader, 3);

        var order = Reconfiguration.With(seen, fifth, votes: false);
        var turn = leader.On(
            new ChangeMembers(2, order with { ExpectedConfigurationIndex = 3, ExpectedConfiguration = seen }),
            Now);

        Assert.IsType<CommandAnswer.MembersChanged>(Assert.Single(turn.Answers).Outcome);
    }

    private static void Answers(Leader leader, long match) =>
        Done(leader.Receive(Other, new AppendReply(2, true, match, 0, 0, 1, match), Now));

    private static Turn Order(Leader leader, long ticket, ChangeMembership order, long expected)
    {
        var turn = leader.On(
            new ChangeMembers(ticket, order with { ExpectedConfigurationIndex = expected }), Now);
        Done(turn);
        return turn;
    }
}
