using Raft.Actors.Consensus;

namespace Raft.Actors.Driver;

/// <summary>The request to the snapshot store, and its deadline.</summary>
internal sealed partial class SnapshotManager
{
    private TimeSpan _savingSince = TimeSpan.MinValue;
    private StorageDeadline _saveDeadline;

    /// <summary>The deadline of the present save, or the time to save a leader's snapshot between turns.</summary>
    private TimeSpan SaveDueAt =>
        _saving is not null ? _saveDeadline.DueAt
        : _installNext is not null && !_changes.IsBusy && !_node.IsWriting ? _savingSince + RetryDelay
        : TimeSpan.MaxValue;

    private void Save(PositionedSnapshot snapshot, Install? install) =>
        Request(snapshot, failure => Saved(snapshot, install, failure));

    private void Request(PositionedSnapshot snapshot, Func<Exception?, Signal?> next)
    {
        (_saving, _savingSince, _saveDeadline) = (snapshot, _node.Now, new(_node.Settings.SnapshotDeadline, _node.Now));
        _effects.SaveSnapshot(snapshot.Snapshot, snapshot.Position, _thread.Then(next));
        _thread.Arm();
    }
}
