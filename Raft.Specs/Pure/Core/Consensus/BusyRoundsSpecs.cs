using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>A leader with many reads sends fewer and narrower rounds, and a failed follower delays them once.</summary>
public sealed class BusyRoundsSpecs
{
    private Leader _leader = null!;
    private TimeSpan _now;
    private long _tickets;

    public BusyRoundsSpecs() => Lead(roundTripMs: 0);

    [Theory]
    [InlineData(7, "n2 n3")]
    [InlineData(8, "n3")]
    public void A_round_for_many_reads_goes_only_to_the_follower_that_was_first(int reads, string receivers)
    {
        var round = RoundFor(reads, first: Third);

        Assert.Equal(receivers, Receivers(round));
        Assert.Empty(round.Reads);
        Assert.Equal(reads, Echo(Third, NumberOf(round)).Reads.Count);
    }

    [Fact]
    public void If_that_follower_is_late_all_get_a_round_and_the_other_one_takes_its_place()
    {
        RoundFor(8, first: Third);

        Assert.Equal((Flush.Instance, _now + Ms(10)), _leader.Wake);
        var again = _leader.On(Flush.Instance, _now += Ms(10));

        Assert.Equal("n2 n3", Receivers(again));
        Read(8);
        Assert.Equal(8, Echo(Other, NumberOf(again)).Reads.Count);
        Assert.Equal("n2", Receivers(_leader.On(Flush.Instance, _now += Ms(5))));
    }

    [Fact]
    public void A_follower_that_lacks_the_commit_index_gets_the_round_too()
    {
        _leader.On(new Propose(99, EntryKind.Command, new byte[] { 1 }), _now);
        Done(_leader.On(Flush.Instance, _now));
        var first = NumberOf(Read(1));
        Read(8);

        var committed = _leader.Receive(Third, new AppendReply(1, true, 2, 0, 0, first, 99), _now);

        Assert.Single(committed.Committed);
        Assert.Equal("n2 n3", Receivers(_leader.On(Flush.Instance, _now += Ms(5))));
    }

    [Theory]
    [InlineData(7, 1, 0)]
    [InlineData(8, 9, 1)]
    [InlineData(8, 10, 0)]
    public void After_many_reads_the_next_round_waits_a_millisecond_for_as_many(int answered, int waiting, int ms)
    {
        var busy = new BusyRounds(new Rounds(Me, Start));

        busy.Answered(answered, waiting: 2, Start);

        Assert.Equal(ms == 0 ? TimeSpan.Zero : Start + Ms(ms), busy.BeginAt(waiting));
    }

    [Fact]
    public void The_leader_waits_for_that_millisecond()
    {
        var round = RoundFor(8, first: Third);
        Read(8);

        Echo(Third, NumberOf(round));

        Assert.Equal((Flush.Instance, _now + Ms(1)), _leader.Wake);
    }

    /// <summary>Its patience would end before the first response.</summary>
    [Fact]
    public void A_distant_leader_asks_all_followers()
    {
        Lead(roundTripMs: 20);
        var before = NumberOf(Read(1));
        Read(8);
        _now += Ms(20);

        Assert.Equal("n2 n3", Receivers(Echo(Third, before)));
    }

    private static string Receivers(Turn turn) => string.Join(' ', turn.Requests.Select(request => request.To));

    private static long NumberOf(Turn turn) => ((AppendEntries)turn.Requests[0].Message).Round;

    private void Lead(int roundTripMs)
    {
        (_leader, _now) = (Leader(term: 0, log: []), Start + Ms(5000 + roundTripMs));
        Echo(Other, 1);
        Echo(Third, 1);
        _leader.On(CommitIndexDue.Instance, _now += Ms(10));
    }

    private Turn RoundFor(int reads, NodeId first)
    {
        var before = NumberOf(Read(1));
        Read(reads);
        Echo(first, before);
        return _leader.On(Flush.Instance, _now += Ms(5));
    }

    private Turn Read(int count) =>
        Enumerable.Range(0, count).Select(_ => _leader.On(new Read(++_tickets, ReadConsistency.Linearizable), _now))
            .ToList()[0];

    private Turn Echo(NodeId from, long round) =>
        _leader.Receive(from, new AppendReply(1, true, 1, 0, 0, round, 1), _now);
}
