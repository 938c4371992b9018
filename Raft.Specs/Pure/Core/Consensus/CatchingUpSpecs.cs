using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>
/// When a learner becomes a voter (§4.2.1 of the thesis). The rule uses time, so it does not depend on the load.
/// </summary>
public sealed class CatchingUpSpecs
{
    private static readonly NodeId Learner = new("n4");

    private readonly Leader _leader = Leader(term: 0, log: []);
    private TimeSpan _now = Start + Ms(5000);

    public CatchingUpSpecs()
    {
        Receive(Other);
        Done(_leader.On(new ChangeMembers(1, new([.. Voters(4).Members.Values], Voters(4).Voters)), _now));
        Receive(Other);
    }

    private Ledger Ledger => _leader.Replica.Ledger;

    private bool Votes => Ledger.Configuration.IsVoter(Learner);

    private void Receive(NodeId from, long? match = null)
    {
        var reply = new AppendReply(
            1, true, match ?? Ledger.Log.LastIndex, 0, 0, _leader.Peers[from].FirstRound, 1);
        Done(_leader.Receive(from, reply, _now));
    }

    /// <summary>Clients write entries. The voters get them at once.</summary>
    private void Write(int entries)
    {
        for (var i = 0; i < entries; i++)
            _leader.On(new Propose(9, EntryKind.Command, new byte[1]), _now);
        Done(_leader.On(Flush.Instance, _now));
        Receive(Other);
    }

    [Fact]
    public void A_learner_that_lacks_only_recent_entries_has_caught_up()
    {
        var acknowledged = Ledger.Log.LastIndex;
        for (var i = 0; i < 4; i++, _now += Ms(100))
            Write(500);

        Receive(Learner, acknowledged);

        Assert.True(Votes);
    }

    [Fact]
    public void A_learner_that_lacks_an_entry_for_a_whole_election_timeout_has_not_caught_up()
    {
        var acknowledged = Ledger.Log.LastIndex;
        Write(1);
        _now += Ms(500);

        Receive(Learner, acknowledged);
        Assert.False(Votes);
        Receive(Learner);

        Assert.True(Votes);
    }

    [Fact]
    public void A_learner_that_stopped_answering_has_not_caught_up()
    {
        var (last, voters) = (Ledger.Log.LastIndex, Voters(3));
        _leader.Peers[Learner].AnsweredAt = _now - Ms(500);
        _leader.Peers[Learner].Matches(last);

        Receive(Other);

        Assert.Equal(voters.Voters, Ledger.Configuration.Voters);
    }
}
