using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>A node stops before a wrong state can cost data.</summary>
public sealed class InvariantSpecs
{
    private static SnapshotHeader SnapshotOf(long index) => new(index, 1, 0, Voters(3), 0, 0);

    [Fact]
    public void A_snapshot_does_not_replace_committed_entries_that_it_lacks()
    {
        var ledger = Node(term: 1, log: [1, 1, 1]).Ledger;
        ledger.Apply(new EntriesAppended(3, Entries(4, 1)) { Committed = 3 });

        Assert.Throws<InvariantViolation>(() => ledger.Install(SnapshotOf(2), []));
        Assert.Equal(4, ledger.Log.LastIndex);

        ledger.Install(SnapshotOf(2), ledger.TailAfter(2));
        ledger.Install(SnapshotOf(3), []);
    }

    [Fact]
    public void Entries_that_no_snapshot_has_stay_in_the_log()
    {
        var follower = Follower(term: 1, log: [1, 1, 1]);

        Assert.Throws<InvariantViolation>(() => follower.On(new SnapshotSaved(SnapshotOf(2), RetainFrom: 3), Start));
        Assert.Equal(0, follower.Replica.Ledger.Log.BaseIndex);
    }

    [Fact]
    public void A_leader_does_not_search_below_the_entries_that_a_follower_has()
    {
        var progress = new Progress(next: 8);
        progress.Matches(7);

        Assert.Throws<InvariantViolation>(() => progress.Probe(7));
    }
}
