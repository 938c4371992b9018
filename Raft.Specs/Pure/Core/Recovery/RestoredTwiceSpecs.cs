using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Recovery;

/// <summary>
/// A cluster was restored from a backup, and later again from the same backup. One node was down the second time, and
/// returns with the data of the first time.
/// </summary>
public sealed class RestoredTwiceSpecs
{
    private static readonly Member[] Members = [.. Voters(3).Members.Values];

    private static readonly LedgerSnapshot Backup = new(
        new NodeBootstrapped("c", Me, 5, Voters(3)), 7, Me, new SnapshotHeader(10, 7, 0, Voters(3), 0, 0), [], default);

    private static readonly DateTimeOffset Tuesday = new(2026, 12, 22, 9, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Restores_with_other_members_have_other_epochs()
    {
        static long EpochOf(Member[] members) =>
            RestoredRecord.Of(Backup, Disk(Me), new(members), Tuesday).Snapshot.Configuration.Epoch;

        Assert.NotEqual(EpochOf(Members), EpochOf(Members[..1]));
        Assert.Equal(EpochOf(Members), EpochOf([Members[2], Members[0], Members[1]]));
    }

    [Fact]
    public void A_restore_with_a_least_position_does_not_follow_one_without_it()
    {
        var demanding = RestoredRecord.Of(Backup, Disk(Me), new(Members), Tuesday, numbering: new(Least: 77));

        Assert.True(Restored(Third, Tuesday).IsOtherEpoch(demanding.Snapshot.Configuration.Epoch));
    }

    [Fact]
    public void Sessions_and_fencing_tokens_of_the_first_restore_do_not_return()
    {
        var (backups, last, time) = (new List<LedgerSnapshot> { Backup }, 0L, Tuesday);
        var random = new Random(1);

        for (var restores = 0; restores < 100; restores++)
        {
            time += random.GetItems([TimeSpan.FromSeconds(1), TimeSpan.FromHours(20), TimeSpan.FromDays(40)], 1)[0];
            var (first, next) = RunAlone(backups[random.Next(backups.Count)], time);
            Assert.InRange(first, last + 1, 1L << 53);
            last = next.Snapshot.Configuration.PositionAt(next.Snapshot.Index);
            backups.Add(next);
        }
    }

    [Fact]
    public void After_a_clock_that_went_back_positions_still_follow_those_of_the_backup()
    {
        var (first, backup) = RunAlone(Backup, Tuesday);

        Assert.True(RunAlone(backup, Tuesday.AddDays(-3)).First > first + 1_000_000);
    }

    /// <summary>Without a common time both restores have the same epoch, and the terms tell the logs apart.</summary>
    [Fact]
    public void Without_a_common_time_a_node_of_the_first_restore_still_applies_nothing_wrong()
    {
        var (first, second) = (Restored(Third, Tuesday), Restored(Me, Tuesday.AddSeconds(20)));

        var turn = Follower(first).On(HeartbeatOf(second), Start);

        Assert.Empty(turn.Committed);
        Assert.False(Assert.IsType<AppendReply>(Assert.Single(turn.Promises).Message).Success);

        // The same node after a snapshot: it has nothing that it could compare or replace.
        first.CompactTo(first.Log.LastIndex);
        Assert.Throws<InvariantViolation>(() => Follower(first).On(HeartbeatOf(second), Start));
    }

    private static NodeBootstrapped Disk(NodeId self) =>
        new("c", self, Random.Shared.NextInt64(1, long.MaxValue), ClusterConfiguration.Empty);

    /// <summary>Restores a group of one, and returns its backup after a million entries.</summary>
    private static (long First, LedgerSnapshot Backup) RunAlone(LedgerSnapshot backup, DateTimeOffset time)
    {
        var ledger = new Ledger();
        ledger.Apply(RestoredRecord.Of(backup, Disk(Me), new(Members[..1]), time));
        new Follower(new Replica(Me, new(), ledger, new Random(1), TimeSpan.Zero), Start)
            .On(CampaignNow.Instance, Start);
        var (index, members) = (backup.Snapshot.Index, ledger.Configuration);
        var later = backup with
        {
            Snapshot = backup.Snapshot with { Index = index + 1_000_000, Configuration = members },
        };
        return (members.PositionAt(index + 1), later);
    }

    private static Follower Follower(Ledger ledger) => new(
        new Replica(Third, new ConsensusSettings(), ledger, new Random(1), Start - TimeSpan.FromMinutes(1)), Start);

    private static Received HeartbeatOf(Ledger leader)
    {
        var (term, last) = (leader.Term, leader.Log.LastIndex);
        return new Received(Me, new AppendEntries(term, last, term, [], last, 1, 1), leader.Bootstrap!.Incarnation)
        {
            Epoch = leader.Epoch,
        };
    }

    private static Ledger Restored(NodeId self, DateTimeOffset time)
    {
        var ledger = new Ledger();
        ledger.Apply(RestoredRecord.Of(Backup, Disk(self), new(Members), time));
        ledger.Apply(new TermStarted(ledger.Term + 1));
        var index = ledger.Log.LastIndex + 1;
        ledger.Apply(new EntriesAppended(index - 1, [Entry(index, ledger.Term)]));
        return ledger;
    }
}
