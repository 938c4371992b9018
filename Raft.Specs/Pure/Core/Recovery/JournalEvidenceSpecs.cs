using Raft.Actors.Consensus;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Recovery;

/// <summary>A node whose last event had the number 10 decides whether it has found its own journal.</summary>
public sealed class JournalEvidenceSpecs
{
    private static readonly JournalStamp Own = new(Identity: 7, Generation: 1, Birth: "own");
    private static readonly JournalStamp Copy = Own with { Birth = "copy" };
    private static readonly JournalStamp Unclaimed = new(Identity: 0, Generation: 0, Birth: "new");

    [Fact]
    public void Its_own_file_is_only_damaged_if_it_ends_early()
    {
        Assert.False(Refuses(Own, highest: 9));
        Assert.False(Refuses(Own with { Generation = 2 }, highest: 9));     // another node has chosen this file
    }

    [Fact]
    public void A_copy_must_reach_the_last_event()
    {
        Assert.False(Refuses(Copy, highest: 10));
        Assert.True(Refuses(Copy, highest: 9));
    }

    [Fact]
    public void A_longer_journal_is_refused_if_it_is_another_one_or_an_outdated_copy()
    {
        Assert.True(Refuses(Own with { Identity = 8 }, highest: 20));
        Assert.True(Refuses(Own with { Generation = 0 }, highest: 20));
    }

    [Fact]
    public void A_file_from_a_rollback_must_reach_the_last_event()
    {
        Assert.False(Refuses(Unclaimed, highest: 10));
        Assert.True(Refuses(Unclaimed, highest: 9));
    }

    [Fact]
    public void Without_a_note_every_file_must_reach_the_last_event()
    {
        Assert.False(new JournalEvidence(Unclaimed, Highest: 10, Noted: null, LastEvent: 10).IsAnother);
        Assert.True(new JournalEvidence(Unclaimed, Highest: 9, Noted: null, LastEvent: 10).IsAnother);
    }

    [Fact]
    public void The_note_counts_before_a_mark_shows_any_entry()
    {
        Assert.True(new JournalEvidence(Unclaimed, Highest: 0, Own, LastEvent: 0).IsAnother);
        Assert.False(new JournalEvidence(Unclaimed, Highest: 0, Noted: null, LastEvent: 0).IsAnother);
    }

    [Theory]
    [InlineData(0, false, false)]
    [InlineData(0, true, false)]
    [InlineData(9, false, false)]
    [InlineData(9, true, true)]
    public void A_node_without_any_record_refuses_only_the_events_that_it_has_refused_before(
        long highest, bool wasRefused, bool isRefused)
    {
        var evidence = new JournalEvidence(Copy, highest, Noted: null, LastEvent: null) { WasRefused = wasRefused };

        Assert.Equal((isRefused, isRefused), (evidence.IsAnother, (evidence with { Noted = Own }).IsAnother));
        Assert.False((evidence with { Noted = Copy }).IsAnother);
    }

    [Fact]
    public void A_deleted_node_refuses_its_events_in_a_copy_from_before_the_deletion()
    {
        var older = Own with { Generation = 0 };

        Assert.True(new JournalEvidence(older, Highest: 9, Own, LastEvent: null).IsAnother);
        Assert.False(new JournalEvidence(Copy, Highest: 10, Own, LastEvent: null).IsAnother);
        Assert.False(new JournalEvidence(older, Highest: 0, Own, LastEvent: null).IsAnother);
    }

    [Theory]
    [InlineData("journal.db/events", false)]    // it is damaged, and a leader repairs it
    [InlineData("other.db/events", true)]
    [InlineData(null, true)]                    // the mark of an earlier version
    public void A_journal_inside_the_folder_may_lack_entries_only_if_the_mark_names_it(string? named, bool isRefused)
    {
        var ledger = new SimulatedCluster(1).Elect().Replica.Ledger;
        var whole = new HighWaterMark(
            ledger.Bootstrap!.Incarnation, ledger.Epoch ?? 0, Position: 10, ledger.Term, null, ledger.Log.LastTerm,
            ledger.Log.LastIndex);
        whole = whole with { JournalInside = named };
        var longer = whole with { LastLogIndex = whole.LastLogIndex + 1 };

        Assert.Equal(isRefused, MayBeElsewhere(longer, ledger, position: 9));
        Assert.Equal(isRefused, MayBeElsewhere(whole, new Ledger(), position: 0));
        Assert.False(MayBeElsewhere(whole, ledger, position: 9));       // its last event was no entry
        Assert.False(MayBeElsewhere(longer, ledger, position: 11));     // a leader has replaced its entries since
    }

    private static bool MayBeElsewhere(HighWaterMark mark, Ledger ledger, long position) =>
        JournalEvidence.MayBeElsewhere(mark, "journal.db/events", ledger, position);

    private static bool Refuses(JournalStamp found, long highest) =>
        new JournalEvidence(found, highest, Own, LastEvent: 10).IsAnother;
}
