using Raft.Actors.Consensus;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The feature level of the library stays with the data.</summary>
public sealed class LibraryLevelSpecs
{
    private static readonly Member Me = new(new NodeId("n1"), "h:1");
    private static readonly FeatureLevel Raised = new(0, FeatureLevel.KnownLibrary);

    [Fact]
    public void A_restore_of_a_backup_keeps_it()
    {
        var backup = (LedgerSnapshot)RaftCodec.Decode("LS", RaftCodec.Encode(SnapshotAt(Raised)));

        var restored = RestoredRecord.Of(backup, new("c", Me.Node, 2, ClusterConfiguration.Empty),
            new([Me]), default);

        Assert.Equal(Raised, restored.Snapshot.Configuration.Levels);
    }

    [Fact]
    public void A_restore_is_on_hold_without_raising_it_so_the_last_release_can_open_the_data()
    {
        var last = new FeatureLevel(0, FeatureLevel.OldestLibrary);

        var restored = RestoredRecord.Of(
            SnapshotAt(last), new("c", Me.Node, 2, ClusterConfiguration.Empty), new([Me]), default);

        Assert.Equal((last, true), (restored.Snapshot.Configuration.Levels, restored.Snapshot.Configuration.IsOnHold));
    }

    [Fact]
    public void A_recovery_and_new_addresses_keep_it()
    {
        var ledger = new Ledger();
        ledger.Apply(SnapshotAt(Raised));

        ledger.Apply(RecoveryEvents.Move(ledger, [Me with { Address = "h:2" }], ""));
        foreach (var happened in RecoveryEvents.Of(ledger, Me.Node, new([Me]), "", default))
            ledger.Apply(happened);

        Assert.Equal(Raised, ledger.Configuration.Levels);
    }

    [Fact]
    public void Only_a_snapshot_that_needs_it_has_a_newer_format()
    {
        Assert.Equal(RaftCodec.RecordVersion, RaftCodec.Encode(SnapshotAt(default))[0]);
        Assert.True(RaftCodec.Encode(SnapshotAt(Raised))[0] > RaftCodec.ChangesVersion);
    }

    private static LedgerSnapshot SnapshotAt(FeatureLevel level)
    {
        var members = ClusterConfiguration.Of(Me with { Levels = Raised });
        return new LedgerSnapshot(
            new NodeBootstrapped("c", Me.Node, 1, members), 1, null, new(5, 1, 0, members.At(level), 0, 0), [],
            default);
    }
}
