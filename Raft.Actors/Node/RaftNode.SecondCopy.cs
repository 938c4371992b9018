using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Node;

/// <summary>Recovery with the second copy of a snapshot that the database has lost.</summary>
internal sealed partial class RaftNode
{
    private Lazy<SnapshotRow?>? _copy;          // null after recovery

    private string? SnapshotFile =>
        SqliteSnapshotStore.FileOf(Context.System.Settings.Config.GetConfig(SnapshotPluginId));

    private SnapshotRow? ReadCopy() => SnapshotFile is { } file ? new SnapshotCopies(file).Read(PersistenceId) : null;

    /// <summary>Takes the copy if the journal has deleted events that no snapshot has replaced.</summary>
    /// <returns>False if there is neither a snapshot nor that copy.</returns>
    private bool RecoverDeleted(long upTo)
    {
        if (_driver.Position >= upTo)
            return true;
        if (_copy!.Value is not { } copy || copy.SequenceNr < upTo)
            return _driver.Position > 0;
        RecoverCopy(copy, (LedgerSnapshot)copy.Payload.ValueIn(Context.System));
        return true;
    }

    /// <summary>
    /// Takes the copy if it was made at the event that was just replayed. A state on disk may already depend on it.
    /// </summary>
    private void RecoverLostSnapshot()
    {
        if (_copy?.Value is not { } copy || copy.SequenceNr != LastSequenceNr)
            return;
        var (snapshot, ledger) = ((LedgerSnapshot)copy.Payload.ValueIn(Context.System), _driver.Ledger);
        var end = snapshot.Tail is [.., var last]
            ? (last.Term, last.Index)
            : (snapshot.Snapshot.Term, snapshot.Snapshot.Index);
        // An operator may have put the files of another time or node beside the copy.
        if (snapshot.Bootstrap.Incarnation == ledger.Bootstrap?.Incarnation && end == ledger.Log.End
            && (snapshot.Term, snapshot.VotedFor) == (ledger.Term, ledger.VotedFor))
            RecoverCopy(copy, snapshot);
    }

    private void RecoverCopy(SnapshotRow copy, LedgerSnapshot snapshot)
    {
        _copy = new((SnapshotRow?)null);
        _driver.Recover(snapshot, copy.SequenceNr);
        SnapshotStore.Tell(
            new SaveSnapshot(new SnapshotMetadata(PersistenceId, copy.SequenceNr, new DateTime(copy.Ticks)), snapshot),
            ActorRefs.Nobody);
        _telemetry.Warns(
            $"{SnapshotFile} has lost the latest snapshot, and gets its second copy. Check the disk", null);
    }
}
