namespace Raft.Actors.Machines;

/// <summary>
/// Gets every change of a <see cref="KeyValueMachine"/> once, in the order of the log. A refused write, a delete of a
/// missing key and a repeated command are not changes. The node calls the observer between two commands, so it must be
/// fast and must not throw.
/// </summary>
public interface IKeyValueObserver
{
    /// <summary>A key was written or deleted.</summary>
    /// <param name="change">The change, with its position in the log.</param>
    /// <param name="machine">
    /// The state machine. <see cref="KeyValueMachine.Capture"/> returns all its items, now or later.
    /// </param>
    void Changed(KeyValueChange change, KeyValueMachine machine);

    /// <summary>
    /// A snapshot replaced all items at once. The observer does not get the changes up to this snapshot.
    /// </summary>
    /// <param name="index">The position of the last entry that the snapshot covers.</param>
    /// <param name="machine">The state machine.</param>
    void Restored(long index, KeyValueMachine machine);
}
