using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Recovery;

/// <summary>A replica whose snapshot ends with entry 5 in term 3 finds events in a journal that it refuses.</summary>
public sealed class EventOriginSpecs
{
    private static readonly NodeBootstrapped Disk = new("c", new NodeId("n1"), 77, ClusterConfiguration.Empty);
    private static readonly NodeBootstrapped Former = Disk with { Incarnation = 76 };

    [Fact]
    public void Its_own_events_are_kept()
    {
        Assert.False(IsForeign([], [EntryAfter(5), EntryAfter(6)], expected: 2));
        Assert.False(IsForeign([Disk, EntryAfter(0)], [EntryAfter(5)], expected: 1));
        Assert.False(IsForeign([], [EntryAfter(5), new ReplicaDeleted(ClusterConfiguration.Empty)], expected: 2));
    }

    [Fact]
    public void The_events_of_the_empty_disk_before_a_restore_prove_nothing() =>
        Assert.False(IsForeign([Former, new TermStarted(1)], [EntryAfter(5)], expected: 1));

    [Fact]
    public void The_events_of_a_former_replica_are_foreign_although_they_happen_to_fit()
    {
        Assert.True(IsForeign([Former, EntryAfter(0)], [EntryAfter(5)], expected: 1));
        Assert.False(IsForeign([Former, EntryAfter(0)], [], expected: 0));      // there is nothing to give up
    }

    [Fact]
    public void Events_are_foreign_if_they_do_not_fit_or_follow_a_gap()
    {
        Assert.True(IsForeign([], [EntryAfter(2)], expected: 1));
        Assert.True(IsForeign([], [EntryAfter(9)], expected: 1));
        Assert.True(IsForeign([], [Former], expected: 1));
        Assert.True(IsForeign([], [EntryAfter(5)], expected: 2));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(9, true)]
    public void Without_a_snapshot_only_a_compacted_journal_is_foreign(long highest, bool isForeign)
    {
        var origin = new EventOrigin(null);
        origin.AddLater(Former);
        origin.AddLater(EntryAfter(0));

        Assert.Equal(isForeign, origin.IsForeign(highest));
    }

    private static EntriesAppended EntryAfter(long index) =>
        new(index, [new() { Index = index + 1, Term = 3, Kind = EntryKind.Command, ClockMs = 1 }]);

    private static bool IsForeign(List<RaftEvent> earlier, List<RaftEvent> later, long expected)
    {
        var header = new SnapshotHeader(5, 3, 0, ClusterConfiguration.Empty, 0, 0);
        var origin = new EventOrigin(new LedgerSnapshot(Disk, 3, null, header, [], default));
        earlier.ForEach(origin.AddEarlier);
        later.ForEach(origin.AddLater);
        return origin.IsForeign(expected);
    }
}
