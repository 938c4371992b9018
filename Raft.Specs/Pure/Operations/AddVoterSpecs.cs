using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Operations;

/// <summary>The leader reports a voter only on evidence, and says what else a change has done.</summary>
public sealed class AddVoterSpecs
{
    private readonly Site _site = new(1, new HashSet<Subject>());
    private readonly Server _follower;

    public AddVoterSpecs()
    {
        List<Server> three = [.. _site.Servers.Take(3)];
        three.ForEach(server => server.File = Site.FileOf(three));
        three.ForEach(server => server.Start());
        Pass();
        _follower = three.First(server => server != Leader);
    }

    private Server Leader => _site.Leader!;

    private Server Spare => _site.Servers[3];

    [Fact]
    public void A_voter_that_works_is_confirmed_without_an_entry()
    {
        var done = Assert.IsType<CommandAnswer.Committed>(Add(_follower.Member));

        Assert.Equal((0, MemberEvidence.Added), (done.Index, MemberEvidence.In(done)));
    }

    [Fact]
    public void A_voter_that_is_down_is_not_reported_as_added()
    {
        _follower.Stop();
        Pass();

        Assert.Contains("does not respond", Assert.IsType<CommandAnswer.NotCommitted>(Add(_follower.Member)).Reason);
    }

    [Fact]
    public void A_new_address_or_priority_is_reported_as_such_and_not_as_a_working_voter()
    {
        _follower.Stop();
        Pass();

        var changed = Assert.IsType<CommandAnswer.Committed>(Add(_follower.Member with { Priority = 0 }));
        var moved = Assert.IsType<CommandAnswer.Committed>(Add(_follower.Member with { Address = "elsewhere:1" }));

        Assert.Equal(MemberEvidence.Changed, MemberEvidence.In(changed));
        Assert.Equal(MemberEvidence.Moved, MemberEvidence.In(moved));
    }

    [Fact]
    public void A_new_member_of_another_history_is_refused_when_it_answers_and_stays_a_learner()
    {
        ClientAnswer? answer = null;
        Spare.File = Site.FileOf([Spare]);
        var leader = Leader;
        Spare.Start();
        Pass();
        Spare.Stop();

        leader.Node.Ask(
            new ClientCall(1, Reconfiguration.With(leader.Ledger.Configuration, Spare.Member, votes: true), 0),
            given => answer = given);
        Pass();
        Assert.Null(answer);
        Spare.Start();
        Pass();

        Assert.Contains("another history", Assert.IsType<CommandAnswer.Refused>(answer).Reason);
        Assert.True(leader.Ledger.Configuration is { Target: null, Voters.Count: 3, Members.Count: 4 });
        Assert.IsType<CommandAnswer.NotCommitted>(
            _site.Ask(leader, Reconfiguration.With(leader.Ledger.Configuration, Spare.Member, votes: false)));
    }

    private ClientAnswer? Add(Member member) =>
        _site.Ask(Leader, Reconfiguration.With(Leader.Ledger.Configuration, member, votes: true));

    private void Pass() => _site.Cluster.Run(Site.Ms(4000));
}
