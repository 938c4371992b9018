namespace Raft.Actors.Driver;

/// <summary>
/// Wants snapshots after the state has become much smaller. Deletes are small entries, so they bring the next snapshot
/// hardly nearer. The files follow only after two snapshots, because a node keeps the older one and the log after it.
/// </summary>
internal sealed class ShrinkPace
{
    /// <summary>Less is not worth two snapshots.</summary>
    public const long LeastBytes = 16 << 20;

    /// <summary>The time until the next try if a snapshot is not saved, by the cluster's clock.</summary>
    private const long PauseMs = 10_000;

    private const int SnapshotsKept = 2;

    private long _largest;
    private int _missing;
    private long _countsFrom;                   // the index of the first snapshot that has not been counted
    private long _nextTryMs;

    /// <summary>Records the size of the state that the disk has at the start.</summary>
    public void Start(long stateBytes) => _largest = stateBytes;

    /// <summary>Whether a snapshot is due after an entry that is applied now.</summary>
    /// <param name="index">The entry's index.</param>
    /// <param name="clockMs">The cluster's time.</param>
    /// <param name="stateBytes">The size of the state.</param>
    /// <param name="snapshotIndex">The index of the latest durable snapshot.</param>
    public bool IsDueAfter(long index, long clockMs, long stateBytes, long snapshotIndex)
    {
        _largest = Math.Max(_largest, stateBytes);
        if (stateBytes <= _largest / 2 && _largest - stateBytes >= LeastBytes)
            (_largest, _missing, _countsFrom) = (stateBytes, SnapshotsKept, index);
        if (_missing > 0 && snapshotIndex >= _countsFrom)
            (_missing, _countsFrom, _nextTryMs) = (_missing - 1, snapshotIndex + 1, 0);
        if (_missing == 0 || clockMs < _nextTryMs)
            return false;
        _nextTryMs = clockMs + PauseMs;
        return true;
    }
}
