using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Storage;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The snapshot store plug-in.</summary>
public sealed class SqliteSnapshotStoreSpecs : StoragePluginSpecs
{
    private static readonly DateTime Noon = new(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    [Fact]
    public void The_latest_snapshot_within_the_criteria_is_loaded()
    {
        var store = Start<SqliteSnapshotStore>();
        for (var i = 1; i <= 3; i++)
            Save(store, "a", i, $"state {i}");
        Save(store, "b", 9, "another's");

        Assert.Equal("state 3", Load(store, SnapshotSelectionCriteria.Latest));
        Assert.Equal("state 2", Load(store, new SnapshotSelectionCriteria(2)));
        Assert.Equal("state 2", Load(store, SnapshotSelectionCriteria.Latest, to: 2));
        Assert.Equal("state 1", Load(store, new SnapshotSelectionCriteria(long.MaxValue, Noon.AddMinutes(1))));
        Assert.Null(Load(store, new SnapshotSelectionCriteria(2, DateTime.MaxValue, minSequenceNr: 3)));
        Assert.Null(Load(store, SnapshotSelectionCriteria.None));
    }

    [Fact]
    public void A_snapshot_with_the_same_number_replaces_the_earlier_one()
    {
        var store = Start<SqliteSnapshotStore>();
        Save(store, "a", 1, "old");
        Save(store, "a", 1, "new");

        Assert.Equal("new", Load(Start<SqliteSnapshotStore>(), SnapshotSelectionCriteria.Latest));
        Assert.Equal(["1"], Rows("SELECT sequence_nr FROM snapshot"));
    }

    [Fact]
    public void Deleted_snapshots_are_gone_from_the_file()
    {
        var store = Start<SqliteSnapshotStore>();
        for (var i = 1; i <= 4; i++)
            Save(store, "a", i, $"state {i}");

        var one = new SnapshotMetadata("a", 4, DateTime.MinValue);
        store.Tell(new DeleteSnapshot(one), TestActor);
        ExpectMsg(new DeleteSnapshotSuccess(one), MaxWait);
        var most = new SnapshotSelectionCriteria(2);
        store.Tell(new DeleteSnapshots("a", most), TestActor);
        ExpectMsg(new DeleteSnapshotsSuccess(most), MaxWait);

        Assert.Equal(["3"], Rows("SELECT sequence_nr FROM snapshot"));
    }

    [Fact]
    public void A_store_without_a_file_answers_each_request_with_that_error()
    {
        var store = Start<SqliteSnapshotStore>("");

        store.Tell(new LoadSnapshot("a", SnapshotSelectionCriteria.Latest, long.MaxValue), TestActor);
        Assert.Contains("connection-string is empty", ExpectMsg<LoadSnapshotFailed>(MaxWait).Cause.Message);
        store.Tell(new SaveSnapshot(new SnapshotMetadata("a", 1, Noon), "state"), TestActor);
        Assert.Contains("connection-string is empty", ExpectMsg<SaveSnapshotFailure>(MaxWait).Cause.Message);
    }

    private void Save(IActorRef store, string id, long number, string state)
    {
        var metadata = new SnapshotMetadata(id, number, Noon.AddMinutes(number));
        store.Tell(new SaveSnapshot(metadata, state), TestActor);
        ExpectMsg(new SaveSnapshotSuccess(metadata), MaxWait);
    }

    private object? Load(IActorRef store, SnapshotSelectionCriteria criteria, long to = long.MaxValue)
    {
        store.Tell(new LoadSnapshot("a", criteria, to), TestActor);
        return ExpectMsg<LoadSnapshotResult>(MaxWait).Snapshot?.Snapshot;
    }
}
